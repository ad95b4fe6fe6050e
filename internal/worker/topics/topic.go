package topics

import (
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// The cells of a topic.
const (
	existsCell       = "exists"
	reachedCell      = "reached" // the last subscription told the event that is being published
	subscriptionCell = "to:"     // and the key of the subscription
)

// atOnce is how many subscribers are told an event in one record.
const atOnce = 1000

// publishStep tells the event to as many subscribers as one outcome takes, and
// continues by a tail call to itself.
func publishStep(i *instance, try *dispatch.Attempt, event []byte) dispatch.Result {
	from := subscriptionCell
	if try.Step() > 1 {
		from = string(i.cells[reachedCell]) + "\x00"
	}
	names := i.names()
	at, _ := slices.BinarySearch(names, from)
	size, n, reached := len(event), 0, "" // a tail call's argument is the event once more
	for _, name := range names[at:] {
		if !strings.HasPrefix(name, subscriptionCell) {
			break
		}
		m, err := decode(i.cells[name])
		if err != nil {
			return failed(&engine.Error{Code: engine.ErrBadState, Err: err})
		}
		payload := event
		if m.Array {
			payload = args.Mark(slices.Concat([]byte("["), event, []byte("]")))
		}
		size += len(payload)
		if n > 0 && (n == atOnce || size > i.outcomeLimit/2) {
			i.put(reachedCell, []byte(reached))
			return dispatch.Result{Tail: &dispatch.Tail{To: try.Self(), Method: publish, Payload: event}}
		}
		_, err = try.Tell(try, dispatch.Call{To: m.actor(), Method: string(m.Method), Payload: payload})
		if err != nil {
			return failed(err)
		}
		n, reached = n+1, name
	}
	i.drop(reachedCell)
	return dispatch.Result{}
}

// createStep makes the topic known; it says whether it was not.
func createStep(i *instance, _ *dispatch.Attempt, _ []byte) dispatch.Result {
	if i.cells[existsCell] != nil {
		return said(false)
	}
	i.put(existsCell, []byte("true"))
	return said(true)
}

// removeStep forgets the topic, with all subscriptions to it.
func removeStep(i *instance, try *dispatch.Attempt, _ []byte) dispatch.Result {
	for _, name := range slices.Clone(i.names()) {
		if !strings.HasPrefix(name, subscriptionCell) {
			continue
		}
		m, err := decode(i.cells[name])
		if err != nil {
			return failed(&engine.Error{Code: engine.ErrBadState, Err: err})
		}
		i.drop(name)
		if _, err := try.Tell(try, dispatch.Call{
			To: subscriberActor(m.actor()), Method: unsubscribe, Payload: m.encode(),
		}); err != nil {
			return failed(err)
		}
	}
	return said(i.drop(existsCell))
}

func topicSubscribe(i *instance, _ *dispatch.Attempt, payload []byte) dispatch.Result {
	m, err := decode(payload)
	if err != nil {
		return failed(err)
	}
	if i.cells[existsCell] == nil {
		i.put(existsCell, []byte("true"))
	}
	_, known := i.cells[m.key()]
	i.put(m.key(), payload)
	return said(known)
}

func topicUnsubscribe(i *instance, _ *dispatch.Attempt, payload []byte) dispatch.Result {
	m, err := decode(payload)
	if err != nil {
		return failed(err)
	}
	return said(i.drop(m.key()))
}
