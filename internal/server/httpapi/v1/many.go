package v1

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/topics"
)

// Many is the body of POST /v1/invocations:cancel, :resume, :retry, :skip and :answer:
// either ids, or a filter, whose fields are those of the list and may not all
// be empty.
type Many struct {
	IDs    []string          `json:"ids,omitempty"`
	Filter map[string]string `json:"filter,omitempty"`
	DryRun bool              `json:"dry_run,omitempty"`
	// If is a filter that must still select each of IDs at its act. A dry run leaves out the others.
	If map[string]string `json:"if,omitempty"`
	// Shown has ActedOn.Shown of a dry run by the ids. The command is refused for an invocation that has continued since.
	Shown map[string]string `json:"shown,omitempty"`
	Cancel
	Answer
	Resume
}

// Resume is the body of POST /v1/invocations/{inv}/resume.
type Resume struct {
	// Accept is "recorded" or "new", for a run or a held method that differs from its record. With "writes", an error ends a held method and
	// keeps its writes. With "loss", a held method runs without the fields that its code lacks. For these two, a filter selects only held methods.
	Accept engine.Acceptance `json:"accept,omitempty"`
	// Keep and Repeat answer the question of a run that has to go back over undeclared steps.
	Keep   []string `json:"keep,omitempty"`
	Repeat []string `json:"repeat,omitempty"`
	Retry
}

// Retry is the body of POST /v1/invocations/{inv}/retry.
type Retry struct {
	// ClearProgress names the actions whose next attempts begin without their saved progress: see engine.WithClearProgress.
	ClearProgress []string `json:"clear_progress,omitempty"`
}

func (in *Retry) apply(ctx context.Context, op engine.Operator, id engine.ID) error {
	return op.TryNow(engine.WithClearProgress(ctx, in.ClearProgress), id)
}

// apply resumes an invocation. With choices that is the redo of a parked run without a step.
func (in *Resume) apply(ctx context.Context, op engine.Operator, id engine.ID) error {
	ctx = engine.WithClearProgress(ctx, in.ClearProgress)
	choices := engine.RedoChoices{Keep: in.Keep, Repeat: in.Repeat}
	if choices.Empty() {
		err := op.ResumeAccepting(ctx, id, in.Accept)
		if in.Accept.IsForHeld() {
			return asConflict(err)
		}
		return err
	}
	switch info, err := op.Invocation(ctx, id); {
	case err != nil:
		return err
	case in.Accept != "":
		return problem(engine.ErrBadPayload, "a resume has either accept, or keep and repeat")
	case info.Status != engine.StatusParked || info.LastError.Undeclared() == nil:
		return errors.New("it needs no choice about a step: resume it without --keep and --repeat, or redo it")
	}
	return op.Redo(engine.WithRedoOptions(ctx, engine.RedoOptions{RedoChoices: choices}), id, "", "")
}

// Acted is the answer to a bulk command. Refused has the reason for each invocation that the command did not change.
type Acted struct {
	Items   []ActedOn           `json:"items"`
	Refused map[string]*Problem `json:"refused,omitempty"`
	DryRun  bool                `json:"dry_run,omitempty"`
	// Undos are those that each invocation of a dry run sends if the command makes it fail, by its id.
	Undos map[string][]report.Owed `json:"undos,omitempty"`
	// Reach counts the callees and the delegates that are canceled with the invocations of a dry run.
	Reach report.Reach `json:"reach,omitempty"`
	// Plans says which steps happen again in the runs that the dry run of a resume selects.
	Plans []RedoGroup `json:"plans,omitempty"`
}

// ActedOn is an item of Acted: an invocation with its status after the command (before
// it, if it was a dry run; empty: nothing is kept of it), or an actor.
type ActedOn struct {
	ID     string        `json:"id"`
	Status engine.Status `json:"status,omitempty"`
	// Invocation describes one that a dry run selects, without its input and value.
	Invocation *Invocation `json:"invocation,omitempty"`
	// Shown stands for the state in which a dry run has found it.
	Shown string `json:"shown,omitempty"`
	// Plan says in a dry run what the command does to a held method: to its effects, its writes and its undos.
	Plan []string `json:"plan,omitempty"`

	actor     engine.Actor // of an invocation; it selects the shard
	condition engine.Condition
	stage     stage
	place     uint64 // see engine.Info.Place
	parkedAs  string // engine.Info.State at the selection, which may be that of a dry run
}

// bulk is a command for many invocations.
type bulk struct {
	on func(engine.Status) bool // the statuses that a filter selects by default
	do func(ctx context.Context, op engine.Operator, id engine.ID, in *Many) error
	// atOnce is how many are acted on side by side, so that they share flushes; 0: one, for
	// acts of which the order matters.
	atOnce int
	// namedReports is true if a filter selects no reports, unless it asks only for those.
	namedReports bool
	// anyStep is true if the command means the same at each step, so that an invocation may continue within the filter.
	anyStep bool
	// resumes is true for the command resume: see resumemany.go.
	resumes bool
	// inStages is true if the command ends both waiting and running invocations: see stage.
	inStages bool
}

func notOver(s engine.Status) bool { return !s.Over() }

func isParked(s engine.Status) bool { return s == engine.StatusParked }

func isRetrying(s engine.Status) bool { return s == engine.StatusRetrying }

var bulks = map[string]bulk{
	"cancel": {on: notOver, anyStep: true, inStages: true, atOnce: 64, do: func(ctx context.Context, op engine.Operator, id engine.ID, in *Many) error {
		err := in.Cancel.apply(ctx, op, id)
		if errors.Is(err, engine.ErrNotFound) {
			if info, _ := op.Invocation(ctx, id); info.Status == engine.StatusCanceled || info.Canceled != "" { // with its caller
				return nil
			}
		}
		return err
	}},
	"resume": {on: isParked, namedReports: true, resumes: true, do: func(ctx context.Context, op engine.Operator, id engine.ID, in *Many) error {
		return in.Resume.apply(ctx, op, id)
	}},
	"retry": {on: isRetrying, atOnce: 64, do: func(ctx context.Context, op engine.Operator, id engine.ID, in *Many) error {
		return in.Retry.apply(ctx, op, id)
	}},
	"skip": {on: isParked, do: func(ctx context.Context, op engine.Operator, id engine.ID, _ *Many) error {
		return op.Skip(ctx, id)
	}},
	"answer": {on: notOver, anyStep: true, inStages: true, do: func(ctx context.Context, op engine.Operator, id engine.ID, in *Many) error {
		o, err := in.outcome()
		if err != nil {
			return err
		}
		return op.Answer(ctx, id, o)
	}},
}

// many serves POST /v1/invocations:VERB. It does nothing if one of the ids is unknown, and
// continues after an invocation that is in no state for the command.
func (h *Handler) many(verb string) serve {
	return func(w http.ResponseWriter, r *http.Request) error {
		var in Many
		if err := body(r, &in); err != nil {
			return err
		}
		if verb == "answer" && !in.DryRun {
			if _, err := in.outcome(); err != nil {
				return err
			}
		}
		if err := cmp.Or(in.check(), in.Accept.Check()); err != nil {
			return err
		}
		b := bulks[verb]
		if verb == "cancel" && in.Soft {
			if err := h.needAllShards(r.Context()); err != nil { // a soft cancel goes to each
				return err
			}
			b.do = h.stop
		}
		out := Acted{Items: []ActedOn{}, Refused: map[string]*Problem{}, DryRun: in.DryRun}
		chosen, err := h.chosen(r.Context(), &in, &b)
		if err != nil {
			return err
		}
		refusals := make([]error, len(chosen))
		if !in.DryRun {
			for s := range stages {
				h.actOnStage(r.Context(), s, chosen, refusals, &in, &b)
			}
		} else if err := h.plan(r.Context(), verb, &in, chosen, &out); err != nil {
			return err
		}
		for i, one := range chosen {
			if err := refusals[i]; err != nil {
				out.Refused[one.ID] = problemOf(refused(err))
				continue
			}
			out.Items = append(out.Items, one)
		}
		if err := h.settle(w, r); err != nil {
			return err
		}
		return respond(w, http.StatusOK, out)
	}
}

// plan adds to the answer of a dry run what the command would do.
func (h *Handler) plan(ctx context.Context, verb string, in *Many, chosen []ActedOn, out *Acted) (err error) {
	switch {
	case verb == "retry":
		return nil
	case verb != "resume":
		sortByStage(chosen)
		out.Undos, out.Reach, err = h.undosOf(ctx, chosen)
	case in.Accept == engine.AcceptLoss:
	case in.Accept == engine.AcceptWrites:
		out.Undos, _, err = h.undosOf(ctx, chosen)
	default:
		out.Plans, err = h.plansOfResume(ctx, chosen)
	}
	for i, one := range chosen {
		if hold := one.Invocation.Hold; hold != nil {
			chosen[i].Plan = report.Plan(hold, in.way(verb))
		}
	}
	return err
}

// way returns what a command means for a held method.
func (m *Many) way(verb string) report.Way {
	switch {
	case verb == "resume":
		return report.WayOfResume(m.Accept)
	case verb == "cancel" && !m.Force:
		return report.AskToEnd
	case verb == "answer" && m.Error == nil:
		return report.SetValue
	}
	return report.GiveUp
}

// actOnStage applies the command to each invocation of list that has a stage, and records its new status, or the reason why the command was
// refused.
func (h *Handler) actOnStage(ctx context.Context, s stage, list []ActedOn, refusals []error, in *Many, b *bulk) {
	shards := shardsOf(h.rt.Session())
	turns := make(chan struct{}, max(b.atOnce, 1))
	var acts sync.WaitGroup
	for i := range list {
		if list[i].stage != s {
			continue
		}
		turns <- struct{}{}
		acts.Go(func() {
			op := shards[list[i].actor.Shard(len(shards))].Operator() // no other shard holds the act up
			list[i].Status, refusals[i] = h.actOn(engine.WithCondition(ctx, &list[i].condition), op, &list[i], in, b)
			<-turns
		})
	}
	acts.Wait()
}

// actOn applies the command to one invocation, and returns its new status.
func (h *Handler) actOn(ctx context.Context, op engine.Operator, one *ActedOn, in *Many, b *bulk) (engine.Status, error) {
	id, err := h.parseID(one.ID)
	if err != nil {
		return "", err
	}
	if err := b.do(ctx, op, id, in); err != nil && (!b.resumes || !in.isDoneAlready(ctx, op, id, one.parkedAs, err)) {
		return "", h.unfit(ctx, one.ID, id, err)
	}
	info, err := op.Invocation(ctx, id)
	if errors.Is(err, engine.ErrNotFound) {
		return "", nil
	}
	return info.Status, err
}

func (c *Cancel) reason() string {
	if c.Reason == "" {
		return "canceled by an operator"
	}
	return c.Reason
}

// outcome returns the outcome that the answer stands for.
func (a *Answer) outcome() (*engine.Outcome, error) {
	switch {
	case (a.Error != nil) == (a.Value != nil):
		return nil, problem(CodeBadRequest, "an answer needs either a value, null if the method has none, or an error")
	case a.Error != nil:
		return &engine.Outcome{Failure: &engine.Failure{
			Kind: engine.FailureApp, Code: a.Error.Code, Message: a.Error.Message, Detail: a.Error.Detail,
		}}, nil
	}
	return &engine.Outcome{Value: a.Value}, nil
}

// PurgeMany is the body of POST /v1/actors:purge: actors of a type, by their ids, or
// those for which there was nothing to do for so long.
type PurgeMany struct {
	Type   string   `json:"type"`
	IDs    []string `json:"ids,omitempty"`
	Older  string   `json:"older,omitempty"`
	DryRun bool     `json:"dry_run,omitempty"`
}

// purgeMany serves POST /v1/actors:purge. It continues after a refusal.
func (h *Handler) purgeMany(w http.ResponseWriter, r *http.Request) error {
	var in PurgeMany
	if err := body(r, &in); err != nil {
		return err
	}
	switch {
	case in.Type == "":
		return problem(CodeBadRequest, "the body needs a type")
	case (len(in.IDs) > 0) == (in.Older != ""):
		return problem(CodeBadRequest, "the body needs either ids, or older, such as 24h")
	case topics.IsReserved(in.Type):
		return problem(CodeBadRequest, "%s is a type of Pawl's own", in.Type)
	}
	ids := in.IDs
	if in.Older != "" {
		age, err := duration(in.Older)
		if err != nil {
			return problem(CodeBadRequest, "older=%s: use a duration such as 24h", in.Older)
		}
		if ids, err = withoutGaps(r.Context(), func(ctx context.Context) ([]string, error) { return h.idleFor(ctx, in.Type, age) }); err != nil {
			return err
		}
	}
	out := Acted{Items: []ActedOn{}, Refused: map[string]*Problem{}, DryRun: in.DryRun}
	for _, id := range ids {
		if !in.DryRun {
			if err := topics.Of(h.rt).Purge(r.Context(), engine.Actor{Type: in.Type, ID: id}); err != nil {
				out.Refused[id] = problemOf(refused(cmp.Or(context.Cause(r.Context()), err)))
				continue
			}
		}
		out.Items = append(out.Items, ActedOn{ID: id})
	}
	return respond(w, http.StatusOK, out)
}

// idleFor lists the actors of a type about which the journal tells nothing
// that is younger than age. It refuses an age of which the journal does not know.
func (h *Handler) idleFor(ctx context.Context, typ string, age time.Duration) ([]string, error) {
	op, before := h.rt.Session().Operator(), time.Now().Add(-age)
	busy, err := h.busySince(ctx, before)
	if err != nil {
		return nil, err
	}
	for in, err := range op.Invocations(ctx, engine.Query{Type: typ, WithoutValues: true}) { // pending invocations of any age
		if err != nil {
			return nil, err
		}
		if notOver(in.Status) {
			busy[in.Request.Actor] = true
		}
	}
	const page = 1000
	var idle []string
	for from := ""; ; {
		actors, err := op.Actors(ctx, typ, from, page)
		if err != nil {
			return nil, err
		}
		for _, a := range actors {
			if !busy[a] {
				idle = append(idle, a.ID)
			}
		}
		if len(actors) < page {
			return idle, nil
		}
		from = actors[page-1].ID + "\x00" // the next one in byte order
	}
}

// busySince are the actors of which an event tells that stands behind the first
// one younger than a time: not every record has a time of its own.
func (h *Handler) busySince(ctx context.Context, before time.Time) (map[engine.Actor]bool, error) {
	logs, err := eventLogs(ctx, h.rt.Session(), "")
	busy := map[engine.Actor]bool{}
	for i := 0; i < len(logs) && err == nil; i++ {
		if logs[i].missing {
			return nil, problem(engine.ErrUnavailable, "shard %d does not answer", i)
		}
		err = logs[i].addBusy(ctx, before, busy)
	}
	return busy, err
}

// addBusy is busySince for one log.
func (l eventLog) addBusy(ctx context.Context, before time.Time, busy map[engine.Actor]bool) error {
	tail, err := l.op.Tail(ctx, 0, engine.EventFilter{Until: l.last})
	if err != nil {
		return err
	}
	defer tail.Close()
	var oldest time.Time
	young, whole := false, false
	for {
		events, err := tail.Next(ctx)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
		for i := range events {
			e := &events[i]
			whole = whole || e.Kind == engine.EventEpoch && e.Epoch == 1 // nothing was before
			if oldest.IsZero() && e.Kind != engine.EventSend {           // a send may be older than its record
				oldest = e.Time
			}
			young = young || e.Time.After(before)
			if young {
				busy[e.Actor], busy[e.To] = true, true
			}
		}
	}
	if !whole && (oldest.IsZero() || oldest.After(before)) {
		return problem(CodeConflict, "the journal does not reach back to %s: it is kept for retain= of the engine's URL; give a shorter time, or ids",
			before.UTC().Format(time.RFC3339))
	}
	return nil
}
