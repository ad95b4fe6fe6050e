package dispatch

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// The delegates of a run leave in joins (workflow_departures.go). A note in the same record lists their names, so a later attempt finds
// each delegate by its name, also if a release has changed the wait. A renewed delegate leaves again, in a new join.

// delegations knows the delegates of a run.
type delegations struct {
	// left has the departures of earlier attempts by the names of their delegates, the oldest first. It is filled on demand.
	left map[string][]*departure
	// results has the decoded answers of joins.
	results map[engine.ID]map[string]*engine.Outcome
	// made lists the delegates that the attempt has made.
	made []*Question
	// grouped counts those that a wait has followed, and handled those of them that have had their chance to leave.
	grouped, handled int
	sending          chan struct{} // has an element while delegates leave; nil before the first delegate
}

// departure is the note of a join.
type departure struct {
	note, join engine.ID
	unreached  int // counts the delegates to which the attempt has not come
}

func joinOf(note engine.ID) engine.ID { return replay.JoinID(note) }

// delegateOnce begins the step of a delegate, and gives the request its id.
func (r *Run) delegateOnce(q *Question, call *Call) (err error) {
	req := q.delegate
	q.quiet = (call.Declared == ReadStep || call.Declared == RepeatStep) && call.Undo == nil
	if q.step, _, err = r.begin(replay.Delegate, q.Name(), inputOf(call)); err != nil {
		return err
	}
	if req.Delegation.Name = q.step.Unique; !req.Keyed {
		req.ID = r.idOf("delegate", q.step.Unique)
	}
	return nil
}

// addDelegate takes a delegate whose request is complete, and finds its join.
func (r *Run) addDelegate(q *Question) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if r.sending == nil {
		r.sending = make(chan struct{}, 1)
	}
	if q.delegate.Keyed {
		r.replay.StartsRun(q.step, q.delegate.ID)
	}
	q.placeholder = r.c.rehearsal.PlaceholderOfDelegate(q.step)
	q.number, r.made = len(r.made), append(r.made, q)
	for _, d := range r.departures()[q.step.Unique] {
		q.join = d.join
		r.attempt.e.history.reach(d.join)
		if d.unreached--; d.unreached == 0 {
			r.attempt.e.history.reach(d.note)
		}
	}
	if q.renewal = r.renewalOf(q.step.Unique); q.renewal != nil {
		q.join = engine.ID{}
	}
}

// departures returns delegations.left. Worker.mu is held, as for renewalOf.
func (r *Run) departures() map[string][]*departure {
	if r.left != nil {
		return r.left
	}
	r.left, r.results = map[string][]*departure{}, map[engine.ID]map[string]*engine.Outcome{}
	var notes []*made
	for _, m := range r.attempt.e.history {
		if m.Note == engine.NoteDelegates {
			notes = append(notes, m)
		}
	}
	slices.SortFunc(notes, func(x, y *made) int { return cmp.Compare(x.order, y.order) })
	for _, m := range notes {
		var names []string
		_ = json.Unmarshal(m.Result.Value, &names) // openJoin has encoded them
		d := &departure{note: m.ID, join: joinOf(m.ID), unreached: len(names)}
		for _, name := range names {
			r.left[name] = append(r.left[name], d)
		}
	}
	return r.left
}

// renewalOf returns nil unless a delegate has failed, and a retry or a resume has renewed its last join.
func (r *Run) renewalOf(name string) *engine.Renewal {
	all := r.departures()[name]
	if len(all) == 0 {
		return nil
	}
	last := all[len(all)-1].join
	if m := r.attempt.e.history.find(last); m == nil || !m.Renewed {
		return nil
	}
	o, _ := r.resultIn(last, name)
	if o.Failure == nil {
		return nil
	}
	renewal := &engine.Renewal{Failure: o.Failure}
	for _, d := range all {
		renewal.Joins = append(renewal.Joins, d.join)
	}
	return renewal
}

// noteFailedDelegates makes the end of a wait a refusal if the code gets the error of a delegate.
func (w *Awaiting) noteFailedDelegates() {
	var joins []engine.ID
	w.run.c.mu.Lock()
	defer w.run.c.mu.Unlock()
	for i, q := range w.join.Parts {
		if o, _ := q.outcome(); q.IsDelegate() && (w.join.All || i == w.first) && o.Failure != nil {
			joins = append(joins, q.join)
			w.run.parkForChoices(q.join)
		}
	}
	if joins = slices.Compact(joins); joins != nil && w.end.How == replay.Refused { // a question has expired too
		w.end.Also = append(w.end.Also, joins...)
	} else if joins != nil {
		w.end.How, w.end.Refusal, w.end.Also = replay.Refused, joins[0], joins[1:]
	}
}

// asksOperator reports whether the engine has not renewed a child, since an operator must first decide on some of its steps.
func asksOperator(f *engine.Failure) bool {
	return f != nil && f.Is(engine.CodeUndeclared) && len(f.Causes) > 0
}

// parkForChoices ends the attempt if that is the answer to a join. A canceled run gets the error of its child. Worker.mu is held.
func (r *Run) parkForChoices(join engine.ID) {
	m := r.attempt.e.history.find(join)
	if m == nil || m.Result == nil || !asksOperator(m.Result.Failure) || r.attempt.e.canceled() != nil {
		return
	}
	r.asksOperator = true
	r.attempt.stopToPark(engine.Fail(engine.ErrBadState, m.Result.Failure.Message).From(join).Asking(m.Result.Failure.Undeclared()))
}

// unheardJoins returns the joins whose answers the attempt does not have. The engine may have them.
func (r *Run) unheardJoins() (joins []engine.ID) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	h := r.attempt.e.history
	for _, m := range h {
		if m.Note == engine.NoteDelegates && h.find(joinOf(m.ID)) == nil {
			joins = append(joins, joinOf(m.ID))
		}
	}
	slices.SortFunc(joins, engine.ID.Compare)
	return joins
}

// withdrawJoins gets the answers to all joins of a run, which may be nil, before its step succeeds. Otherwise unusedDelegates
// would miss a success for which no wait has listened.
func (r *Run) withdrawJoins() {
	if r == nil {
		return
	}
	for _, join := range r.unheardJoins() {
		p := &Wait{c: r.c, id: join, ready: make(chan struct{})}
		r.c.mu.Lock()
		r.c.addWait(join, p)
		r.c.mu.Unlock()
		if r.attempt.note(engine.Progress{Withdraw: join, Awaits: []engine.ID{join}}) == nil { // if it is refused, so is the outcome
			select {
			case <-p.ready:
			case <-r.attempt.Done():
			}
		}
		if r.c.dropWait(p); !p.settled.Load() {
			return
		}
		r.c.mu.Lock()
		r.attempt.noteAnswer(p.resp, true)
		r.c.mu.Unlock()
	}
}

// lostDelegate is the answer of a delegate that was canceled, since something else was first.
var lostDelegate = &engine.Outcome{Failure: engine.Fail(engine.ErrCanceled, wording.ChildLost)}

// resultIn is Question.outcome for a delegate in a join, which is zero until the delegate has left. Worker.mu is held.
func (r *Run) resultIn(join engine.ID, name string) (*engine.Outcome, rank) {
	m := r.attempt.e.history.find(join)
	switch {
	case join.IsZero() || m == nil || m.Result == nil:
		return nil, open
	case asksOperator(m.Result.Failure):
		return &engine.Outcome{Failure: m.Result.Failure.Causes[0]}, withdrawn
	case m.Result.Failure != nil:
		return m.Result, withdrawn
	}
	if r.results[join] == nil {
		all, _ := engine.DecodeAnswers(m.Result.Value) // the engine has encoded them
		r.results[join] = make(map[string]*engine.Outcome, len(all))
		for i := range all {
			r.results[join][all[i].Name] = &all[i].Outcome
		}
	}
	switch o := r.results[join][name]; {
	case o == nil:
		return lostDelegate, withdrawn
	case o.Failure != nil:
		return o, answered
	default:
		return o, succeeded
	}
}

// unusedDelegates returns the delegates of a run that have succeeded, and whose results the code has not got.
func (r *Run) unusedDelegates() (ids []engine.ID) {
	if r == nil {
		return nil
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	for _, q := range r.made {
		if _, rank := q.outcome(); rank == succeeded && q.taken == nil && !q.quiet {
			ids = append(ids, q.ID())
		}
	}
	return ids
}

// unawaitedDelegate returns an error if a run that succeeds has made a delegate for which it has never waited.
func (r *Run) unawaitedDelegate() *engine.Failure {
	if r == nil {
		return nil
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	for _, q := range r.made {
		if !q.awaited && r.attempt.e.canceled() == nil {
			return failureOf(r.attempt.errorf(engine.ErrBadMethod,
				"the workflow ended without waiting for the child workflow %q, which cannot outlive it: wait for it, or use a tell (a one-way message) to start an independent run", q.Name()))
		}
	}
	return nil
}
