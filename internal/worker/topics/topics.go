package topics

import (
	"net/url"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// The actor types, and the prefix of all reserved names.
const (
	Reserved       = "pawl."
	TopicType      = Reserved + "topic"
	SubscriberType = Reserved + "subscriber"
)

// The methods of a topic and of a subscriber.
const (
	publish     = "publish"
	create      = "create"
	remove      = "delete"
	subscribe   = "subscribe"
	unsubscribe = "unsubscribe"
	clearAll    = "clear"
)

// IsReserved reports whether an actor type's name is of those that applications
// may not take.
func IsReserved(typ string) bool { return strings.HasPrefix(typ, Reserved) }

// Subscription says that an actor wants the events of a topic.
type Subscription struct {
	Actor engine.Actor
	Name  string // of the subscription, unique for its actor
	Topic string
	// Method of the actor is told each event, as its argument. With Array the event is
	// JSON, and sent as KAR's clients send the only argument (package args).
	Method string
	Array  bool
	// ContentType is only stored and listed.
	ContentType string
}

// Types are the actor types that a worker hosts for topics. OutcomeLimit is
// that of its dispatch.Config; 0 stands for the same default.
func Types(outcomeLimit int) []*dispatch.Type {
	if outcomeLimit <= 0 {
		outcomeLimit = 16 << 20
	}
	return []*dispatch.Type{
		newType(TopicType, outcomeLimit, map[string]step{
			publish: publishStep, create: createStep, remove: removeStep,
			subscribe: topicSubscribe, unsubscribe: topicUnsubscribe,
		}),
		newType(SubscriberType, outcomeLimit, map[string]step{
			subscribe: subscribeStep, unsubscribe: unsubscribeStep, clearAll: clearStep,
		}),
	}
}

func newType(name string, outcomeLimit int, steps map[string]step) *dispatch.Type {
	t := &dispatch.Type{
		Name: name, Identity: name + "/1", Opaque: true, Methods: map[string]*dispatch.Method{},
		New: func(string) dispatch.Instance { return &instance{outcomeLimit: outcomeLimit} },
	}
	for method, do := range steps {
		t.Methods[method] = &dispatch.Method{Name: method, Code: do}
	}
	return t
}

// Event is the request that publishes an event: a tell, to be made by a
// worker or in a method, with whatever else a tell may have (a key, a delay).
func Event(topic string, event []byte) dispatch.Call {
	return dispatch.Call{To: topicActor(topic), Method: publish, Payload: event}
}

func topicActor(topic string) engine.Actor { return engine.Actor{Type: TopicType, ID: topic} }

// subscriberActor keeps the subscriptions of a. An escaped type has no slash.
func subscriberActor(a engine.Actor) engine.Actor {
	return engine.Actor{Type: SubscriberType, ID: url.PathEscape(a.Type) + "/" + a.ID}
}
