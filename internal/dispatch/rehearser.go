package dispatch

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// Rehearser replays saved runs on some code, without any effect. Each replay is an ordinary attempt on a component of its
// own, whose session has no engine (rehearsalsession.go). A Rehearser is safe for concurrent use.
type Rehearser struct{ cfg Config }

// Forecast says what the next attempt of a run would do.
type Forecast struct {
	Kind   ForecastKind
	Added  []string // the names of the new steps that it would run before its frontier
	Step   string   // the name of the step at which it would stop or differ, if there is one
	Reason string   // is the same for all runs with this kind of difference
	Detail string   // has the values of this run
}

// ForecastKind classifies a Forecast. Users see these words.
type ForecastKind string

// The kinds.
const (
	GoesOn  ForecastKind = "goes_on"
	NewStep ForecastKind = "new_step"
	Differs ForecastKind = "differs" // the run is not checked, so it goes on, and operators get a report
	Parks   ForecastKind = "parks"
	Fails   ForecastKind = "fails"
	Unknown ForecastKind = "unknown" // the code needs something that is not in the record
	Stalls  ForecastKind = "stalls"
)

// NewRehearser returns a rehearser for the types, the version, the limits and the owner of a configuration. A living component may have the same types.
func NewRehearser(of Config) *Rehearser {
	cfg := Config{Name: "rehearsal", Logger: slog.New(slog.DiscardHandler), Depth: of.Depth, PayloadLimit: of.PayloadLimit, OutcomeLimit: of.OutcomeLimit, Owner: of.Owner}
	cfg.Version, cfg.callees = of.Version, withTypes(of.Types, of.callees)
	for _, t := range of.Types {
		if t.Methods[engine.WorkflowMethod] != nil {
			own := *t
			own.Linger, own.Stateless = longestWait, true
			cfg.Types = append(cfg.Types, &own)
		}
	}
	_ = cfg.validate() // it has a name
	return &Rehearser{cfg}
}

// Rehearser returns a rehearser for other types, with the limits of the component.
func (c *Component) Rehearser(types []*Type) *Rehearser {
	cfg := c.cfg
	cfg.Types, cfg.callees = types, c.callees()
	return NewRehearser(cfg)
}

// Workflows returns the names of the workflows whose runs it can replay.
func (x *Rehearser) Workflows() (names []string) {
	for _, t := range x.cfg.Types {
		names = append(names, t.Name)
	}
	return names
}

// Raises reports whether the next attempt of a run on this code would raise the edition of that run.
func (x *Rehearser) Raises(saved *engine.SavedRun) bool {
	return slices.ContainsFunc(x.cfg.Types, func(t *Type) bool {
		return t.Name == saved.Workflow && t.Edition > max(saved.Edition, engine.Edition1)
	})
}

// Rehearse replays a run until it only waits, or ends. The run Stalls if its code makes no step for stallAfter; 0 is for never.
func (x *Rehearser) Rehearse(ctx context.Context, saved *engine.SavedRun, stallAfter time.Duration) (Forecast, error) {
	j, err := x.judge(ctx, saved, stallAfter)
	if err != nil || j.Kind != Parks {
		return j.Forecast, err
	}
	all, err := x.differences(ctx, saved, stallAfter)
	if err == nil {
		j.Detail = all.addedTo(j.Detail, append(slices.Clip(all.Runs), j.Step))
	}
	return j.Forecast, err
}

// mostRestarts bounds the restarts of the pass lentResults, each of which finds the owner of one record.
const mostRestarts = 8

// pass replays the saved run of a new rehearsal, and returns the rehearsal that has the forecast.
func (x *Rehearser) pass(ctx context.Context, h *rehearsal) (*rehearsal, error) {
	saved := h.saved
	h.delivery, h.stallAfter = saved.Delivery(), cmp.Or(h.stallAfter, longestWait)
	own := slices.Index(saved.Releases, x.cfg.Version)
	h.delivery.FromNewer = own >= 0 && slices.Index(saved.Releases, saved.Release) > own
	h.calls, h.delegates = map[engine.ID]*engine.Outcome{}, map[string]*engine.Outcome{}
	for _, m := range saved.Calls {
		h.calls[m.ID] = m.Result
	}
	for {
		h.c = newIncarnation(x.cfg, newLife())
		if h.c.types[saved.Workflow] == nil {
			return nil, &engine.Error{Code: engine.ErrNoHost, Err: fmt.Errorf("the saved run is one of the workflow %q, and the code has only %q", saved.Workflow, x.Workflows())}
		}
		next, err := h.play(ctx)
		if next == nil || err != nil || h.kind == lentResults && h.restarts == mostRestarts {
			return h, err
		}
		h = next
	}
}

// play makes one attempt. It returns the next rehearsal if the replay has to begin again.
func (h *rehearsal) play(ctx context.Context) (*rehearsal, error) {
	c := h.c
	c.rehearsal, h.stalled, h.over = h, time.NewTimer(h.stallAfter), make(chan *rehearsal, 1)
	c.newest.Store(c)
	if err := c.Join(ctx, &rehearsalSession{h: h, ids: engine.NewSeries(engine.Random)}); err != nil {
		return nil, err
	}
	closing, abandon := context.WithCancel(ctx)
	defer abandon()
	defer h.close(closing)
	c.Deliver(h.delivery)
	select {
	case next := <-h.over:
		return next, nil
	case <-h.stalled.C:
		abandon() // the code may never return
		h.interrupt(func(r *Run) { h.stall(r, h.stallAfter) })
		return nil, nil
	case <-ctx.Done():
		h.interrupt(func(*Run) {})
		return nil, context.Cause(ctx)
	}
}

func (h *rehearsal) close(ctx context.Context) {
	_ = h.c.Close(ctx) // the code has been abandoned
	h.c.mu.Lock()
	defer h.c.mu.Unlock()
	for _, t := range []*time.Timer{h.stalled, h.unordered, h.c.mu.stalls.timer} {
		if t != nil {
			t.Stop()
		}
	}
}
