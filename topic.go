package pawl

import (
	"cmp"
	"context"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/misuse"
	"github.com/pawl-go/pawl/internal/worker/topics"
)

// Topic is the name of a topic, of at most 128 bytes, with events of type E:
//
//	const Orders pawl.Topic[Order] = "orders"
//
// Each subscribed actor receives every event exactly once, and all of them in the same order. A
// topic needs no creation. Actors that subscribe later do not receive earlier events.
type Topic[E any] string

// Publish sends an event to all subscribers of a topic, as a tell to each. The options and the
// time at which it is sent are those of [Tell]. The encoded event may have at most half the
// size of [Limits].Outcome.
func Publish[E any](ctx context.Context, t Topic[E], event E, opts ...TellOption) error {
	o, err := originOf(ctx)
	if err != nil {
		return err
	}
	r := request{origin: o, call: topics.Event(string(t), nil)}
	if err := checkTopic(string(t)); err != nil {
		return err
	}
	if err := r.encode(event); err != nil {
		return err
	}
	if err := engine.CheckSize("the event", len(r.call.Payload), o.app.cfg.Limits.Outcome/2); err != nil {
		return r.about(err)
	}
	if err := r.applyTell(opts); err != nil {
		return err
	}
	return r.tell(ctx)
}

// Subscribe makes an actor receive the events of a topic with method m. An actor has one
// subscription to a topic, which a later Subscribe replaces. In a method, the subscription is
// recorded together with the method's outcome, and applies to events published after that.
// Outside of methods, it is in force when Subscribe returns.
func Subscribe[A, E, Out any](
	ctx context.Context, t Topic[E], to Ref[A], m func(A, context.Context, E) (Out, error),
) error {
	r, err := prepare(ctx, to, m)
	if err != nil {
		return err
	}
	if err := cmp.Or(r.inFlow(), checkTopic(string(t))); err != nil {
		return err
	}
	s := topics.Subscription{
		Actor: r.call.To, Name: string(t), Topic: string(t), Method: r.call.Method,
		ContentType: r.app.cfg.Codec.ContentType(),
	}
	if r.attempt != nil {
		return r.about(topics.SubscribeIn(r.attempt, s))
	}
	_, err = topics.Of(r.comp).Subscribe(ctx, s)
	return r.about(err)
}

// Unsubscribe removes an actor's subscription to a topic. It does nothing if there is none. The
// change takes effect as described for [Subscribe].
func Unsubscribe[A, E any](ctx context.Context, t Topic[E], to Ref[A]) error {
	o, err := originOf(ctx)
	if err := cmp.Or(err, checkTopic(string(t))); err != nil {
		return err
	}
	if o.attempt != nil {
		return topics.UnsubscribeIn(o.attempt, topics.Subscription{Actor: to.actor(), Name: string(t), Topic: string(t)})
	}
	_, err = topics.Of(o.comp).Unsubscribe(ctx, to.actor(), string(t))
	return err
}

// Subscription is a subscription of an actor, as returned by [Subscriptions].
type Subscription struct{ Topic, Method string }

// Subscriptions returns the recorded subscriptions of an actor, sorted by topic. In a method,
// they do not include the method's own changes.
func Subscriptions[A any](ctx context.Context, of Ref[A]) ([]Subscription, error) {
	o, err := originOf(ctx)
	if err != nil {
		return nil, err
	}
	var list []topics.Subscription
	if o.attempt != nil {
		list, err = topics.ListIn(o.attempt, of.actor())
	} else {
		list, err = topics.Of(o.comp).List(ctx, of.actor())
	}
	if err != nil {
		return nil, fmt.Errorf("list subscriptions of %v: %w", of, err)
	}
	out := make([]Subscription, len(list))
	for i, s := range list {
		out[i] = Subscription{Topic: s.Topic, Method: s.Method}
	}
	return out, nil
}

func checkTopic(name string) error {
	if name == "" {
		return misuse.New(ErrBadMethod, fmt.Errorf("the name of the topic is empty"))
	}
	return engine.CheckName("topic", name, engine.NameLimit)
}
