package pawltest

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// observer is the probe.Probe of a world: it records the methods that begin, and their
// changes of plain fields.
type observer struct{ w *World }

// Begins implements probe.Probe.
func (o observer) Begins(attempt *dispatch.Attempt, actor any) {
	run, s := runOf(attempt)
	if s == nil || attempt.ReadOnly() {
		return
	}
	_, replayed := o.w.dueReplays.LoadAndDelete(run.ID)
	o.w.note(event{kind: begins, by: run, replayed: replayed})
	now := fieldsOf(actor)
	o.w.mu.Lock()
	defer o.w.mu.Unlock()
	o.w.noteBuild(attempt, s.c)
	o.w.mu.memory.begins(attempt, run, actor, now)
}

// Ended implements probe.Probe.
func (o observer) Ended(attempt *dispatch.Attempt, actor any) {
	now := fieldsOf(actor)
	o.w.mu.Lock()
	defer o.w.mu.Unlock()
	o.w.mu.memory.ended(attempt, now)
}

// Acts implements probe.Probe.
func (o observer) Acts(attempt *dispatch.Attempt, name string) {
	if run, s := runOf(attempt); s != nil {
		o.w.hold(s, place{step: BeforeAction, what: name, run: run})
	}
}

// Jitter implements probe.Probe. It is constant, since the seed alone decides the
// order of events.
func (o observer) Jitter(n time.Duration) time.Duration { return n / 2 }

// Rests implements probe.Resting.
func (o observer) Rests() bool { return o.w.cfg.rests }

// runOf returns an attempt, and the session on which it runs.
func runOf(actionAttempt *dispatch.Attempt) (*attempt, *session) {
	s, _ := actionAttempt.Worker().Session().(*session)
	return &attempt{actionAttempt.Request(), actionAttempt.Recorded().N}, s
}

// MayFail marks an extra point at which [Explore] crashes the process. Call it in a fake service between two side
// effects, to test a crash between them. It does nothing unless ctx belongs to a workflow, a method or an action in a
// [World].
func MayFail(ctx context.Context, what string) {
	attempt := dispatch.From(ctx)
	if attempt == nil || attempt.ReadOnly() {
		return
	}
	if run, s := runOf(attempt); s != nil {
		s.c.w.hold(s, place{step: AtMark, what: what, run: run})
		s.c.w.note(event{kind: marked, by: run, text: what})
	}
}
