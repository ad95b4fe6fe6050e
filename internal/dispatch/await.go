package dispatch

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// A run waits in its code for questions, sleeps and delegates, which are all a Question here. Every attempt has to take
// the same way, so the end of a sleep is recorded, and so is the end of a wait for several: which part was first, and
// that it came before a cancel.

// inRun has the fields of a Question that only runs use. Component.mu guards them.
type inRun struct {
	use    *use   // nil once the name may belong to a later question
	unique string // see beginUse
	sleep  bool
	join   engine.ID       // of a delegate that has left
	taken  *engine.Outcome // the answer, once a wait has returned it
}

// wait is a goroutine of a run that waits.
type wait struct {
	questions []engine.ID // and joins
	sleeps    []engine.ID
	until     time.Time     // the end of the first of these sleeps
	over      chan struct{} // has an element after an answer
}

// Await waits in a run for all of some questions, sleeps and delegates, and returns their answers in that order. Or it
// waits for the first, and returns its answer and its position. The delegates leave now. A wait for the first cancels
// the other delegates, and leaves the other questions and sleeps open. After a cancel, Await returns ErrCanceled when
// the delegates have ended.
func (attempt *Attempt) Await(ctx context.Context, j *Join) (answers []engine.Answered, first int, err error) {
	if err := attempt.checkAwait(j); err != nil || len(j.Parts) == 0 {
		return nil, 0, err
	}
	attempt.c.mu.Lock()
	q := j.Parts[0]
	single := len(j.Parts) == 1 && (q.delegate == nil || q.taken != nil)
	attempt.c.mu.Unlock()
	if single {
		_, err = attempt.first(ctx, j.Parts)
	} else {
		first, err = attempt.decideOnce(ctx, j)
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	defer attempt.stir()
	for i, q := range j.Parts {
		won := err == nil && (j.All || i == first)
		if q.leave(won); won {
			answers = append(answers, engine.Answered{Name: q.Name(), Outcome: *q.taken})
		}
	}
	if err == nil {
		attempt.sealRefusals()
	}
	if single && err == nil && q.delegate == nil && q.taken.Failure != nil && q.taken.Failure.Is(engine.ErrCanceled) {
		return nil, 0, attempt.errorf(engine.ErrCanceled, "%s", q.taken.Failure.Message) // an error of the wait, as for several
	}
	return answers, first, err
}

func (attempt *Attempt) checkAwait(j *Join) error {
	switch {
	case !attempt.InWorkflow():
		return attempt.onlyInWorkflows("wait for all or any in its code", "continue in another method when the answers are there")
	case len(j.Parts) == 0 && !j.All:
		return attempt.errorf(engine.ErrBadMethod, "the workflow waits for the first of no answers, which would never come")
	}
	seen := make(map[*Question]bool, len(j.Parts))
	for _, q := range j.Parts {
		if q.attempt != attempt || seen[q] {
			return attempt.errorf(engine.ErrBadMethod, "a wait can have each question, sleep and delegate of its own run once, and %q is twice in it, or of another run", q.Name())
		}
		seen[q] = true
	}
	return attempt.Check()
}

// leave ends the part of a question in a wait. Component.mu is held.
func (q *Question) leave(won bool) {
	if won {
		q.taken, _ = q.outcome()
	}
	u := q.use
	if u == nil {
		return
	}
	u.open, u.lost = false, q
	if won || q.sleep || q.delegate != nil { // the next use of the name is another one
		u.lost, q.use = nil, nil
	}
}

// decideOnce ends a wait for several, or for a delegate, as an earlier attempt has, if one has. It returns the position
// of the first part.
func (attempt *Attempt) decideOnce(ctx context.Context, j *Join) (first int, err error) {
	ids := make([]string, len(j.Parts))
	for i, q := range j.Parts {
		ids[i] = q.ID().String()
	}
	what := "any"
	if j.All {
		what = "all"
	}
	n, err := attempt.beginNote(what, engine.Derive(what, slices.Sorted(slices.Values(ids))...).String())
	if err != nil {
		return 0, err
	}
	attempt.endUse(n.use)
	if n.Result != nil && !mutant.Is(mutant.WinnerForgotten) {
		return max(0, slices.Index(ids, string(n.Result.Value))), nil
	}
	if attempt.Canceled() == nil {
		if err := attempt.sendDelegates(j); err != nil {
			return 0, err
		}
	}
	if j.All {
		err = attempt.all(ctx, j.Parts)
	} else {
		first, err = attempt.any(ctx, j.Parts)
	}
	if err = cmp.Or(err, attempt.Canceled()); err != nil {
		return 0, err
	}
	defer attempt.work()()
	return first, attempt.keep(engine.Result{ID: n.ID, Name: what, Note: engine.NoteRead, Outcome: engine.Outcome{Value: []byte(ids[first])}})
}

// all waits for each part. The delegates go first, so that they have ended when a cancel ends a sleep.
func (attempt *Attempt) all(ctx context.Context, parts []*Question) error {
	for _, delegates := range []bool{true, false} {
		for i, q := range parts {
			if q.IsDelegate() != delegates {
				continue
			}
			if _, err := attempt.first(ctx, parts[i:i+1]); err != nil {
				return err
			}
		}
	}
	return nil
}

// any waits for the first part, and withdraws the joins that are still open. A delegate that has succeeded by then wins,
// since nothing else would use its effect.
func (attempt *Attempt) any(ctx context.Context, parts []*Question) (first int, err error) {
	if first, err = attempt.first(ctx, parts); err != nil {
		return 0, err
	}
	for i, q := range parts {
		attempt.c.mu.Lock()
		o, _ := q.outcome()
		join := q.join
		attempt.c.mu.Unlock()
		if o != nil || join.IsZero() {
			continue
		}
		if attempt.Canceled() == nil {
			done := attempt.work()
			err = attempt.note(engine.Progress{Withdraw: join})
			done()
		}
		if err == nil {
			_, err = attempt.first(ctx, parts[i:i+1])
		}
		if err != nil {
			return 0, err
		}
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	if best, rank := readiest(parts); rank == succeeded {
		return best, nil
	}
	return first, nil
}

// rank orders the parts of a wait that are all over when the run looks at them. The lowest is first.
type rank int

const (
	succeeded rank = iota // a delegate
	slept                 // a sleep whose end is on record
	answered              // a question, or a delegate with an error; among these the order of the record counts
	due                   // a sleep whose time is over
	withdrawn             // a delegate that has lost an earlier wait
	open
)

// outcome returns the answer to a question of a run, or nil. Component.mu is held.
func (q *Question) outcome() (*engine.Outcome, rank) {
	if q.delegate != nil {
		return q.attempt.resultOfDelegate(q)
	}
	switch m := q.attempt.e.history.find(q.ask.ID); {
	case m == nil || m.ID != q.ask.ID:
	case m.Result != nil && q.sleep:
		return m.Result, slept
	case m.Result != nil:
		return m.Result, answered
	case q.sleep && !m.Next.After(time.Now()) && q.attempt.e.canceled() == nil:
		return nil, due
	}
	return nil, open
}

// readiest returns the position and the rank of the first part that is over. Component.mu is held.
func readiest(parts []*Question) (first int, best rank) {
	best = open
	var earliest *made
	for i, q := range parts {
		_, r := q.outcome()
		m := q.attempt.e.history.find(cmp.Or(q.join, q.ask.ID))
		if r < best || r == best && r != open && cmp.Or(m.Next.Compare(earliest.Next), cmp.Compare(m.order, earliest.order)) < 0 {
			first, best, earliest = i, r, m
		}
	}
	return first, best
}

// first waits until one of some parts is over, and returns its position. A cancel ends a sleep at once. Questions and
// joins get their answers from the engine then, so that each attempt finds the same.
func (attempt *Attempt) first(ctx context.Context, parts []*Question) (int, error) {
	for {
		attempt.c.mu.Lock()
		i, r := readiest(parts)
		var w *wait
		if r == open {
			w = attempt.waitFor(parts)
		}
		attempt.c.mu.Unlock()
		switch {
		case r == due:
			defer attempt.work()()
			return i, attempt.keep(engine.Result{ID: parts[i].ID(), Name: parts[i].unique, Note: engine.NoteSleep})
		case r != open:
			return i, nil
		case w.questions == nil && w.sleeps == nil:
			return 0, attempt.Canceled()
		}
		if err := attempt.block(ctx, w); err != nil {
			return 0, err
		}
	}
}

// waitFor returns the wait for some open parts. It is empty if a cancel has ended them all. Component.mu is held.
func (attempt *Attempt) waitFor(parts []*Question) *wait {
	w := &wait{over: make(chan struct{}, 1)}
	for _, q := range parts {
		switch {
		case q.delegate != nil:
			if !q.join.IsZero() && !slices.Contains(w.questions, q.join) {
				w.questions = append(w.questions, q.join)
			}
		case !q.sleep:
			w.questions = append(w.questions, q.ID())
		case attempt.e.canceled() == nil:
			w.sleeps = append(w.sleeps, q.ID())
			if end := attempt.e.history.find(q.ID()).Next; w.until.IsZero() || end.Before(w.until) {
				w.until = end
			}
		}
	}
	return w
}

// block returns when a wait may be over.
func (attempt *Attempt) block(ctx context.Context, w *wait) error {
	c, g := attempt.c, attempt.progress.Load()
	canceled := g.canceled
	if w.sleeps == nil && attempt.Canceled() != nil {
		canceled = nil
	}
	defer attempt.listen(w)()
	err := cmp.Or(attempt.beginWait(w), attempt.overruled())
	if err != nil {
		return err
	}
	var timeUp <-chan time.Time
	if !w.until.IsZero() {
		timer := time.NewTimer(time.Until(w.until))
		defer timer.Stop()
		timeUp = timer.C
	}
	attempt.seat.leave()
	c.idly(attempt.e.actor, func() {
		select {
		case <-w.over:
		case <-timeUp:
		case <-canceled:
		case <-attempt.Done():
		case <-ctx.Done():
			err = context.Cause(ctx)
		}
	})
	attempt.seat.retake()
	return cmp.Or(attempt.Check(), attempt.overruled(), err)
}

// beginWait tells the engine of a wait. The answers that are there already have been heard when it returns.
func (attempt *Attempt) beginWait(w *wait) error {
	defer attempt.work()()
	if w.questions == nil {
		return attempt.announce()
	}
	return attempt.note(engine.Progress{Awaits: w.questions})
}

// listen makes w one of the run's waits, and lets it hear of its answers, until the result is called.
func (attempt *Attempt) listen(w *wait) (stop func()) {
	c, r := attempt.c, attempt.run()
	waits := make([]*Wait, len(w.questions))
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, id := range w.questions {
		waits[i] = &Wait{c: c, id: id, attempt: attempt}
		c.addWait(id, waits[i])
	}
	r.waits = append(r.waits, w)
	share := attempt.countWait(nil)
	attempt.stir()
	c.wakeDrain()
	return func() {
		c.mu.Lock()
		r.waits = slices.DeleteFunc(r.waits, func(x *wait) bool { return x == w })
		share.leave()
		attempt.stir()
		for _, p := range waits {
			c.removeWait(p)
		}
		waits = slices.DeleteFunc(waits, func(p *Wait) bool { return p.settled.Load() || c.mu.waits[p.id] != nil })
		c.mu.Unlock()
		for _, p := range waits {
			c.session.Detach(p.id) // it takes no more offers
		}
	}
}

// hear takes the answer to a question or a join of a run. Component.mu is held.
func (attempt *Attempt) hear(answer engine.Response) {
	g := attempt.progress.Load()
	if m := attempt.e.history.find(answer.ID); m == nil || m.Result == nil {
		g.size += len(answer.Outcome.Value)
		attempt.e.history.note(engine.Made{ID: answer.ID, Result: answer.Outcome})
	}
	attempt.stir()
	for _, w := range g.run.waits {
		if slices.Contains(w.questions, answer.ID) && len(w.over) == 0 {
			w.over <- struct{}{}
		}
	}
}

// lostQuestion returns the question with a name that has lost a wait for any, or nil. It becomes open again.
func (attempt *Attempt) lostQuestion(name string) *Question {
	r := attempt.run()
	if r == nil {
		return nil
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	u := r.uses[useKey{"question", name}]
	if u == nil || u.open || u.lost == nil {
		return nil
	}
	u.open = true
	return u.lost
}
