package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/sim"
)

// Bounds of a run: a program that needs more does not end.
const (
	mostSteps = 20_000
	mostTime  = 96 * time.Hour // virtual; nested retries multiply their waits
)

// resumeAfter is the virtual time after which an operator resumes parked invocations, although other work is pending.
const resumeAfter = 6 * time.Hour

// due is something to do at a step.
type due struct {
	step int
	what string // for people
	do   func() error
}

// note logs an event of the run.
func (w *world) note(format string, args ...any) {
	if w.record {
		w.noting.Lock()
		defer w.noting.Unlock()
		w.res.Points = append(w.res.Points, "         "+fmt.Sprintf(format, args...))
	}
}

// schedule lets one goroutine after the other continue, until all has drained.
func (w *world) schedule() error {
	for {
		synctest.Wait()
		if err := cmp.Or(w.state(), w.rehearse()); err != nil {
			return err
		}
		held := w.life.gates.Held()
		idle := len(held) == 0
		did, err := w.settle(idle)
		switch {
		case err != nil:
			return err
		case did:
			continue
		case idle:
			if err := cmp.Or(w.checkViews(), w.checkDeaths()); err != nil {
				return err
			}
			if done, err := w.drained(); done && !slices.ContainsFunc(w.moments, func(m Moment) bool { return m.do != nil }) || err != nil {
				return err
			}
			if err := w.sleep(); err != nil {
				return err
			}
			continue
		}
		if w.res.Steps++; w.res.Steps > cmp.Or(w.p.MostSteps, mostSteps) {
			return fmt.Errorf("no end after %d steps; next %v", w.res.Steps-1, held[0].Point)
		}
		if w.p.Calm {
			w.note("%v", w.first(held).Point)
			w.life.gates.Open(w.first(held), nil)
			continue
		}
		if w.pick.IntN(50) == 0 {
			time.Sleep(time.Duration(w.pick.Int64N(int64(2 * time.Second)))) // those that are held take long
			continue
		}
		if err := w.step(held[w.pick.IntN(len(held))]); err != nil {
			return err
		}
	}
}

// first returns the goroutine that continues in a calm program: that of the first actor.
func (w *world) first(held []*sim.Held) *sim.Held {
	return slices.MinFunc(held, func(x, y *sim.Held) int {
		return cmp.Or(slices.Index(w.p.Actors, x.Actor)-slices.Index(w.p.Actors, y.Actor), cmp.Compare(x.Client, y.Client))
	})
}

// step opens one gate, or lets the failure happen that is due there.
func (w *world) step(h *sim.Held) error {
	if w.record {
		w.res.Points = append(w.res.Points, fmt.Sprintf("%7d  %v", w.res.Steps, h.Point))
	}
	if len(w.failures) > 0 && w.failures[0].Step <= w.res.Steps {
		c := w.life.find(h.Session)
		f := w.failures[0]
		if !f.ofWorker() || c != nil && !c.gone.Load() {
			w.failures = w.failures[1:]
			return w.trouble(f, c, h)
		}
	}
	w.life.gates.Open(h, nil)
	return nil
}

// sleep lets time pass until a goroutine comes to a gate, or the next moment is there.
func (w *world) sleep() error {
	if !w.p.Bank && len(w.life.gates.Held()) > 0 { // it has come while drained waited for the sweeps, and only a bank bounds this sleep
		return nil
	}
	until := mostTime
	if len(w.moments) > 0 {
		until = w.moments[0].At
	}
	if w.p.Bank { // the engine ends some invocations by itself
		until = min(until, time.Since(w.began)+longWait)
	} else if w.p.OpenRuns != nil { // a schedule would continue firing after a violation
		until = min(until, time.Since(w.began)+time.Minute)
	}
	limit := time.NewTimer(until - time.Since(w.began))
	defer limit.Stop()
	select {
	case <-w.life.gates.Arrived():
	case <-limit.C:
	}
	switch passed := time.Since(w.began); {
	case passed >= mostTime:
		return fmt.Errorf("no end after %v of virtual time: %s", mostTime, w.life.pending())
	case w.p.Bank && passed >= resumeAfter && len(w.life.gates.Held()) == 0: // a parked step may hold its actor
		return w.resumeOrSkipAll()
	}
	return nil
}

// schedules adds moments to those that are to come.
func (w *world) schedules(moments ...Moment) {
	w.moments = append(w.moments, moments...)
	slices.SortStableFunc(w.moments, func(x, y Moment) int { return cmp.Compare(x.At, y.At) })
}

// moment lets the trouble of the next moment happen.
func (w *world) moment() error {
	m := w.moments[0]
	if w.moments = w.moments[1:]; m.do != nil {
		return m.do()
	}
	w.note("after %v: %s", m.At, m.Trouble)
	if w.p.Calm { // a record is flushed within a moment, and this one is long
		if err := w.life.checker.Wait(context.Background(), w.life.checker.Last()); err != nil {
			return err
		}
	}
	return w.trouble(Failure{Trouble: m.Trouble, Down: m.Down}, nil, nil)
}

// settle does the due work: all of it if the program is idle.
func (w *world) settle(idle bool) (did bool, err error) {
	for i, d := range w.due {
		if idle || d.step <= w.res.Steps {
			w.due = append(w.due[:i:i], w.due[i+1:]...)
			w.note("%s", d.what)
			return true, d.do()
		}
	}
	if len(w.moments) > 0 && w.moments[0].At <= time.Since(w.began) && (idle || w.moments[0].At == 0) {
		return true, w.moment()
	}
	return false, nil
}

// drained reports whether there is nothing left to do.
func (w *world) drained() (bool, error) {
	if idle, err := w.isIdle(); !idle || err != nil {
		return idle, err
	}
	if awaits, err := w.awaitsSweeps(); !awaits || err != nil {
		return err == nil, err
	}
	switch quiet, err := w.sweepsAreOver(); {
	case err != nil:
		return false, err
	case quiet:
		return w.isIdle()
	case w.p.Calm && len(w.life.gates.Held()) == 0: // a sleep would last until the next moment, which is another one in each twin
		return w.drained()
	}
	return false, nil
}

// awaitsSweeps reports whether the engine may still give an idle program work. If a firing has failed while its actor was busy, the engine
// looks every five seconds whether another host can have it.
func (w *world) awaitsSweeps() (bool, error) {
	if w.p.Bank {
		return true, nil
	}
	for in, err := range w.life.checker.Operator().Invocations(context.Background(), engine.Query{Status: engine.StatusParked, WithoutValues: true}) {
		if err != nil || in.Request.Reminder != "" {
			return err == nil, err
		}
	}
	return false, nil
}

// isIdle reports whether the clients have ended, and all invocations have ended or are parked.
func (w *world) isIdle() (bool, error) {
	w.mu.Lock()
	clients := w.clients
	w.mu.Unlock()
	if clients > 0 {
		return false, nil
	}
	st, err := w.life.checker.Operator().Stats(context.Background())
	if st.InFlow+st.Scheduled+st.Reminders > 0 || err != nil || !w.p.Bank {
		return st.InFlow+st.Scheduled+st.Reminders == 0, err
	}
	open, err := w.open()
	return !slices.ContainsFunc(open, func(in engine.Info) bool { return in.Status != engine.StatusParked }), err
}

// sweepsAreOver reports whether each log gets no record for the time of three sweeps. A leader also writes records while it is
// idle, so several shards may never be quiet at the same time, and get as many chances as there are shards.
func (w *world) sweepsAreOver() (bool, error) {
	busy := []engine.Session{w.life.checker.Session}
	if s, ok := w.life.checker.Session.(engine.Sharded); ok {
		busy = slices.Clone(s.Shards())
	}
	var failed error
	last := func(s engine.Session) engine.Position {
		st, err := s.Operator().Stats(context.Background())
		failed = cmp.Or(failed, err)
		return st.Last
	}
	for chances := len(busy); chances > 0 && len(busy) > 0; chances-- {
		before := map[engine.Session]engine.Position{}
		for _, s := range busy {
			before[s] = last(s)
		}
		time.Sleep(3 * sweepDelay)
		synctest.Wait()
		busy = slices.DeleteFunc(busy, func(s engine.Session) bool { return last(s) == before[s] })
	}
	return len(busy) == 0, failed
}

// trouble lets a failure happen where a goroutine is held.
func (w *world) trouble(f Failure, c *worker, h *sim.Held) error {
	w.res.Failures++
	if !w.p.Calm && (f.Trouble == Crash || f.Trouble == Restore) {
		defer w.cutOffProcess(w.life, time.Now())
	}
	switch f.Trouble {
	case Crash:
		where := "while all wait"
		if h != nil {
			where = h.Point.String()
		}
		return w.reopen(where, f.Down, w.disk.Crash)
	case Death:
		w.note("%s dies %v", c.name, h.Point)
		w.isGone(c)
		w.cutOff(c)
		w.life.gates.Open(h, errDied)
		w.later(f.Notice, c.name+" is declared failed", func() error {
			w.later(f.Back, "a component takes the place of "+c.name, func() error { return w.life.join(c.slot) })
			return w.life.fail(c)
		})
	case Suspicion:
		w.note("%s is declared failed, %v", c.name, h.Point)
		w.isGone(c)
		w.later(f.Back, "a component takes the place of "+c.name, func() error { return w.life.join(c.slot) })
		return w.life.fail(c)
	case Full:
		w.fill(f.Back)
		w.life.gates.Open(h, nil)
	case Cancel, Force, Pause:
		return w.operate(f)
	case Purge:
		return w.purge()
	case Tidying:
		return w.dropOldJournal()
	default:
		return w.intervene(f, c)
	}
	return nil
}

// purge has an operator purge an actor, and notes the invocations that must not come back.
func (w *world) purge() error {
	ctx, op := context.Background(), w.life.checker.Operator()
	a := w.p.Actors[w.pick.IntN(len(w.p.Actors))]
	var gone []string
	for i, err := range op.Invocations(ctx, engine.Query{Type: a.Type, ID: a.ID}) {
		if err != nil {
			return err
		}
		if i.Ended.IsZero() || i.Status == engine.StatusParked {
			gone = append(gone, stepKey(i.Request.ID, i.Request.Step))
		}
	}
	reminders, err := w.life.checker.Reminders(ctx, a)
	if err != nil {
		return err
	}
	for _, r := range reminders {
		gone = append(gone, string(r.Payload))
	}
	w.setFull(false) // it is a record too
	if err := op.Purge(ctx, a); err != nil {
		w.note("an operator cannot purge %v: %v", a, err)
		return nil
	}
	w.note("an operator purges %v", a)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.overruleActor(a)
	w.purged[a] = append(w.purged[a], gone...)
	return nil
}

// operate has an operator act on the life, and others continue meanwhile.
func (w *world) operate(f Failure) error {
	ctx, op := context.Background(), w.life.checker.Operator()
	if f.Trouble == Pause {
		a := w.p.Actors[w.pick.IntN(len(w.p.Actors))]
		w.note("an operator pauses %v", a)
		w.setFull(false) // it is a record too
		w.paused = append(w.paused, a)
		w.later(f.Back, fmt.Sprintf("%v goes on", a), w.unpause)
		return op.Pause(ctx, a)
	}
	open, err := w.open()
	open = slices.DeleteFunc(open, func(in engine.Info) bool { return !in.Ended.IsZero() || w.p.Bank && cleansUp(in.Request.Method) })
	if len(open) == 0 || err != nil {
		return err
	}
	target := open[w.choose.IntN(len(open))].Request
	id, force := target.ID, f.Trouble == Force
	w.note("an operator cancels %v, by force: %v", id, force)
	w.mu.Lock()
	w.overrule(target, force)
	w.mu.Unlock()
	go func() {
		switch err := op.Cancel(ctx, id, "", force); { // it waits for the code of the invocation
		case err == nil, errors.Is(err, engine.ErrNotFound), errors.Is(err, engine.ErrUnavailable):
		default:
			w.fail("cancel %v: %w", id, err)
		}
	}()
	return nil
}

// unpause lets the actor that was paused first continue. A pause outlives the process.
func (w *world) unpause() error {
	w.setFull(false)
	a := w.paused[0]
	w.paused = w.paused[1:]
	return w.life.checker.Operator().Unpause(context.Background(), a)
}

// fill has the disk take nothing more for some steps.
func (w *world) fill(steps int) {
	w.note("the disk is full")
	w.setFull(true)
	w.later(steps, "the disk has room", func() error { w.setFull(false); return nil })
}

// setFull lets clients that were refused ask again when there is room.
func (w *world) setFull(full bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.disk.SetFull(full)
	w.full, w.filled = full, w.filled || full
	w.change()
}

func (w *world) isFull() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.full
}

var errDied = errors.New("the component has died")

// later has something done when so many more steps were made, in this life.
func (w *world) later(steps int, what string, do func() error) {
	w.due = append(w.due, due{step: w.res.Steps + steps, what: what, do: do})
}
