package dispatch

import (
	"cmp"
	"encoding/json"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

// The delegates of a run leave when it begins to wait for them, as one join. A note in the same record lists their names,
// so a later attempt finds each delegate by its name, also if a release has changed the wait.

// delegations knows the delegates of a run that have left.
type delegations struct {
	// left has the delegates of earlier attempts, by name. It is nil before the attempt's first delegate.
	left map[string]*departure
	// results has the decoded answers of joins.
	results map[engine.ID]map[string]*engine.Outcome
	// made lists the delegates that the attempt has made.
	made []*Question
}

// departure is the note of a join.
type departure struct {
	note, join engine.ID
	unreached  int // counts the delegates to which the attempt has not come
}

func joinOf(note engine.ID) engine.ID { return engine.Derive("join", note.String()) }

// delegateOnce is the part of Delegate that belongs to a run. It gives the request its id.
func (r *Run) delegateOnce(q *Question, call *Call) (err error) {
	req := q.delegate
	if q.step, _, err = r.begin(replay.Delegate, q.Name(), inputOf(call)); err != nil {
		return err
	}
	if req.Delegation.Name = q.step.Unique; !req.Keyed {
		req.ID = r.idOf("delegate", q.step.Unique)
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.made = append(r.made, q)
	d := r.departures()[q.step.Unique]
	if d == nil {
		return nil
	}
	q.join = d.join
	r.attempt.e.history.reach(d.join)
	if d.unreached--; d.unreached == 0 {
		r.attempt.e.history.reach(d.note)
	}
	return nil
}

// departures returns delegations.left. Component.mu is held.
func (r *Run) departures() map[string]*departure {
	if r.left != nil {
		return r.left
	}
	r.left, r.results = map[string]*departure{}, map[engine.ID]map[string]*engine.Outcome{}
	for _, m := range r.attempt.e.history {
		var names []string
		if m.Note != engine.NoteDelegates || json.Unmarshal(m.Result.Value, &names) != nil {
			continue
		}
		d := &departure{note: m.ID, join: joinOf(m.ID), unreached: len(names)}
		for _, name := range names {
			r.left[name] = d
		}
	}
	return r.left
}

// sendDelegates opens a join for the delegates of a wait that have not left.
func (r *Run) sendDelegates(j *Join) error {
	var parts []*Question
	var names []string
	var effects engine.Effects
	opened, size := &engine.Delegated{Join: engine.Join{All: j.All}}, 0
	r.c.mu.Lock()
	for _, q := range j.Parts {
		if q.delegate != nil && q.join.IsZero() {
			parts, names, effects.Requests = append(parts, q), append(names, q.step.Unique), append(effects.Requests, q.delegate)
			opened.Delegates, size = append(opened.Delegates, q.ID()), size+len(q.delegate.Payload)
		}
	}
	r.c.mu.Unlock()
	if parts == nil {
		return nil
	}
	if len(parts) > engine.DelegateLimit {
		return r.attempt.errorf(engine.ErrTooLarge, "the wait has %d delegates, and the limit is %d: wait for them page by page", len(parts), engine.DelegateLimit)
	}
	if err := cmp.Or(engine.CheckSize("the list of the delegates", size, r.c.cfg.OutcomeLimit), r.attempt.checkRuns(effects.Requests)); err != nil {
		return err
	}
	id := r.idOf("delegates", names[0])
	opened.Question, opened.Total = joinOf(id), len(parts)
	for i, req := range effects.Requests {
		req.Delegation.Join, req.Delegation.Index, req.Delegation.Any = opened.Question, i, !j.All
	}
	list, _ := json.Marshal(names) // they are UTF-8
	err := r.sendNoted(effects, engine.Progress{Join: opened, Results: []engine.Result{
		{ID: id, Name: names[0], Note: engine.NoteDelegates, Outcome: engine.Outcome{Value: list}},
	}})
	if err != nil {
		return err
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	for _, q := range parts {
		q.join = opened.Question
	}
	return nil
}

// checkRuns returns an error if two delegates of one record would start the same run.
func (attempt *Attempt) checkRuns(requests []*engine.Request) error {
	var seen map[engine.ID]bool
	for _, r := range requests {
		if r.Delegation == nil || !r.Keyed {
			continue
		}
		if seen[r.ID] {
			return attempt.errorf(engine.ErrKeyReused, "two delegates would start the workflow %v: give each run its own id", r.Actor)
		}
		if seen == nil {
			seen = map[engine.ID]bool{}
		}
		seen[r.ID] = true
	}
	return nil
}

// lostDelegate is the answer of a delegate that was canceled, since something else was first.
var lostDelegate = &engine.Outcome{Failure: engine.Fail(engine.ErrCanceled, "the delegate has lost a wait for any")}

// resultOfDelegate is Question.outcome for a delegate. Component.mu is held.
func (r *Run) resultOfDelegate(q *Question) (*engine.Outcome, rank) {
	m := r.attempt.e.history.find(q.join)
	switch {
	case q.join.IsZero() || m == nil || m.Result == nil:
		return nil, open
	case m.Result.Failure != nil:
		return m.Result, withdrawn
	}
	if r.results[q.join] == nil {
		all, _ := engine.DecodeAnswers(m.Result.Value) // the engine has encoded them
		r.results[q.join] = make(map[string]*engine.Outcome, len(all))
		for i := range all {
			r.results[q.join][all[i].Name] = &all[i].Outcome
		}
	}
	switch o := r.results[q.join][q.step.Unique]; {
	case o == nil:
		return lostDelegate, withdrawn
	case o.Failure != nil:
		return o, answered
	default:
		return o, succeeded
	}
}

// unusedDelegates returns the delegates of a run that have succeeded, and whose wait has ended with an error such as a cancel.
func (r *Run) unusedDelegates() (ids []engine.ID) {
	if r == nil {
		return nil
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	for _, q := range r.made {
		if _, rank := q.outcome(); rank == succeeded && q.taken == nil {
			ids = append(ids, q.ID())
		}
	}
	return ids
}

// unsentDelegate returns an error if a run that succeeds has made a delegate for which it has never waited.
func (r *Run) unsentDelegate() *engine.Failure {
	if r == nil {
		return nil
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	for _, q := range r.made {
		if q.join.IsZero() && r.attempt.e.canceled() == nil {
			return failureOf(r.attempt.errorf(engine.ErrBadMethod,
				"the workflow has ended without waiting for the delegate %q, which leaves only then: wait for it, or use a tell", q.Name()))
		}
	}
	return nil
}
