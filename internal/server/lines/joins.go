package lines

import (
	"encoding/json"
	"strconv"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Answered is one of the answers with which a run begins after a wait for all.
type Answered struct {
	Name  string            `json:"name"`
	Value json.RawMessage   `json:"value,omitempty"`
	Error *Problem          `json:"error,omitempty"`
	Marks map[string]string `json:"marks,omitempty"` // as in a Message, like the remaining fields
	Guess bool              `json:"guess,omitempty"`
	Other bool              `json:"other,omitempty"`

	Answers []Answered `json:"answers,omitempty"` // the events of a batch, in place of its value
}

// delegate takes a delegate of the run. A wait names it by its number, from 0.
func (r *run) delegate(m *Message) error {
	call, err := m.request()
	if err == nil {
		call.Undo, err = m.undo()
	}
	if err != nil {
		return err
	}
	q, err := r.attempt.Delegate(m.labelled(r.attempt), m.Name, call)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.mu.delegates = append(r.mu.delegates, q)
	return err
}

// join returns the parts of a wait, or nil. The ids of questions are strings, the numbers of delegates are not.
func (r *run) join(m *Message) (*dispatch.Join, error) {
	if m.All == nil && m.Any == nil {
		return nil, nil
	}
	if m.All != nil && m.Any != nil {
		return nil, errorf(engine.ErrTailMisuse, "a wait has either all or any")
	}
	j := &dispatch.Join{All: m.All != nil}
	for _, part := range append(m.All, m.Any...) {
		var q *dispatch.Question
		var id string
		if n, err := strconv.Atoi(string(part)); err == nil && n >= 0 && n < len(r.mu.delegates) {
			q = r.mu.delegates[n]
		} else if json.Unmarshal(part, &id) == nil {
			q = r.mu.questions[id]
		}
		if q == nil {
			return nil, errorf(engine.ErrTailMisuse, "a wait can only have the events, sleeps and children of this attempt, and %.80s is none of them", part)
		}
		j.Parts = append(j.Parts, q)
	}
	return j, nil
}

// describeJoin adds the answers of a wait for many to the run of a stored continuation, or the name of the first answer. It
// reports whether the answers take the place of the input.
func describeJoin(m *Message, r *engine.Request) (bool, error) {
	switch {
	case r.After == nil || r.After.Join == nil:
		return false, nil
	case !r.After.Join.All:
		m.Name = r.After.Name
		return false, nil
	case r.After.Failure != nil:
		return false, &dispatch.FailureError{Failure: r.After.Failure}
	}
	all, err := engine.DecodeAnswers(r.Payload)
	m.Answer, m.Answers = false, describeAnswers(all)
	return true, err
}

func describeAnswers(all []engine.Answered) []Answered {
	list := make([]Answered, len(all))
	for i, a := range all {
		one := done(0, &a.Outcome, nil)
		value, marks := args.CutMarks(one.Value)
		if list[i] = (Answered{Name: a.Name, Value: value, Error: one.Error, Guess: one.Guess, Other: one.Other}); marks != "" {
			list[i].Marks = map[string]string{"value": marks}
		}
	}
	return list
}
