package pawl

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"reflect"
	"slices"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/worker/live"
	"github.com/pawl-go/pawl/internal/worker/misuse"
	"github.com/pawl-go/pawl/internal/worker/topics"
)

// UpdateForm is the kind of an [Update], and tells a client how to apply it.
type UpdateForm string

// The forms of updates.
const (
	// UpdateEntry is a new entry of the log: append Value. Entries are committed, and arrive once and in order.
	UpdateEntry UpdateForm = live.Entry
	// UpdatePreview is text from [Log.Preview] or [Preview]: append Text to the text that you show for Action.
	UpdatePreview UpdateForm = live.Preview
	// UpdateReset tells you to clear the previews of all actions. Previews that are still valid are sent again in full.
	UpdateReset UpdateForm = live.Reset
	// UpdateGap says that you missed entries, because they were trimmed or the log was deleted. The next entry has
	// Position.
	UpdateGap UpdateForm = live.Gap
)

// Update is a change of a [Log] or of a run's log, or of its preview. Its JSON has "kind", which is the form, and
// the fields of that form in lower case.
type Update[T any] struct {
	Form   UpdateForm
	Cursor string // pass it to [Follow] to continue after this update

	Position int64
	Value    T

	Action string
	Try    int // counts the attempts of the action, from 1
	Text   string
	Cut    bool // the preview has reached its limit, and further text is dropped

	Reason string // of a reset: "retry", "ended", or "resumed" if the earlier preview is not known
}

// MarshalJSON implements [json.Marshaler].
func (u Update[T]) MarshalJSON() ([]byte, error) {
	out, err := u.untyped()
	if err != nil {
		return nil, err
	}
	return json.Marshal(out)
}

// Follow streams a [Log] of an actor to a client. It yields the existing entries, and then each change until ctx ends.
// The argument log is the stored name of the field:
//
//	for u, err := range pawl.Follow[Message](ctx, chat, "messages", "") { ... }
//
// The argument after is "" for all entries, "-20" for the last 20, or the cursor of the last update that you have. A
// cursor is valid in every process, also after a crash. The entries of a step arrive before its reset, and before the
// previews of the next step.
//
// If the engine is down, Follow waits. A slow reader delays nobody, because nothing is queued for it. Methods,
// workflows and actions cannot call Follow: see [ReadLog].
//
// An error ends the iteration: the cause of ctx, [ErrBadPayload] for a malformed cursor, or [ErrOverloaded] if the App
// has more than 10,000 readers or stalled readers hold 128 MiB of updates. If ctx belongs to an HTTP request, the
// iteration also ends with [context.Canceled] when its server begins to shut down, which would otherwise wait forever.
func Follow[T, A any](ctx context.Context, of Ref[A], log, after string) iter.Seq2[Update[T], error] {
	return follow[T](ctx, of, log, after, false)
}

// Watch keeps a client's view of an actor up to date. It yields the result of a read-only method now, and again
// whenever the result changes, until ctx ends:
//
//	for view, err := range pawl.Watch(ctx, customer, (*Customer).Show, pawl.None{}) { ... }
//
// The method runs after committed writes to its actor, at most every 50 ms, so Watch may skip intermediate states. It
// does not notice changes of other actors, or the passing of time.
//
// Watches of one App with equal arguments and labels share their calls of the method, and hooks for calls do not run
// for them. Any error ends the iteration, including an error of the method. Otherwise the rules of [Follow] apply.
func Watch[A, In, Out any](ctx context.Context, of Ref[A], m func(A, context.Context, In) (Out, error), in In) iter.Seq2[Out, error] {
	return endingWithError(func(yield func(Out) bool) error {
		if _, err := readerOrigin(ctx, "Watch"); err != nil {
			return err
		}
		r, err := prepare(ctx, of, m)
		if err == nil {
			err = r.encode(in)
		}
		if err != nil {
			return err
		}
		w, err := r.app.live.Watch(ctx, r.comp, r.call, "")
		if err != nil {
			return err
		}
		defer w.Close()
		ctx, stop := live.UntilShutdown(ctx)
		defer stop()
		for {
			next, err := w.Next(ctx)
			if err != nil {
				return err
			}
			if out, err := resultOf[Out](r.app, next.Outcome); err != nil || !yield(out) {
				return err
			}
		}
	})
}

// FollowSSE streams a [Log] to a browser as server-sent events. It combines [Follow] and [SSE]:
//
//	pawl.FollowSSE[Message](w, r, chat, "messages", r.FormValue("after"))
//
// When the browser reconnects, its header Last-Event-ID replaces after. The browser gets a cursor at once, so even with
// after = "-0" it misses nothing if it reconnects before the first update.
func FollowSSE[T, A any](w http.ResponseWriter, r *http.Request, of Ref[A], log, after string) error {
	return SSE(w, follow[T](r.Context(), of, log, cmp.Or(r.Header.Get("Last-Event-ID"), after), true))
}

// SSE writes the values of [Watch] or [Follow] to an HTTP response as server-sent events. For a whole log, use
// [FollowSSE].
//
//	pawl.SSE(w, pawl.Watch(r.Context(), customer, (*Customer).Show, pawl.None{}))
//
// Each message has the JSON of one value. An update also has its cursor as the id, so a browser's EventSource continues
// by itself after a failure.
//
// SSE returns nil when the request is canceled, or its server shuts down. If the sequence fails, SSE sends the error's
// code as the event "end" and returns the error. It also returns an error if the client has not read for 30 seconds.
func SSE[T any](w http.ResponseWriter, values iter.Seq2[T, error]) error {
	s := live.NewStream(w)
	defer s.Close()
	for v, err := range values {
		var event live.Events
		if err == nil {
			event, err = messageOf(v)
		}
		switch {
		case errors.Is(err, context.Canceled):
			return nil
		case err != nil:
			data, _ := json.Marshal(map[string]string{"code": failureOf(err).Code}) // texts always encode
			s.End(data)
			return err
		}
		if err := s.Write(event); err != nil {
			return err
		}
	}
	return nil
}

// Topic is the name of a topic, of at most 128 bytes, with events of type E:
//
//	const Orders pawl.Topic[Order] = "orders"
//
// Each subscribed actor receives every event exactly once, and all of them in the same order. A
// topic needs no creation. Actors that subscribe later do not receive earlier events.
type Topic[E any] string

// Publish sends an event to all subscribers of a topic, as a tell to each. The options and the
// time at which it is sent are those of [Tell]. An encoded event below 64 KiB may have at most
// half the size of [Limits].Outcome.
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
	if err := engine.CheckSize("the event", large.Weight(r.call.Payload, large.From), o.app.cfg.Limits.Outcome/2); err != nil {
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

func (u Update[T]) untyped() (out live.Update, err error) {
	out = live.Update{
		Kind: string(u.Form), Cursor: u.Cursor, Position: u.Position,
		Action: u.Action, Attempt: u.Try, Text: u.Text, Cut: u.Cut, Reason: engine.Reset(u.Reason),
	}
	if u.Form == UpdateEntry {
		out.Value, err = exactjson.ShowUnescaped(u.Value)
	}
	return out, err
}

// event returns the message for v, which is u, points to u or embeds u.
func (u Update[T]) event(v any) (live.Events, error) {
	if u.Form == updatePlace {
		return live.Place(u.Cursor), nil
	}
	if _, same := v.(Update[T]); same { // MarshalJSON would make escaped copies
		out, err := u.untyped()
		return live.EventsOf(out), err
	}
	data, err := exactjson.ShowUnescaped(v)
	return live.Event(u.Cursor, data), err
}

// updatePlace is the form of an update that has only a cursor. Applications do not see it.
const updatePlace UpdateForm = "place"

// follow is Follow. A browser that has no cursor and no update gets an updatePlace at once, and it gets an update for the end of a run.
func follow[T, A any](ctx context.Context, of Ref[A], log, after string, forBrowser bool) iter.Seq2[Update[T], error] {
	return endingWithError(func(yield func(Update[T]) bool) error {
		o, err := readerOrigin(ctx, "Follow")
		if err != nil {
			return err
		}
		codec, err := o.app.codecOfLog(of.Type, log)
		if err != nil {
			return err
		}
		f, err := o.app.live.Follow(o.comp, of.actor(), log, after)
		if err != nil {
			return err
		}
		defer f.Close()
		ctx, stop := live.UntilShutdown(ctx)
		defer stop()
		for {
			next := f.Next
			if forBrowser && !f.Placed() {
				next = f.Present
			}
			updates, err := next(ctx)
			if err != nil {
				return err
			}
			if len(updates) == 0 {
				updates = []live.Update{{Kind: string(updatePlace), Cursor: f.Cursor()}}
			}
			for i := range updates {
				if updates[i].Kind == live.End && !forBrowser {
					return nil
				}
				u, err := typedUpdate[T](codec, &updates[i])
				updates[i].Value = nil // yield may block
				if err != nil || !yield(u) || u.Form == live.End {
					return err
				}
			}
		}
	})
}

func typedUpdate[T any](c Codec, from *live.Update) (Update[T], error) {
	u := Update[T]{
		Form: UpdateForm(from.Kind), Cursor: from.Cursor, Position: from.Position,
		Action: from.Action, Try: from.Attempt, Text: from.Text, Cut: from.Cut, Reason: string(from.Reason),
	}
	if u.Form == UpdateEntry {
		if err := valuecodec.Decode(c, valuecodec.PresentNames(c, from.Value, reflect.TypeFor[T]()), &u.Value); err != nil {
			return u, valuecodec.BadPayload("decode", fmt.Sprintf("entry %d as", u.Position), u.Value, err)
		}
	}
	return u, nil
}

// codecOfLog returns the codec of a type's state. If the app hosts the type, it also checks the name.
func (a *App) codecOfLog(typ, log string) (Codec, error) {
	t := a.reg.byName[typ]
	switch {
	case t == nil, log == engine.RunLog:
		return a.cfg.Codec, nil
	case !slices.ContainsFunc(t.state.Fields, func(c scan.Field) bool { return c.Log && c.Name == log }):
		return nil, misuse.New(ErrBadMethod, fmt.Errorf("%s has no pawl.Log with the state key %q", typ, log))
	}
	return t.state.Codec, nil
}

// readerOrigin is originOf for a function that methods must not call.
func readerOrigin(ctx context.Context, what string) (origin, error) {
	o, err := originOfRead(ctx)
	switch {
	case o.action != nil:
		err = misuse.New(ErrReadOnly, fmt.Errorf("%s never ends, so the action %q cannot use it: read a log with ReadLog, or call the read-only method", what, o.action.Name()))
	case err == nil && o.attempt != nil:
		err = misuse.New(ErrBadMethod, fmt.Errorf("%s is for clients, and would hold the actor of a method: subscribe to a Topic instead", what))
	}
	return o, err
}

// endingWithError returns a sequence of the values that produce yields, and then of its error.
func endingWithError[T any](produce func(yield func(T) bool) error) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		if err := produce(func(v T) bool { return yield(v, nil) }); err != nil {
			var none T
			yield(none, err)
		}
	}
}

// messageOf returns the server-sent event for a value.
func messageOf(v any) (live.Events, error) {
	if u, ok := v.(interface {
		event(any) (live.Events, error)
	}); ok {
		return u.event(v)
	}
	data, err := exactjson.ShowUnescaped(v)
	return live.Event("", data), err
}

func checkTopic(name string) error {
	if name == "" {
		return misuse.New(ErrBadMethod, fmt.Errorf("the name of the topic is empty"))
	}
	return engine.CheckName("topic", name, engine.NameLimit)
}
