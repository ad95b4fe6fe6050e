package topics

import (
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// The durable fields of a topic.
const (
	existsField       = "exists"
	reachedField      = "reached" // the last subscription told the event that is being published
	subscriptionField = "to:"     // and the key of the subscription
)

// atOnce is how many subscribers are told an event in one record.
const atOnce = 1000

// publishStep tells the event to as many subscribers as one outcome takes, and
// continues by a tail call to itself.
func publishStep(i *instance, attempt *dispatch.Attempt, event []byte) dispatch.Result {
	from := subscriptionField
	if attempt.Step() > 1 {
		from = string(i.fields[reachedField]) + "\x00"
	}
	names := i.names()
	at, _ := slices.BinarySearch(names, from)
	size, n, reached := large.Weight(event, large.From), 0, "" // a tail call's argument is the event once more
	var asArray []byte
	for _, name := range names[at:] {
		if !strings.HasPrefix(name, subscriptionField) {
			break
		}
		m, err := decode(i.fields[name])
		if err != nil {
			return failed(&engine.Error{Code: engine.ErrBadState, Err: err})
		}
		payload := event
		if m.Array {
			if asArray == nil {
				asArray = args.Mark(slices.Concat([]byte("["), event, []byte("]")))
			}
			payload = asArray
		}
		size += large.Weight(payload, large.From)
		if n > 0 && (n == atOnce || size > i.outcomeLimit/2) {
			i.put(reachedField, []byte(reached))
			return dispatch.Result{Tail: &dispatch.Tail{To: attempt.Self(), Method: publish, Payload: event}}
		}
		_, err = attempt.Tell(attempt, dispatch.Call{To: m.actor(), Method: string(m.Method), Payload: payload, FromOutside: true})
		if err != nil {
			return failed(err)
		}
		n, reached = n+1, name
	}
	i.drop(reachedField)
	return dispatch.Result{}
}

// createStep makes the topic known; it says whether it was not.
func createStep(i *instance, _ *dispatch.Attempt, _ []byte) dispatch.Result {
	if i.fields[existsField] != nil {
		return said(false)
	}
	i.put(existsField, []byte("true"))
	return said(true)
}

// removeStep forgets the topic, with all subscriptions to it.
func removeStep(i *instance, attempt *dispatch.Attempt, _ []byte) dispatch.Result {
	for _, name := range slices.Clone(i.names()) {
		if !strings.HasPrefix(name, subscriptionField) {
			continue
		}
		m, err := decode(i.fields[name])
		if err != nil {
			return failed(&engine.Error{Code: engine.ErrBadState, Err: err})
		}
		i.drop(name)
		if _, err := attempt.Tell(attempt, dispatch.Call{
			To: subscriberActor(m.actor()), Method: unsubscribe, Payload: m.encode(),
		}); err != nil {
			return failed(err)
		}
	}
	return said(i.drop(existsField))
}

func topicSubscribe(i *instance, _ *dispatch.Attempt, payload []byte) dispatch.Result {
	m, err := decode(payload)
	if err != nil {
		return failed(err)
	}
	if i.fields[existsField] == nil {
		i.put(existsField, []byte("true"))
	}
	_, known := i.fields[m.key()]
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
