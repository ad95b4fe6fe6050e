package v1

import (
	"context"
	"encoding/base64"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/stateversion"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Convert is the body of POST /v1/actors:convert.
type Convert struct {
	Type   string `json:"type"`
	Cursor string `json:"cursor,omitempty"` // the Next of the page before
}

// Converted says what POST /v1/actors:convert has done with one page of actors.
type Converted struct {
	Version   int                 `json:"version"`  // of the state, in the newest code that hosts the type
	Examined  int                 `json:"examined"` // includes those that needed no conversion
	Converted int                 `json:"converted"`
	Refused   map[string]*Problem `json:"refused,omitempty"` // by the id of the actor
	// OlderWorkers names the workers with an older version. They may store further actors in that version.
	OlderWorkers []string `json:"older_workers,omitempty"`
	Next         string   `json:"next,omitempty"`
}

// These bounds leave the workers to the application's own requests, and keep a busy actor from holding up the others.
const (
	convertedInPage = 200
	convertedAtOnce = 16
	convertWithin   = 10 * time.Second
)

// convertMany serves POST /v1/actors:convert. It continues after a refusal.
func (h *Handler) convertMany(w http.ResponseWriter, r *http.Request) error {
	var in Convert
	if err := body(r, &in); err != nil {
		return err
	}
	from, err := base64.RawURLEncoding.DecodeString(in.Cursor)
	if err != nil || in.Type == "" {
		return problem(CodeBadRequest, "the body needs a type, and may have the next of the last answer as its cursor")
	}
	out := Converted{Refused: map[string]*Problem{}}
	if out.Version, out.OlderWorkers = h.stateVersion(in.Type); out.Version == 1 {
		return problem(CodeConflict, "no worker hosts %s with a version of its state above 1: deploy the release with the conversion first", in.Type)
	}
	actors, err := withoutGaps(r.Context(), func(ctx context.Context) ([]engine.Actor, error) {
		return h.rt.Session().Operator().Actors(ctx, in.Type, string(from), convertedInPage+1)
	})
	if err != nil {
		return err
	}
	if len(actors) > convertedInPage {
		actors, out.Next = actors[:convertedInPage], base64.RawURLEncoding.EncodeToString([]byte(actors[convertedInPage].ID))
	}
	h.convertPage(r.Context(), actors, &out)
	if err := h.settle(w, r); err != nil {
		return err
	}
	return respond(w, http.StatusOK, out)
}

func (h *Handler) convertPage(ctx context.Context, actors []engine.Actor, out *Converted) {
	var mu sync.Mutex
	var running sync.WaitGroup
	room := make(chan struct{}, convertedAtOnce)
	for _, a := range actors {
		room <- struct{}{}
		running.Go(func() {
			defer func() { <-room }()
			wasOlder, p := h.convert(ctx, a, out.Version)
			mu.Lock()
			defer mu.Unlock()
			switch out.Examined++; {
			case p != nil:
				out.Refused[a.ID] = p
			case wasOlder:
				out.Converted++
			}
		})
	}
	running.Wait()
}

// convert brings the state of an actor to a version. The request waits in the actor's line, like any other.
func (h *Handler) convert(ctx context.Context, a engine.Actor, to int) (wasOlder bool, _ *Problem) {
	fields, err := h.flatFields(ctx, a)
	if err != nil {
		return false, problemOf(err)
	}
	if version, err := stateversion.Of(fields); err == nil && (version == 0 || version == to) {
		return false, nil
	}
	o, err := h.rt.Call(ctx, dispatch.Call{To: a, Method: engine.ConvertMethod(to), Within: min(convertWithin, h.cfg.Wait)})
	switch {
	case err != nil:
		return true, problemOf(err)
	case o.Failure == nil:
		return true, nil
	case o.Failure.Is(engine.ErrBadPayload): // the worker has chosen a code that does not hold the actor
		return true, problem(CodeConflict, "%s", o.Failure.Message)
	case o.Failure.Is(engine.ErrCanceled): // by its deadline
		return true, problem(CodeConflict, "the conversion did not get its turn: the actor is busy, paused or held")
	}
	return true, problemOfFailure(o.Failure)
}

func (h *Handler) flatFields(ctx context.Context, a engine.Actor) ([]engine.Field, error) {
	fields, err := h.rt.Session().Load(ctx, a)
	fields, _ = engine.CutForeign(fields)
	return fields, err
}

// stateVersion returns the highest version of a type's state among the living workers, and the workers with a lower one.
func (h *Handler) stateVersion(typ string) (highest int, older []string) {
	members := h.rt.Session().Members()
	highest = 1
	for _, t := range members.Hosting(typ) {
		highest = max(highest, t.StateVersion())
	}
	for _, m := range members.All() {
		if slices.ContainsFunc(m.Types, func(t engine.Type) bool { return t.Name == typ && t.StateVersion() < highest }) {
			older = append(older, m.Name)
		}
	}
	return highest, older
}

// withVersion adds the version of the newest code to an operator's writes, if they are the first flat fields of an actor. Without it they would be
// taken for state of version 1.
func (h *Handler) withVersion(ctx context.Context, a engine.Actor, writes []engine.Write) ([]engine.Write, error) {
	version, _ := h.stateVersion(a.Type)
	puts := func(w engine.Write) bool { return w.Op == engine.Put && !w.InMap }
	stamps := func(w engine.Write) bool { return w.Field == stateversion.Key }
	if version == 1 || !slices.ContainsFunc(writes, puts) || slices.ContainsFunc(writes, stamps) {
		return writes, nil
	}
	fields, err := h.flatFields(ctx, a)
	if err != nil || len(fields) > 0 {
		return writes, err
	}
	return append(writes, stateversion.Stamp(version)), nil
}
