package dispatch

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A run waits in its code for questions, sleeps and delegates, which are all a Question here. Every attempt has to take
// the same way, so the end of a sleep is recorded, and so is the end of a wait for several: which part was first, and
// that it came before a cancel.

// inRun has the fields of a Question that only runs use. Worker.mu guards them.
type inRun struct {
	step    *replay.Step
	sleep   bool
	closed  bool            // see Question.Close
	replied bool            // see Question.Reply
	taken   *engine.Outcome // the answer, once a wait has returned it

	earliestEnd time.Time // of a sleep that was not over when the code came to it: see losttime.go

	rejection string // see Question.Reject
	departing
}

// Sleep begins a sleep, unless an earlier attempt has. The run waits for its end with Await.
func (r *Run) Sleep(ctx context.Context, name string, until time.Time) (*Question, error) {
	if name == "" {
		return nil, r.attempt.errorf(engine.ErrBadMethod, "the sleep has no name")
	}
	if err := cmp.Or(engine.CheckName("name of the sleep", name, engine.KeyLimit), r.beforeWait(shielded(ctx))); err != nil {
		return nil, err
	}
	n, err := r.beginNote(replay.Sleep, name, nil)
	if err == nil && n.Note == 0 {
		now := time.Now()
		d := min(max(until.Sub(now), 0), longestWait)
		n.Next, n.When = now.Add(d).Round(0), r.attempt.endOfSleepInLostTime(d)
		err = r.keep(engine.Result{ID: n.ID, Name: n.step.Unique, Note: engine.NoteSleep, Next: n.Next, Ended: n.When})
	}
	if err != nil {
		return nil, err
	}
	r.declare(ctx, n.step, Undeclared)
	r.sleeps.Store(true)
	q := &Question{attempt: r.attempt, ask: engine.Ask{ID: n.ID, Name: name, Shielded: shielded(ctx)}, inRun: inRun{step: n.step, sleep: true}}
	q.earliestEnd = cmp.Or(n.When, n.Next)
	r.passOverPart(ctx, q)
	return q, nil
}

// longestWait bounds a sleep, a delay and a deadline, so that their times can be recorded.
const longestWait = 100 * 365 * 24 * time.Hour

// Awaiting is a wait for all of some questions, sleeps and delegates, or for the first.
type Awaiting struct {
	*Handover
	join     *Join
	number   int   // orders the waits of an attempt
	decision *note // nil for one question or sleep, whose own record says how it has ended
	shielded bool  // no cancel ends the wait
	due      int   // counts the delegates that the code has made before the wait
	known    bool  // the code has had the answers before

	// The goroutine that calls Answers sets these before it takes its turn.
	first  int
	end    replay.End
	isOver bool

	answers []engine.Answered // set in that turn
}

// Await is BeginAwait and Awaiting.Answers.
func (r *Run) Await(ctx context.Context, j *Join) (answers []engine.Answered, first int, err error) {
	w, err := r.BeginAwait(j)
	if err != nil {
		return nil, 0, err
	}
	return w.Answers(ctx)
}

// BeginAwait gives a wait its place among those of the run. Answers must be called once.
func (r *Run) BeginAwait(j *Join) (*Awaiting, error) {
	if err := r.checkAwait(j); err != nil {
		return nil, err
	}
	r.c.mu.Lock()
	for _, q := range j.Parts {
		r.replay.Await(q.step)
	}
	r.awaits++
	w := &Awaiting{join: j, number: r.awaits, shielded: j.shielded(), known: len(j.Parts) == 0 || len(j.Parts) == 1 && j.Parts[0].taken != nil}
	r.c.mu.Unlock()
	var step *replay.Step
	switch {
	case w.known:
		w.isOver = true
	case len(j.Parts) == 1 && !j.Parts[0].IsDelegate():
		step = j.Parts[0].step
	default:
		n, err := r.beginDecision(j)
		if err != nil {
			return nil, err
		}
		w.decision, step = &n, n.step
		if former, renewed := r.firstNameOfWait(j); renewed {
			r.c.mu.Lock()
			r.replay.Continue(step, former)
			r.c.mu.Unlock()
		}
	}
	r.groupDelegates(w)
	w.Handover = r.open(step, w.leave)
	return w, nil
}

// nameOfWait derives the name of a wait for several from the ids of its parts. A wait for any keeps its name, and so its winner and its
// place in the trail, if a resume has given a loser a new id, and if a release has added or removed a loser.
func (r *Run) nameOfWait(j *Join) string {
	kind, ids := j.kind().String(), j.ids()
	name := engine.Derive(kind, slices.Sorted(slices.Values(ids))...).String()
	if j.All {
		return name
	}
	former, renewed := r.firstNameOfWait(j)
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	h := r.attempt.e.history
	winnerIsPart := func(unique string) bool {
		m := h.find(r.idOf(kind, unique))
		return m != nil && m.Result != nil && slices.Contains(ids, string(m.Result.Value))
	}
	if h.find(r.idOf(kind, name)) != nil {
		return name
	}
	if renewed && winnerIsPart(former) {
		return former
	}
	if s := r.replay.NextDecision(); s != nil && winnerIsPart(s.Unique) {
		return s.Name
	}
	return name
}

// firstNameOfWait returns the name that a wait for several has had before a retry or a resume gave one of its questions a new id, if that has happened.
func (r *Run) firstNameOfWait(j *Join) (name string, renewed bool) {
	var ids []string
	for i, q := range j.Parts {
		if q.step.Kind != replay.Question {
			continue
		}
		if first := q.step.FirstID(r.c.session.Origin(), r.attempt.req); first != q.ID() {
			if ids == nil {
				ids = j.ids()
			}
			ids[i] = first.String()
		}
	}
	if ids == nil {
		return "", false
	}
	slices.Sort(ids)
	return engine.Derive(j.kind().String(), ids...).String(), true
}

func (j *Join) kind() replay.Kind {
	switch {
	case !j.All:
		return replay.Any
	case slices.ContainsFunc(j.Parts, func(q *Question) bool { return !q.IsDelegate() }):
		return replay.All
	}
	return replay.AllDelegates
}

func (j *Join) ids() []string {
	ids := make([]string, len(j.Parts))
	for i, q := range j.Parts {
		ids[i] = q.ID().String()
	}
	return ids
}

func (r *Run) checkAwait(j *Join) error {
	attempt := r.attempt
	if len(j.Parts) == 0 && !j.All {
		return attempt.errorf(engine.ErrBadMethod, "the workflow waits for the first of an empty list, which would never end")
	}
	seen := make(map[*Question]bool, len(j.Parts))
	for _, q := range j.Parts {
		if q.attempt != attempt || seen[q] {
			return attempt.errorf(engine.ErrBadMethod, "%q is listed twice in this wait, or belongs to another run: list each event, sleep and child of this run once", q.Name())
		}
		if seen[q] = true; len(j.Parts) > 1 && q.unsent.Load() {
			return attempt.errorf(engine.ErrBadMethod, "the event %q already has a wait of its own", q.Name())
		}
	}
	return attempt.Check()
}

// Answers returns the answers in the order of the parts, or the first answer and its position. The delegates of the run leave now.
// A wait for the first cancels the other delegates, and leaves the other questions and sleeps open. After a cancel, Answers
// returns ErrCanceled when the delegates have ended.
func (w *Awaiting) Answers(ctx context.Context) (answers []engine.Answered, first int, err error) {
	if w.known {
		err = w.Take()
	} else {
		err = w.do(ctx, true, w.work)
	}
	if err != nil {
		return nil, 0, err
	}
	if parts := w.join.Parts; len(parts) == 1 && !parts[0].IsDelegate() {
		if f := w.answers[0].Failure; f != nil && f.Is(engine.ErrCanceled) {
			return nil, 0, w.run.attempt.errorf(engine.ErrCanceled, "%s", f.Message) // an error of the wait, as for several
		}
	}
	parts := w.join.Parts
	if !w.join.All {
		parts = parts[w.first:]
	}
	if answers, err = w.run.attempt.fetchAnswers(w.answers, parts); err != nil {
		return nil, 0, err
	}
	return answers, w.first, nil
}

func (w *Awaiting) work(ctx context.Context) (_ replay.End, err error) {
	switch err = w.sendDelegates(); {
	case err != nil:
	case w.decision == nil:
		err = w.endOf(ctx, w.join.Parts)
	default:
		err = w.decide(ctx)
	}
	if w.isOver = err == nil; engine.CodeOf(err) == engine.ErrCanceled {
		return replay.End{How: replay.Canceled, Happened: time.Now()}, err
	} else if err != nil {
		return replay.End{Happened: time.Now()}, err
	}
	w.noteFailedDelegates()
	return w.end, nil
}

// leave is Handover.ended. A question whose answer the code does not get stays open for the next Ask with its name.
func (w *Awaiting) leave(got bool) {
	if got && w.isOver && !w.known && w.run.attempt.e.d.LostTimes != nil { // a known wait has been passed, and ends before it has a Handover
		w.run.passWait(w.earliestEnd())
	}
	for i, q := range w.join.Parts {
		won := got && w.isOver && (w.join.All || i == w.first)
		switch q.step.Close(); {
		case won:
			q.taken, _ = q.outcome()
			q.step.SetResult(q.taken)
			q.noteReceipt(true)
			o := q.forCode(q.taken)
			q.watchDoubt(o)
			w.answers = append(w.answers, engine.Answered{Name: q.Name(), Outcome: *o})
		case !got && !w.known && w.answers != nil: // the end has crossed the abandonment
			q.noteReceipt(false)
			q.taken = nil
			q.step.SetResult(nil)
		}
		if !q.sleep && !q.IsDelegate() {
			q.attempt.run.setLost(q, q.taken == nil && !q.closed)
		}
	}
}

// decide ends a wait for several, or for a delegate, as an earlier attempt has, if one has.
func (w *Awaiting) decide(ctx context.Context) (err error) {
	r, j, n := w.run, w.join, w.decision
	if n.Result != nil && !mutant.Is(mutant.WinnerForgotten) {
		w.first, w.end = w.recordedWinner(), r.endOf(n.ID, nil, true)
		if !j.All { // a resume may have renewed a question that had expired, or a delegate
			return w.endOf(ctx, j.Parts[w.first:w.first+1])
		}
		return w.all(ctx)
	}
	if j.All {
		err = w.all(ctx)
	} else {
		w.first, err = w.any(ctx)
	}
	if !w.shielded && !w.isPassedOver() {
		err = cmp.Or(err, r.attempt.Canceled())
	}
	if err != nil {
		return err
	}
	return r.keep(engine.Result{ID: n.ID, Name: n.step.Kind.String(), Note: engine.NoteRead, Outcome: engine.Outcome{Value: []byte(j.Parts[w.first].ID().String())}})
}

// recordedWinner returns the position of the part that the recorded decision names.
func (w *Awaiting) recordedWinner() int {
	return max(0, slices.Index(w.join.ids(), string(w.decision.Result.Value)))
}

// all waits for each part. The delegates go first, so that they have ended when a cancel ends a sleep.
func (w *Awaiting) all(ctx context.Context) error {
	parts := w.join.Parts
	for _, delegates := range []bool{true, false} {
		for i, q := range parts {
			if q.IsDelegate() != delegates {
				continue
			}
			if err := w.endOf(ctx, parts[i:i+1]); err != nil {
				return err
			}
		}
	}
	return nil
}

// setLost is called with Worker.mu held.
func (r *Run) setLost(q *Question, lost bool) {
	list := slices.DeleteFunc(r.lost[q.Name()], func(x *Question) bool { return x == q })
	if lost {
		list = append(list, q)
	}
	if r.lost == nil {
		r.lost = map[string][]*Question{}
	}
	r.lost[q.Name()] = list
}

// takeLost returns the oldest open question with a name for which the code has stopped waiting, or nil. The run may be nil.
func (r *Run) takeLost(name string, shielded bool, batch engine.Batch) *Question {
	if r == nil {
		return nil
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	i := slices.IndexFunc(r.lost[name], func(q *Question) bool { return q.ask.Shielded == shielded && q.ask.Batch == batch })
	if i < 0 {
		return nil
	}
	q := r.lost[name][i]
	r.setLost(q, false)
	return q
}
