package dispatch

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// Doubt is a fact of the record (docs/internals/books.md, rule 3). An action is on record before it begins, as a
// result in doubt that its answer replaces. So after a crash the engine knows which actions may have happened.
//
// That record costs no commit of its own, since an action waits for the commit of the attempt's earlier records anyway.
// Only an attempt that has recorded nothing yet saves the commit, and begins its actions unannounced, unless their effects would stand (hold.go).
// Its first record names these, and says that all further ones are announced (engine.Effects.Announces). A crash before that record
// leaves all actions of the step in doubt (engine.Delivery.Cut). So whatever has to wait makes that record first.

// The stages of Attempt.announcing.
const (
	_          = iota // actions begin unannounced
	announcing        // actions are announced, and the next record has to say so
	announced         // the engine knows
)

// openAction is an action whose attempt has begun, and has no result.
type openAction struct {
	name       string
	recorded   bool
	since      time.Time // see engine.Result, as for the next three
	keyLife    time.Duration
	unreplied  time.Time
	atMostOnce bool
}

// record records effects of the attempt before its outcome. It adds the results that were sent lazily, and the
// announcements that are due.
func (attempt *Attempt) record(e *engine.Effects) (engine.Position, error) {
	if err := attempt.confirm(); err != nil {
		return 0, err
	}
	if err := attempt.refuseInTrial(e); err != nil {
		return 0, err
	}
	if r := attempt.run; r != nil {
		r.recording <- struct{}{}
		defer func() { <-r.recording }()
	}
	attempt.announcing.CompareAndSwap(0, announcing)
	e.Announces = attempt.announcing.Load() == announcing
	if len(e.Writes) > 0 {
		e.Activated = attempt.activatedFields()
	}
	due, lazy := attempt.unrecorded(true)
	if len(due) > 0 {
		if e.Progress == nil {
			e.Progress = &engine.Progress{}
		}
		e.Progress.Results = append(due, e.Progress.Results...)
	}
	if adoptions := attempt.run.takeAdoptions(); adoptions != nil {
		e.Progress = cmp.Or(e.Progress, &engine.Progress{})
		e.Progress.Adoptions = adoptions
	}
	if e.Progress != nil {
		attempt.markLasting(e.Progress.Results)
	}
	if len(e.Writes) > 0 {
		e.Writes = attempt.stored.With(e.Writes)
	}
	at, err := attempt.sendApart(e)
	if err == nil {
		if e.Progress != nil {
			attempt.noteOwned(e.Progress.Results)
		}
		attempt.stored.Recorded(e.Writes)
		attempt.announcing.Store(announced)
	}
	attempt.sent(due[:lazy], due[lazy:], err == nil)
	return at, err
}

// unrecorded returns the results that were sent lazily and may be lost, followed by the announcements of the open actions
// that are not on record. It also returns the number of the former. If sends is true, the caller must call sent.
func (attempt *Attempt) unrecorded(sends bool) (due []engine.Result, lazy int) {
	g := attempt.progress.Load()
	if g == nil {
		return nil, 0
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	attempt.run.cutPage()
	if lazy = len(g.unsure); lazy > 0 {
		due = append(make([]engine.Result, 0, lazy+1), g.unsure...) // mostly one announcement follows
	}
	for id, a := range g.open {
		if !a.recorded {
			due = append(due, engine.Result{ID: id, Name: a.name, Next: time.Now(), Doubt: true, Since: a.since, KeyLife: a.keyLife, Unreplied: a.unreplied, AtMostOnce: a.atMostOnce})
		}
	}
	if sends && len(due) > lazy {
		g.announcements++
	}
	slices.SortFunc(due[lazy:], func(x, y engine.Result) int { return x.ID.Compare(y.ID) })
	return due, lazy
}

// lastResult returns the lazy result that the outcome of a run takes along, or nil. That result then needs no message and no record of its own.
func (attempt *Attempt) lastResult(o *engine.Outcome) *engine.Progress {
	g := attempt.progress.Load()
	if attempt.run == nil || g == nil || o.Failure != nil || o.Tail != nil {
		return nil
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	if len(g.unsure) != 1 || len(g.unsure[0].Outcome.Value) > mostTakenAlong {
		return nil
	}
	return &engine.Progress{Results: g.unsure, Lazy: true}
}

// mostTakenAlong bounds that result in bytes, so that it cannot make the outcome too large.
const mostTakenAlong = 4 << 10

// hasLazyResults reports whether results were sent lazily, and may be lost.
func (attempt *Attempt) hasLazyResults() bool {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	g := attempt.progress.Load()
	return g != nil && len(g.unsure) > 0 || attempt.run != nil && attempt.run.replay.Unsaved()
}

// hasLazyActions is hasLazyResults for the results of actions alone, without the notes of a run.
func (attempt *Attempt) hasLazyActions() bool {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	g := attempt.progress.Load()
	return g != nil && slices.ContainsFunc(g.unsure, func(r engine.Result) bool { return r.Note == 0 })
}

// RecordResults returns when the engine has the results of the attempt's actions so far, or has refused them. A host whose
// code has died calls it before Worker.Fail, which would lose the results that were sent lazily.
func (attempt *Attempt) RecordResults() {
	if attempt.hasLazyResults() {
		_ = attempt.note(engine.Progress{}) // without the record the actions run again, with the same keys
	}
}

// sent notes that the engine has recorded or refused the results that unrecorded has returned.
func (attempt *Attempt) sent(unsure, open []engine.Result, recorded bool) {
	if len(unsure)+len(open) == 0 {
		return
	}
	g := attempt.progress.Load()
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	if len(open) > 0 {
		if g.announcements--; g.announcements == 0 && g.allAnnounced != nil {
			close(g.allAnnounced)
			g.allAnnounced = nil
		}
	}
	if !recorded {
		return
	}
	if len(unsure) > 0 {
		last := &unsure[len(unsure)-1]
		g.unsure = slices.Delete(g.unsure, 0, 1+slices.IndexFunc(g.unsure, func(r engine.Result) bool { return r.ID == last.ID && r.Next.Equal(last.Next) }))
	}
	for _, r := range open {
		if a, still := g.open[r.ID]; still {
			a.recorded = true
			g.open[r.ID] = a
		}
	}
}

// forgetOpen removes an open action, and returns when no record that announces the action is under way.
func (attempt *Attempt) forgetOpen(id engine.ID) {
	g := attempt.progress.Load()
	attempt.c.mu.Lock()
	if delete(g.open, id); g.announcements > 0 && g.allAnnounced == nil {
		g.allAnnounced = make(chan struct{})
	}
	underWay := g.allAnnounced
	attempt.c.mu.Unlock()
	if underWay != nil {
		<-underWay
	}
}

// announcesActions reports whether an action is recorded before it begins. A repetition of a call records each action, since the
// engine reports the effects of earlier repetitions only if it knows of a new one, however the repetition ends.
func (attempt *Attempt) announcesActions() bool {
	return attempt.announcing.Load() != 0 || attempt.hasLazyResults() || attempt.req.KeyScope != 0 || attempt.e.d.Crowded
}

// announce makes the attempt's first record, if it has made none. It is called before a wait.
func (attempt *Attempt) announce() error {
	if attempt.announcing.Load() == announced || mutant.Is(mutant.WaitersUnannounced) {
		return nil
	}
	return attempt.note(engine.Progress{})
}

// noteProgress records what a later attempt of the step must find, when the code has returned.
func (attempt *Attempt) noteProgress() {
	g := attempt.progress.Load()
	if g == nil {
		return
	}
	if due, _ := attempt.unrecorded(false); len(due) > 0 {
		_ = attempt.note(engine.Progress{}) // if it is refused, so is the attempt's next record
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	for id, a := range g.open {
		attempt.e.history.note(engine.Made{ID: id, Doubt: true, KeyLife: a.keyLife, AtMostOnce: a.atMostOnce, Unreplied: a.unreplied})
	}
	clear(g.open)
	attempt.learnFacts()
}

// promiseBegin reports whether the engine has to be told that an entry has not begun. The entry's first attempt
// is then recorded, like the later ones. Worker.mu is held.
func (e *entry) promiseBegin() bool {
	if e.d.Attempts > 0 || e.recordsBegin || mutant.Is(mutant.WaitersUnannounced) {
		return false
	}
	e.recordsBegin = true
	return true
}

// announceWaiting tells the engine that a request has not begun. If the message is lost, a crash counts an attempt.
func (c *Worker) announceWaiting(r *engine.Request) {
	_, _ = c.sessionOf(r.Actor).Send(engine.Attempt{ID: r.ID, Step: r.Step}, &engine.Effects{Announces: true, Progress: &engine.Progress{Lazy: true}})
}

// announceClaimed calls announceWaiting for a claimed entry that is about to wait. mu is held, and is released
// during the call.
func (c *Worker) announceClaimed(e *entry) {
	sent := make(chan struct{})
	c.mu.announcements[e] = sent
	c.mu.Unlock()
	c.announceWaiting(e.d.Request)
	c.mu.Lock()
	delete(c.mu.announcements, e)
	close(sent)
}

// awaitAnnouncements waits, after a drain, for the calls of announceClaimed that are under way. The engine would
// refuse their announcements once the worker has left, and count an attempt for each request. It does not wait for
// later calls, since requests may keep arriving.
func (c *Worker) awaitAnnouncements(ctx context.Context) {
	var underWay []chan struct{}
	c.mu.Lock()
	if c.mu.draining {
		underWay = slices.Collect(maps.Values(c.mu.announcements))
	}
	c.mu.Unlock()
	for _, sent := range underWay {
		select {
		case <-sent:
		case <-c.ended:
		case <-ctx.Done():
		}
	}
}

// announceUnbegun calls announceWaiting for the requests that are next on their actors after a drain. It also records
// the ends that halted runs have seen, so that their replays see the same, and announces the attempts that have begun since the drain.
func (c *Worker) announceUnbegun(ctx context.Context) {
	var attempts []*Attempt
	var waiting []*engine.Request
	c.mu.Lock()
	for a := range c.mu.actors.All {
		if !c.mu.draining || c.mu.stopped {
			break
		}
		if a.box == nil {
			continue
		}
		for e := range a.box.line.Held {
			if (!e.claimed() || e.phase == refusing) && e.promiseBegin() {
				waiting = append(waiting, e.d.Request)
			}
			if attempt := e.inv.Load(); attempt != nil && attempt.progress.Load() != nil {
				attempts = append(attempts, attempt)
			}
		}
	}
	c.mu.Unlock()
	slices.SortFunc(waiting, func(x, y *engine.Request) int { return x.ID.Compare(y.ID) })
	for i := 0; i < len(waiting) && ctx.Err() == nil; i++ {
		c.announceWaiting(waiting[i])
	}
	slices.SortFunc(attempts, func(x, y *Attempt) int { return x.req.ID.Compare(y.req.ID) })
	for i := 0; i < len(attempts) && ctx.Err() == nil; i++ {
		attempts[i].RecordResults()
		_ = attempts[i].announce() // without the record the actions of the step are in doubt
	}
}
