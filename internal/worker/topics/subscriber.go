package topics

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// A subscriber has a durable field for each subscription, by its name.

// subscribeStep sets a subscription; it says whether there was one of the name.
func subscribeStep(i *instance, attempt *dispatch.Attempt, payload []byte) dispatch.Result {
	m, err := decode(payload)
	if err != nil {
		return failed(err)
	}
	old := i.fields[string(m.Name)]
	if old != nil {
		was, err := decode(old)
		if err != nil {
			return failed(&engine.Error{Code: engine.ErrBadState, Err: err})
		}
		if was.Topic != m.Topic {
			if res := pass(attempt, was, unsubscribe); res != nil {
				return *res
			}
		}
	}
	if res := pass(attempt, m, subscribe); res != nil {
		return *res
	}
	i.put(string(m.Name), payload)
	return said(old != nil)
}

// unsubscribeStep gives up a subscription by its name, if it is to the topic that
// is named; empty: whatever it is to. It says whether there was one.
func unsubscribeStep(i *instance, attempt *dispatch.Attempt, payload []byte) dispatch.Result {
	m, err := decode(payload)
	if err != nil {
		return failed(err)
	}
	return i.giveUp(attempt, string(m.Name), m.Topic)
}

// clearStep gives up all subscriptions.
func clearStep(i *instance, attempt *dispatch.Attempt, _ []byte) dispatch.Result {
	names := slices.Clone(i.names())
	for _, name := range names {
		if res := i.giveUp(attempt, name, ""); res.Value == nil {
			return res
		}
	}
	return said(len(names) > 0)
}

func (i *instance) giveUp(attempt *dispatch.Attempt, name string, topic text) dispatch.Result {
	old := i.fields[name]
	if old == nil {
		return said(false)
	}
	was, err := decode(old)
	if err != nil {
		return failed(&engine.Error{Code: engine.ErrBadState, Err: err})
	}
	if topic != "" && was.Topic != topic {
		return said(false)
	}
	if res := pass(attempt, was, unsubscribe); res != nil {
		return *res
	}
	return said(i.drop(name))
}

// pass passes a change on to the topic; not nil: it could not.
func pass(attempt *dispatch.Attempt, m *message, method string) *dispatch.Result {
	call, o := dispatch.Call{To: topicActor(string(m.Topic)), Method: method, Payload: m.encode()}, &engine.Outcome{}
	var err error
	if attempt.HasGroups() { // the topic has the tell before the subscriber's caller has its answer
		_, err = attempt.Tell(attempt, call)
	} else {
		o, err = attempt.Call(attempt, call)
	}
	switch {
	case err != nil:
		res := failed(err)
		return &res
	case o.Failure != nil:
		return &dispatch.Result{Failure: o.Failure}
	}
	return nil
}
