package dispatch

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/worker/rehearsal"
)

// NewRehearser returns a rehearser for the types, the version, the limits and the owner of a configuration. A living worker may have the same types.
func NewRehearser(of Config) *rehearsal.Rehearser {
	cfg := Config{Name: "rehearsal", Logger: slog.New(slog.DiscardHandler), Depth: of.Depth, PayloadLimit: of.PayloadLimit, OutcomeLimit: of.OutcomeLimit, Owner: of.Owner}
	cfg.Version, cfg.callees = of.Version, withTypes(of.Types, of.callees)
	x := &rehearsal.Rehearser{Version: of.Version, Languages: map[string]string{}, IsBug: isBug}
	for _, t := range of.Types {
		if t.Methods[engine.WorkflowMethod] != nil {
			own := *t
			own.Linger, own.Stateless = longestWait, true
			cfg.Types, x.Workflows = append(cfg.Types, &own), append(x.Workflows, t.Name)
			x.Languages[t.Name] = string(t.Language)
		}
	}
	_ = cfg.validate() // it has a name
	x.NewHost = func(p *rehearsal.Pass) rehearsal.Host {
		c := newIncarnation(cfg, newLife())
		c.rehearsal = p
		c.newest.Store(c)
		return rehearsalHost{c, &c.mu.Mutex}
	}
	return x
}

// Rehearser returns a rehearser for other types, with the limits of the worker.
func (c *Worker) Rehearser(types []*Type) *rehearsal.Rehearser {
	cfg := c.cfg
	cfg.Types, cfg.callees = types, c.callees()
	x := NewRehearser(cfg)
	x.Values = func() large.Place { return c.Session() }
	return x
}

// rehearsalHost implements rehearsal.Host.
type rehearsalHost struct {
	*Worker
	sync.Locker
}

func (h rehearsalHost) Close(ctx context.Context) error {
	err := h.Worker.Close(ctx)
	h.Lock()
	defer h.Unlock()
	if t := h.mu.stalls.timer; t != nil {
		t.Stop()
	}
	return err
}

// rehearsedRun implements rehearsal.Run.
type rehearsedRun struct{ r *Run }

func (x rehearsedRun) Request() *engine.Request       { return x.r.attempt.req }
func (x rehearsedRun) Code() replay.Code              { return x.r.code() }
func (x rehearsedRun) Fault() *engine.Failure         { return x.r.attempt.progress.Load().fault }
func (x rehearsedRun) Canceled() bool                 { return x.r.attempt.e.canceled() != nil }
func (x rehearsedRun) Inherits() bool                 { return x.r.inherits() }
func (x rehearsedRun) HasSent(s *replay.Step) bool    { return x.r.departures()[s.Unique] != nil }
func (x rehearsedRun) Find(id engine.ID) *engine.Made { return x.r.attempt.e.history.find(id).try() }

func (x rehearsedRun) Reach(id engine.ID) *engine.Made { return x.r.attempt.e.history.reach(id).try() }
func (x rehearsedRun) Note(m engine.Made)              { x.r.attempt.e.history.note(m) }
func (x rehearsedRun) Halt()                           { x.r.halt(replay.ErrAgain) }
func (x rehearsedRun) Advance()                        { x.r.advance() }

func (x rehearsedRun) MayRepeatInherited(s *replay.Step) bool { return x.r.mayRepeatInherited(s) }

func (x rehearsedRun) IsUnderWay() bool {
	return x.r.attempt.e.inv.Load() != nil && x.r.c.find(x.Request()) != nil
}

func (x rehearsedRun) AskIdle() {
	if x.r.host != nil {
		x.r.askIdle()
	}
}

func (x rehearsedRun) Made() (all []engine.Made) {
	x.r.cutPage()
	for _, m := range slices.SortedFunc(maps.Values(x.r.attempt.e.history), func(x, y *made) int { return x.order - y.order }) {
		all = append(all, m.Made)
	}
	return all
}

func (m *made) try() *engine.Made {
	if m == nil {
		return nil
	}
	return &m.Made
}

// finishRehearsed is finish in a rehearsal.
func (c *Worker) finishRehearsed(attempt *Attempt, end ending) *entry {
	res := attempt.afterCancel(end)
	x := rehearsal.Ending{Failure: res.Failure, Fault: attempt.fault(res.Failure), Rests: end.how == rests}
	if res.Retry != nil {
		x.Retry = failureOf(cmp.Or(res.Retry.Cause, errors.New("the workflow asks for another attempt")))
	}
	c.rehearsal.Finish(x, func() { attempt.close(errEnded) })
	return c.leave(attempt.e, true)
}

// neverBegin is the wait of a rehearsed action without a recorded result. It always returns an error.
func (a *Action) neverBegin(ctx context.Context) error {
	attempt := a.attempt
	attempt.c.mu.Lock()
	returned := attempt.run.whenReturned()
	attempt.c.mu.Unlock()
	select {
	case <-returned:
	case <-attempt.Done():
	case <-ctx.Done():
	}
	return cmp.Or(attempt.Check(), context.Cause(ctx), error(errEnded))
}

// UsesPlaceholder says whether the end of a dry pass may depend on a rehearsal.OtherPlaceholder. A binding that cannot see the use of a value
// calls it with true when it gives the code a result.
func (r *Run) UsesPlaceholder(used bool) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if p := r.c.rehearsal; p != nil {
		p.UsesPlaceholder(used)
	}
}

// NeedsResult ends a dry pass whose code cannot continue with a placeholder.
func (r *Run) NeedsResult() {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if p := r.c.rehearsal; p != nil {
		p.NeedsResult()
	}
}

// reviewStallsAfter is the time for which reviewed code may make no step. An operator waits for the answer.
const reviewStallsAfter = 3 * time.Second

// answerByDryPass answers a question of a redo, whose body is a saved run.
func answerByDryPass[T any](ctx context.Context, body []byte, pass func(context.Context, *engine.SavedRun, time.Duration) (T, error)) ([]byte, error) {
	saved, err := engine.ParseSavedRun(body)
	if err != nil {
		return nil, err
	}
	answer, err := pass(ctx, saved, reviewStallsAfter)
	if err != nil {
		return nil, err
	}
	return json.Marshal(answer)
}

// review is Rehearser.Review. The engine may record the undos of the answer, so their large arguments are stored.
func (c *Worker) review(ctx context.Context, saved *engine.SavedRun, stallAfter time.Duration) (*replay.Review, error) {
	review, err := c.Rehearser(c.cfg.Types).Review(ctx, saved, stallAfter)
	if err != nil {
		return nil, err
	}
	s := storing{c: c, ctx: ctx, mayExist: true}
	for _, number := range slices.Sorted(maps.Keys(review.Steps)) {
		if u := review.Steps[number].Undo; u != nil && c.goesApart(u.Payload) {
			c.Session() // waits for the end of Join
			reference, _ := s.value(u.Payload, saved.Actor(), u.Method == engine.WorkflowMethod)
			u.SetReference(reference)
		}
	}
	return review, s.err
}

// reviewUndo notes the undo of a recorded step, if the dry pass is a review.
func (r *Run) reviewUndo(id engine.ID, s *replay.Step, undo *Call, input []byte, target string) {
	undos := r.c.rehearsal.ReviewedUndos()
	if undos == nil {
		return
	}
	if u, err := r.attempt.undo(r.attempt, id, *undo, input); err == nil && !r.attempt.leavesGroup(u.Actor) {
		r.c.mu.Lock()
		defer r.c.mu.Unlock()
		undos[s.Number()] = replay.ReviewUndo(u, s.Kind, input, target)
	}
}
