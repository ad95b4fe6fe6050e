package journal

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/spec"
)

// Refuted is the error of a crash after which the path is not a path of the first
// machine.
type Refuted struct {
	Event spec.Event // an event that was observed, but is impossible without the lost records
	Cause error      // not unwrapped: a refusal here does not belong to the event being applied
}

// Error describes the impossible event.
func (r *Refuted) Error() string {
	return fmt.Sprintf("without the lost records, %s of %s is impossible: %v", r.Event.Rule, r.Event.Of(), r.Cause)
}

// Crash ends the engine's process and cuts the log: only keep records after the commit
// index are left. Then it opens the engine again, which records and commits the end of
// the lost attempts. It returns a *Refuted, or a *spec.Violation.
func (m *Machine) Crash(keep int) error {
	last := m.committed + keep
	w, begins, err := m.without(last)
	if err != nil {
		return err
	}
	if err := m.lose(w, last, begins); err != nil {
		return err
	}
	for _, s := range begins {
		if err := explained(w.State, s); err != nil {
			return &Refuted{s.event, err}
		}
	}
	if err := m.agrees(w.State, last); err != nil {
		return err
	}
	if err := m.uncounted(begins, last); err != nil {
		return err
	}
	m.World, m.base, m.path = w, w.Clone(), nil
	m.records, m.committed = last+1, last+1
	for i, on := range m.rests {
		on.request, on.response = min(on.request, last), min(on.response, last)
		on.floor, on.fresh = min(on.floor, last), false
		m.rests[i] = on
	}
	for a, at := range m.newest {
		m.newest[a] = min(at, last)
	}
	return nil
}

// without applies the path again, by the first machine, without the records after last.
// It returns the begins that it had to omit too.
func (m *Machine) without(last int) (w *spec.World, begins []*step, err error) {
	w = m.base.Clone()
	for at := range m.path {
		s := &m.path[at]
		begin := s.event.Rule == spec.RuleBegin
		if s.record > last {
			if begin {
				begins = append(begins, s)
			}
			continue
		}
		err := w.Do(&s.event)
		if err == nil {
			continue
		}
		refusal, refused := errors.AsType[*spec.Refusal](err)
		switch {
		case !refused:
			return nil, nil, err
		case begin && (!s.outside || s.early && m.Mutants&EarlySessionResumes == 0):
			begins = append(begins, s)
		case begin || s.record > 0 || s.event.Rule == spec.RuleRelease || s.event.Rule == spec.RuleAct:
			return nil, nil, &Refuted{s.event, refusal}
		}
	}
	return w, begins, nil
}

// explained returns nil if a begin may be omitted: because the crash has lost the
// attempt, and its request is there for the next one; or because the call that made the
// request is lost with its caller (the rule preempt); or because nothing outside has observed it.
func explained(s *spec.State, x *step) error {
	a := x.event.By
	q, live := s.Request(a.ID), s.Live(a.ID)
	switch {
	case live != nil && live.N < a.N:
		return fmt.Errorf("attempt %d of the invocation is running", live.N)
	case !x.atOnce && !x.early && (q == nil || q.Step != a.Step):
		return errors.New("its request was never sent")
	}
	if r := s.Request(x.root.ID); x.root.ID != "" && (r == nil || r.Step != x.root.Step) {
		return errors.New("the request of its caller was never sent")
	}
	return nil
}

// lose removes from a world the attempts that a crash ends: all in the engine's
// process, and those outside that have lost a record. A session that has heard of a lost
// request does not resume, so all its attempts end.
func (m *Machine) lose(w *spec.World, last int, begins []*step) error {
	refused := slices.ContainsFunc(begins, func(s *step) bool { return s.outside && s.early })
	fenced := map[spec.Attempt]bool{}
	for at := range m.path {
		if s := &m.path[at]; s.record > last {
			fenced[s.event.By] = true
		}
	}
	var actors []spec.Actor
	var dead []spec.Attempt
	for _, p := range w.State.E {
		switch inside := !m.outside(p.Actor); {
		case inside:
			dead = append(dead, p.Attempt)
			actors = append(actors, p.Actor)
		case fenced[p.Attempt] || refused:
			actors = append(actors, p.Actor)
		}
	}
	if err := w.Do(&spec.Event{Rule: spec.RuleFailure, Actors: actors}); err != nil {
		return err
	}
	for _, a := range dead {
		if err := w.Do(&spec.Event{Rule: spec.RuleGone, By: a}); err != nil {
			return err
		}
	}
	return nil
}

// agrees compares F and S with the log up to last.
func (m *Machine) agrees(s *spec.State, last int) error {
	flow, state := replay(m.base.State, m.path, last)
	got := requests(s.F)
	if !slices.Equal(got, flow) {
		return &Refuted{spec.Event{Rule: RuleCrash}, fmt.Errorf("the flow is %v, but that of the log is %v", got, flow)}
	}
	if !maps.Equal(s.S, state) {
		return &Refuted{spec.Event{Rule: RuleCrash}, fmt.Errorf("the state is %v, but that of the log is %v", s.S, state)}
	}
	return nil
}

// replay applies the records up to last to the requests and the state of a base.
func replay(base *spec.State, path []step, last int) ([]string, map[spec.Field]spec.Value) {
	flow := slices.Clone(base.F)
	state := maps.Clone(base.S)
	if state == nil {
		state = map[spec.Field]spec.Value{}
	}
	for at := range path {
		s := &path[at]
		if s.record == 0 || s.record > last {
			continue
		}
		for _, wr := range s.delta.Writes {
			if wr.Value == "" {
				delete(state, wr.Field)
			} else {
				state[wr.Field] = wr.Value
			}
		}
		flow = moved(flow, &s.delta)
	}
	return requests(flow), state
}

// moved applies the changes of a record to the flow. A request that is replaced by a
// step in place keeps its position.
func moved(flow []spec.Message, r *spec.Record) []spec.Message {
	for _, q := range r.Sent {
		at := slices.IndexFunc(flow, func(x spec.Message) bool { return x.ID == q.ID && !x.Response })
		if at >= 0 && q.InPlace && !q.Response {
			flow[at] = q
			continue
		}
		flow = append(flow, q)
	}
	for _, q := range r.Removed {
		// Remove the oldest, not one that the same record has added after it.
		at := slices.IndexFunc(flow, func(x spec.Message) bool {
			return x.ID == q.ID && x.Response == q.Response && x.Step == q.Step
		})
		if at >= 0 {
			flow = slices.Delete(flow, at, at+1)
		}
	}
	return flow
}

// requests returns the requests of a flow as text, oldest first.
func requests(f []spec.Message) []string {
	list := []string{}
	for _, q := range f {
		if !q.Response {
			list = append(list, fmt.Sprintf("%s.%d %s.%s(%s) for %q", q.ID, q.Step, q.Actor, q.Method, q.Arg, q.Return))
		}
	}
	return list
}
