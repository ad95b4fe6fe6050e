package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/sim"
	"github.com/pawl-go/pawl/internal/report"
)

// The troubles of programs with a bank, beside those of all programs.
const (
	Drain      Trouble = "drain"       // the worker whose turn it is drains and leaves, and another takes its place
	Restart    Trouble = "restart"     // all workers drain and leave, and the engine is opened again
	Restore    Trouble = "restore"     // the process dies, and the next one opens a restored backup
	Stop       Trouble = "stop"        // the application cancels an invocation, twice
	StopActor  Trouble = "stop actor"  // the application cancels an actor, twice
	Resume     Trouble = "resume"      // an operator resumes a parked invocation
	PauseLimit Trouble = "pause limit" // an operator pauses the limits for longWait
	Webhook    Trouble = "webhook"     // an offer comes for each question in the scripts of runs
	Reply      Trouble = "reply"       // an operator answers the open questions of runs
	TryNow     Trouble = "try now"     // an operator ends the sleep of a run, or its wait for an attempt
)

// drainTime is the time that a drain may take.
const drainTime = 30 * time.Second

// intervene lets a trouble of programs with a bank happen. c is the worker whose turn it is, or nil.
func (w *world) intervene(f Failure, c *worker) error {
	switch f.Trouble {
	case Drain:
		w.drain([]*worker{c}, func() error { return w.life.join(c.slot) })
	case Roll:
		return w.roll(c, f.Back)
	case Restart:
		hosts := slices.DeleteFunc(slices.Clone(w.life.comps), func(c *worker) bool { return c.gone.Load() || c.slot >= len(w.p.Workers) })
		w.drain(hosts, func() error {
			for _, c := range w.life.comps {
				if !c.gone.Load() && c.slot < len(w.p.Workers) { // it has taken the place of a failed worker meanwhile
					w.cutOff(c)
				}
			}
			return w.reopen("it has drained", f.Down, w.disk.Kill)
		})
	case Restore:
		return w.restore()
	case Stop, StopActor:
		return w.stop(f.Trouble)
	case Resume:
		return w.resume(1)
	case PauseLimit:
		return w.pauseLimits(true)
	case Webhook:
		return w.webhook()
	case Reply:
		return w.reply()
	case Redo:
		return w.redo()
	case Deploy:
		return w.deploy()
	case TryNow:
		return w.tryNow()
	}
	return nil
}

// drain has workers drain and leave, while the others continue. Then the schedule calls next.
func (w *world) drain(leaving []*worker, next func() error) {
	l, left := w.life, len(leaving)
	for _, c := range leaving {
		if c.drains.Swap(true) {
			return
		}
	}
	for _, c := range leaving {
		w.note("%s drains", c.name)
		w.aside(func() {
			err := w.drainWatched(c, func() bool { return len(l.gates.Held()) == 0 && !w.isFull() })
			closed := w.noteLateCalls(c)
			if l.at(sim.Point{Kind: acts, Worker: c.name, Client: "operator"}) != nil {
				return
			}
			if c.gone.Load() { // another takes its place, and a restart continues without it
				if left--; left == 0 && len(leaving) > 1 {
					w.later(0, "the others have left", next)
				}
				return
			}
			w.setFull(false)
			w.mu.Lock()
			cut := err != nil || w.filled // a full disk refuses the announcements
			w.mu.Unlock()
			w.isGone(c)
			_ = c.Close(context.Background()) // it fails if the process dies meanwhile
			closed()
			if cut {
				w.cutOff(c)
			}
			if l.at(sim.Point{Kind: acts, Worker: c.name, Client: "operator"}) != nil {
				return
			}
			if left--; left == 0 {
				w.later(0, c.name+" has left", next)
			}
		})
	}
}

// noteLateCalls is called when the drain of a worker has ended, and done when the worker has closed. It marks
// the calls that are about to begin there, and the requests that arrive meanwhile. The engine has to presume that they have begun.
func (w *world) noteLateCalls(c *worker) (done func()) {
	s, ok := c.Session().(*sim.Session)
	if !ok {
		return func() {}
	}
	before := s.Delivered()
	waiting := slices.DeleteFunc(slices.Clone(before), func(r *engine.Request) bool {
		_, claimed := c.Begun(r)
		return claimed
	})
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		for _, r := range s.Delivered() {
			if (r.Nested() || !slices.Contains(before, r)) && !slices.Contains(waiting, r) {
				w.place(r).lateStep = r.Step
			}
		}
	}
}

// aside runs f on a goroutine that the program waits for, as for a client.
func (w *world) aside(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.clients++
	go func() {
		f()
		w.mu.Lock()
		defer w.mu.Unlock()
		w.clients--
	}()
}

// restore makes a backup, lets the process die, and begins the next life on a new disk with that backup.
func (w *world) restore() error {
	ctx := context.Background()
	var records [][]byte
	err := sim.Archive(w.life.inner).Export(ctx, func(b []byte) error {
		records = append(records, slices.Clone(b))
		return nil
	})
	if err != nil {
		return err
	}
	fresh := sim.NewDisk(w.pick.Uint64())
	eng, err := sim.Open(fresh, sim.Options{Options: engine.Options{App: "program", Logger: quiet}, Durability: w.p.Durability, Settings: []string{"cycle=512KiB"}})
	if err != nil {
		return err
	}
	err = sim.Archive(eng).Import(ctx, func(yield func([]byte, error) bool) {
		for i := 0; i < len(records) && yield(records[i], nil); i++ {
		}
	})
	if err = errors.Join(err, eng.Close()); err != nil {
		return err
	}
	return w.reopen("a backup is restored", 0, func() *sim.Disk {
		w.disk.Kill()
		w.traced = nil
		w.exempt(untracedRestore, "", true)
		w.journals.restored++
		return fresh
	})
}

// open returns the invocations that have not ended, in an order that is the same for twins.
func (w *world) open() (list []engine.Info, err error) {
	for in, err := range w.life.checker.Operator().Invocations(context.Background(), engine.Query{}) {
		if err != nil {
			return nil, err
		}
		if t := in.Request.Actor.Type; isOfDesks(t) || isOfOrders(t) || isOfDigests(t) || isOfClaims(t) || isOfFees(t) || isOfBaskets(t) || t == meterType || t == lotType || t == inboxType { // only their clients cancel those
			continue
		}
		// A firing waits behind a run that is in memory, and ends at once beside a run that is suspended.
		if firing := in.Request.Method == engine.WorkflowMethod && !in.Request.IsRun() && in.Request.Undo == nil; !in.Status.Over() && !(firing && w.p.Calm) {
			list = append(list, in)
		}
	}
	slices.SortStableFunc(list, func(x, y engine.Info) int {
		return cmp.Or(scriptOf(x.Request)-scriptOf(y.Request), y.Request.Created.Compare(x.Request.Created))
	})
	return list, nil
}

// stop cancels an invocation or an actor as the application does, and then again.
func (w *world) stop(t Trouble) error {
	open, err := w.open()
	open = slices.DeleteFunc(open, func(in engine.Info) bool {
		return in.Status == engine.StatusParked || t == Stop && cleansUp(in.Request.Method)
	})
	if len(open) == 0 || err != nil {
		return err
	}
	w.setFull(false)
	target := open[w.choose.IntN(len(open))].Request
	for range 2 {
		ids := []engine.ID{target.ID}
		if t == StopActor {
			if ids, err = w.life.checker.Operator().Holders(context.Background(), target.Actor); err != nil {
				return err
			}
			w.checkHolders(target.Actor, ids, open)
		}
		if err := w.cancel(ids); err != nil {
			return err
		}
	}
	return nil
}

// cancel cancels invocations, and notes when that has returned.
func (w *world) cancel(ids []engine.ID) error {
	var stops []engine.Stop
	var waiting []engine.ID
	for _, id := range ids {
		w.note("the application cancels %v", id)
		stops = append(stops, engine.Stop{ID: id, Reason: "cancelled by the program"})
		in, err := w.life.checker.Operator().Invocation(context.Background(), id)
		if err == nil && in.Request.Delegation != nil { // the cancel holds until the delegate has another join
			w.mu.Lock()
			w.noteRenewal(w.place(in.Request), in.Request)
			w.mu.Unlock()
		}
		if err == nil && in.Began.IsZero() {
			w.mu.Lock()
			w.place(in.Request) // so that a renewal is noticed
			w.mu.Unlock()
			waiting = append(waiting, id)
		}
	}
	if len(stops) == 0 {
		return nil
	}
	at, err := w.life.checker.Send(engine.Attempt{}, &engine.Effects{Stops: stops})
	if err == nil {
		err = w.life.checker.Wait(context.Background(), at)
	}
	if w.p.Leaders { // an invocation may have ended before the cancel, which then has no effect
		ids = slices.DeleteFunc(ids, func(id engine.ID) bool {
			in, err := w.life.checker.Operator().Invocation(context.Background(), id)
			return err != nil || in.Status != engine.StatusCanceled && (in.Status.Over() || in.Status == engine.StatusParked)
		})
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, id := range ids {
		v := w.invocation(id)
		v.canceled, v.dropped = err == nil, v.dropped || slices.Contains(waiting, id) && (!v.began || v.retries)
	}
	return err
}

// checkHolders checks that a cancel of an actor spares its clean-up, and the requests behind that.
func (w *world) checkHolders(a engine.Actor, ids []engine.ID, open []engine.Info) {
	w.mu.Lock()
	defer w.mu.Unlock()
	cleans := false
	for attempt, c := range w.cleaning {
		cleans = cleans || attempt.Self() == a && !attempt.Request().Nested() && attempt.Check() == nil && !c.gone.Load()
	}
	for _, in := range open {
		switch {
		case !slices.Contains(ids, in.Request.ID):
		case cleansUp(in.Request.Method):
			w.failLocked("rule 4: a cancel of %v is for %v, which cleans up", a, in.Request.ID)
		case cleans && in.Status == engine.StatusQueued:
			w.failLocked("rule 4: a cancel of %v passes on to %v, while an undo runs there", a, in.Request.ID)
		}
	}
}

// resume has an operator resume up to so many parked invocations, each once.
func (w *world) resume(most int) error {
	open, err := w.open()
	for _, in := range open {
		id := in.Request.ID
		if in.Status != engine.StatusParked || most == 0 || w.resumed[id] || err != nil {
			continue
		}
		w.setFull(false)
		w.mu.Lock()
		if u := in.Request.Undo; u != nil && !in.GivenUp { // a report, which stays
			w.reported[u.Of.String()] = true
			w.mu.Unlock()
			continue
		}
		w.mu.Unlock()
		w.resumed[id], most = true, most-1
		err = w.resumeOrSkip(&in)
	}
	return err
}

// resumeOrSkip resumes a parked invocation. If the list advises to skip it, the resume must be refused.
func (w *world) resumeOrSkip(in *engine.Info) error {
	ctx, op, id := context.Background(), w.life.checker.Operator(), in.Request.ID
	if a := report.Advise(in.Request, in.Status, in.Outcome.Failure); a != nil && a.Act == report.Choose && !w.p.Calm && w.resumeAnswering(id) {
		return nil
	}
	skips := strings.Contains(in.Why, "twice: skip it")
	w.mu.Lock()
	v := w.invocation(id)
	if !skips && !strings.Contains(in.Why, "a resume only ends it") {
		if v.renews(true); strings.Contains(in.Why, "has cleaned up with") { // its retry has dropped the wait that made a refusal final
			maps.DeleteFunc(v.way, func(_ string, s *sight) bool { return s.failed })
		}
		if v.once != 0 {
			w.resumedCalls = append(w.resumedCalls, v)
		}
		v.returnedAt = time.Time{}
		v.parked, v.above, v.failures = v.parked || v.above != nil || !v.deadline.IsZero(), nil, map[int]int{}
	}
	w.mu.Unlock()
	w.note("an operator resumes %v: %s", id, in.Why)
	defer w.noteResumedWith(v)()
	defer w.scriptGoesBack(in)()
	switch err := op.Resume(ctx, id); {
	case !skips:
		return err
	case err == nil:
		return fmt.Errorf("rule 1: %v is resumed, although %s", id, in.Why)
	}
	w.note("that is refused, and the operator skips %v", id)
	return op.Skip(ctx, id)
}

// noteResumedWith is called before the resume of v, and done afterwards. The resume of a callee resumes the run that is parked with it.
func (w *world) noteResumedWith(v *invocation) (done func()) {
	isParked := func(x *invocation) bool {
		id, _ := engine.ParseID(x.id) // the engine has written it
		in, err := w.life.checker.Operator().Invocation(context.Background(), id)
		return err == nil && in.Status == engine.StatusParked
	}
	var parked []*invocation
	for x := v.origin; x != nil; x = x.origin {
		if isParked(x) {
			parked = append(parked, x)
		}
	}
	return func() {
		resumed := slices.DeleteFunc(parked, isParked)
		w.mu.Lock()
		defer w.mu.Unlock()
		for _, x := range resumed {
			x.renews(true)
			x.returnedAt, x.failures = time.Time{}, map[int]int{}
		}
	}
}

// resumeOrSkipAll resumes the parked invocations. After half of the time it also skips those that are parked again, since a run
// waits for its parked child.
func (w *world) resumeOrSkipAll() error {
	if time.Since(w.began) > mostTime/2 {
		if _, err := w.skipAll(); err != nil {
			return err
		}
	}
	return w.resume(-1)
}

// skipAll has an operator skip the invocations that are parked again after their resume, so that each has an ending.
func (w *world) skipAll() (skipped bool, _ error) {
	open, err := w.open()
	for _, in := range open {
		if id := in.Request.ID; in.Status == engine.StatusParked && w.resumed[id] && err == nil {
			if !in.GivenUp {
				w.mu.Lock()
				w.checkDoubt(id, in.Outcome.Failure)
				w.mu.Unlock()
			}
			w.note("an operator skips %v", id)
			skipped, err = true, w.life.checker.Operator().Skip(context.Background(), id)
		}
	}
	return skipped, err
}

// webhook makes an offer for each question in the scripts of runs.
func (w *world) webhook() error {
	var offers []engine.Offer
	w.webhooks++
	for n, s := range w.p.Scripts {
		for i, a := range s.Acts {
			if (a.Verb == Ask || a.Verb == Await) && w.p.inWorkflow(n) {
				offers = append(offers, engine.Offer{Actor: w.actorOf(n), Name: questionName(n, i, a), Value: fmt.Appendf(nil, "webhook%d.%d", w.webhooks, len(offers))})
			}
		}
	}
	if offers == nil {
		return nil
	}
	for i := 0; i < len(offers) && w.p.Replies; i++ {
		offers[i].Key = string(offers[i].Value)
	}
	w.setFull(false)
	w.note("webhook %d makes its offers", w.webhooks)
	at, err := w.life.checker.Send(engine.Attempt{}, &engine.Effects{Offers: offers})
	if err == nil {
		err = w.life.checker.Wait(context.Background(), at)
	}
	w.sent(err, offers...)
	return err
}

// reply has an operator answer the open questions of runs. Unlike an offer, the answer does not wait for the sweep.
func (w *world) reply() error {
	ctx, op := context.Background(), w.life.checker.Operator()
	open, _, err := op.Questions(ctx, engine.AskQuery{Type: workflowType})
	for _, q := range open {
		w.setFull(false)
		w.webhooks++
		w.note("an operator answers %s: %v", q.Name, w.answer(op, &q, fmt.Sprint("reply", w.webhooks))) // it may have expired
	}
	return err
}

// tryNow has an operator end the wait of a run.
func (w *world) tryNow() error {
	open, err := w.open()
	open = slices.DeleteFunc(open, func(in engine.Info) bool {
		return !in.Request.IsRun() || w.p.Calm && in.Status != engine.StatusRetrying // only a suspended run can be woken from a sleep
	})
	if len(open) == 0 || err != nil {
		return err
	}
	id := open[w.choose.IntN(len(open))].Request.ID
	w.setFull(false)
	w.mu.Lock()
	w.invocation(id).hurried++
	w.mu.Unlock()
	err = w.life.checker.Operator().TryNow(context.Background(), id)
	w.note("an operator ends the wait of %v: %v", id, err)  // it is refused if the run waits for no time
	if errors.Is(err, engine.ErrNotFound) && !w.p.Leaders { // another leader may refuse the repetition of an act that has succeeded
		w.mu.Lock()
		defer w.mu.Unlock()
		w.invocation(id).hurried--
	}
	return nil
}

// pauseLimits pauses the limits until longWait has passed, or lets them continue.
func (w *world) pauseLimits(on bool) error {
	w.setFull(false)
	if on {
		w.schedules(Moment{At: time.Since(w.began) + longWait, do: func() error { return w.pauseLimits(false) }})
	}
	w.note("the limits are paused: %v", on)
	for _, l := range []engine.Limit{actionLimit, methodLimit} {
		if err := w.life.checker.Operator().SetLimit(context.Background(), l.Name, engine.Override{Paused: on}); err != nil {
			return fmt.Errorf("pause the limit %s: %w", l.Name, err)
		}
	}
	return nil
}
