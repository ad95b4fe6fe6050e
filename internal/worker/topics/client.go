package topics

import (
	"context"
	"fmt"
	"net/url"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Caller is a worker, from outside of methods. *dispatch.Worker is one.
type Caller interface {
	Session() engine.Session
	Call(ctx context.Context, c dispatch.Call) (*engine.Outcome, error)
	Tell(ctx context.Context, c dispatch.Call) (engine.ID, error)
}

// Client changes and lists topics and subscriptions from outside of methods.
// Each change holds when the method has returned. Safe for concurrent use.
type Client struct{ c Caller }

// Of makes a Client of a worker that has joined.
func Of(c Caller) Client { return Client{c} }

// Subscribe sets a subscription, replacing the one of the same name that its
// actor may have; replaced says so.
func (c Client) Subscribe(ctx context.Context, s Subscription) (replaced bool, err error) {
	return c.ask(ctx, subscriberActor(s.Actor), subscribe, messageOf(&s).encode())
}

// Unsubscribe gives up a subscription by its name; found says whether there was
// one.
func (c Client) Unsubscribe(ctx context.Context, a engine.Actor, name string) (found bool, err error) {
	s := Subscription{Actor: a, Name: name}
	return c.ask(ctx, subscriberActor(a), unsubscribe, messageOf(&s).encode())
}

// UnsubscribeAll gives up all subscriptions of an actor.
func (c Client) UnsubscribeAll(ctx context.Context, a engine.Actor) error {
	_, err := c.ask(ctx, subscriberActor(a), clearAll, nil)
	return err
}

// Purge has the engine purge an actor, and gives up its subscriptions, since an event
// would bring the actor back. An error says that it may still come back: purge it again.
func (c Client) Purge(ctx context.Context, a engine.Actor) error {
	op := c.c.Session().Operator()
	if err := op.Purge(ctx, a); err != nil {
		return err
	}
	if found, err := c.endSubscriptions(ctx, a); err != nil || !found {
		return err
	}
	return op.Purge(ctx, a) // events published meanwhile
}

// endSubscriptions reports whether the actor had any.
func (c Client) endSubscriptions(ctx context.Context, a engine.Actor) (found bool, _ error) {
	if !c.hosted() { // only the recorded state is available
		if list, err := c.List(ctx, a); err != nil || len(list) == 0 {
			return false, err
		}
	}
	// Asked of the subscriber, since a method may have told it to subscribe a moment ago.
	return c.ask(ctx, subscriberActor(a), clearAll, nil)
}

// hosted reports whether a living worker hosts subscribers.
func (c Client) hosted() bool {
	return len(c.c.Session().Members().Hosting(SubscriberType)) > 0
}

// List lists the subscriptions of an actor by their names, as recorded and
// committed.
func (c Client) List(ctx context.Context, a engine.Actor) ([]Subscription, error) {
	list, err := recorded(ctx, c.c.Session(), subscriberActor(a), "")
	if err != nil {
		return nil, fmt.Errorf("list subscriptions of %v: %w", a, err)
	}
	return list, c.commit(ctx)
}

// Subscribers lists the subscriptions to a topic; known says whether it was
// created or has any.
func (c Client) Subscribers(ctx context.Context, topic string) (list []Subscription, known bool, err error) {
	s := c.c.Session()
	if list, err = recorded(ctx, s, topicActor(topic), subscriptionField); err != nil {
		return nil, false, fmt.Errorf("list subscribers of %s: %w", topic, err)
	}
	if _, known, err = s.Lookup(ctx, topicActor(topic), engine.Key{Field: existsField}); err != nil {
		return nil, false, fmt.Errorf("look up topic %s: %w", topic, err)
	}
	return list, known, c.commit(ctx)
}

// commit waits until the state that was read is committed.
func (c Client) commit(ctx context.Context) error {
	s := c.c.Session()
	return s.Wait(ctx, s.Last())
}

// Publish publishes an event, which is opaque, and returns when it cannot be lost.
// A topic that was not created is one without subscribers.
func (c Client) Publish(ctx context.Context, topic string, event []byte) (engine.ID, error) {
	return c.c.Tell(ctx, Event(topic, event))
}

// Create makes a topic known; created says that it was not. A topic need not be
// created to be used.
func (c Client) Create(ctx context.Context, topic string) (created bool, err error) {
	return c.ask(ctx, topicActor(topic), create, nil)
}

// Delete forgets a topic with all subscriptions to it; found says whether it was
// known.
func (c Client) Delete(ctx context.Context, topic string) (found bool, err error) {
	return c.ask(ctx, topicActor(topic), remove, nil)
}

func (c Client) ask(ctx context.Context, a engine.Actor, method string, payload []byte) (bool, error) {
	o, err := c.c.Call(ctx, dispatch.Call{To: a, Method: method, Payload: payload})
	if err != nil {
		return false, err
	}
	if f := o.Failure; f != nil {
		return false, &engine.Error{Code: engine.Code(f.Code), Actor: a.String(), Method: method, Err: fmt.Errorf("%s", f.Message)}
	}
	return string(o.Value) == "true", nil
}

// SubscribeIn makes a method subscribe: by tells that leave with its outcome.
func SubscribeIn(attempt *dispatch.Attempt, s Subscription) error {
	return tellBoth(attempt, &s, subscribe)
}

// UnsubscribeIn makes a method give up a subscription to a topic, by tells that
// leave with its outcome.
func UnsubscribeIn(attempt *dispatch.Attempt, s Subscription) error {
	return tellBoth(attempt, &s, unsubscribe)
}

// tellBoth tells the topic, so that later events see the change, and the subscriber, whose
// state is authoritative.
func tellBoth(attempt *dispatch.Attempt, s *Subscription, method string) error {
	for _, to := range []engine.Actor{topicActor(s.Topic), subscriberActor(s.Actor)} {
		if _, err := attempt.Tell(attempt, dispatch.Call{To: to, Method: method, Payload: messageOf(s).encode()}); err != nil {
			return err
		}
	}
	return nil
}

// ListIn lists the recorded subscriptions of an actor, in a method.
func ListIn(attempt *dispatch.Attempt, a engine.Actor) ([]Subscription, error) {
	if err := attempt.Check(); err != nil {
		return nil, err
	}
	return recorded(attempt, attempt.Worker().Session(), subscriberActor(a), "")
}

func recorded(ctx context.Context, s engine.Session, a engine.Actor, prefix string) ([]Subscription, error) {
	fields, err := s.Load(ctx, a)
	if err == nil {
		fields, err = engine.FetchFrom(ctx, s).Fields(fields)
	}
	if err != nil {
		return nil, err
	}
	var list []Subscription
	for _, c := range fields {
		if !strings.HasPrefix(c.Field, prefix) {
			continue
		}
		m, err := decode(c.Value)
		if err != nil {
			return nil, err
		}
		list = append(list, m.subscription())
	}
	return list, nil
}

// SubscribedTypes returns the types whose actors may have subscriptions.
func SubscribedTypes(ctx context.Context, op engine.Operator) (types []string, _ error) {
	for from := ""; ; {
		next, err := op.Actors(ctx, SubscriberType, from, 1)
		if err != nil || len(next) == 0 {
			return types, err
		}
		from = next[0].ID + "\x00"
		escaped, _, cut := strings.Cut(next[0].ID, "/")
		if typ, err := url.PathUnescape(escaped); cut && err == nil {
			types, from = append(types, typ), escaped+"0" // the character after the slash
		}
	}
}

// EachOfType calls do for the subscriptions of all actors of a type.
func EachOfType(ctx context.Context, s engine.Session, typ string, do func(Subscription)) error {
	const page = 1000
	prefix := subscriberActor(engine.Actor{Type: typ}).ID
	for from := prefix; ; {
		subscribers, err := s.Operator().Actors(ctx, SubscriberType, from, page)
		for _, a := range subscribers {
			if !strings.HasPrefix(a.ID, prefix) {
				return nil
			}
			list, err := recorded(ctx, s, a, "")
			if err != nil {
				return err
			}
			for _, subscription := range list {
				do(subscription)
			}
			from = a.ID + "\x00"
		}
		if len(subscribers) < page {
			return err
		}
	}
}

// Erase is Purge for several actors, with a function that erases them. It also erases the actors that keep their subscriptions.
func (c Client) Erase(ctx context.Context, actors []engine.Actor, erase func([]engine.Actor) error) error {
	if len(actors) == 0 {
		return nil
	}
	if err := erase(actors); err != nil {
		return err
	}
	var rest []engine.Actor
	for _, a := range actors {
		found, err := c.endSubscriptions(ctx, a)
		if err != nil {
			return err
		}
		if rest = append(rest, subscriberActor(a)); found { // events published meanwhile
			rest = append(rest, a)
		}
	}
	return erase(rest)
}
