package pawl

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"time"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/recorded"
)

// Ask opens a wait for an event of type T, such as a person's approval, and returns without blocking. The subject tells
// that person what to decide, and is shown with the wait. Use Ask instead of [Receive] if a [Workflow] must first send
// out the wait's id, or pass the wait to [Any]:
//
//	approval := pawl.Ask[Decision](ctx, "approval", purchase, pawl.Within(72*time.Hour))
//	decision, err := approval.Wait(ctx)
//
// Pawl rejects an event, and keeps waiting, if the event does not decode as T, has a misspelled field, or has none of
// T's fields. Omitted fields stay zero. A type with its own decoder is checked only while a worker hosts the actor.
//
// The name follows the rules of [Act]: if your code runs again, it finds the same wait, and the event if that has
// arrived. If Ask fails, [Question.Wait] and [Question.Err] return the error.
//
// A method of an actor can end with [OnAnswer] instead of blocking. Its other open waits are withdrawn when it ends.
func Ask[T any](ctx context.Context, name string, subject any, opts ...AskOption) *Question[T] {
	return ask[T](ctx, (*dispatch.Attempt).Ask, name, subject, opts)
}

// asker is a method of an attempt that opens a wait.
type asker func(attempt *dispatch.Attempt, ctx context.Context, name string, subject, example []byte, within time.Duration) (*dispatch.Question, error)

func ask[T any](ctx context.Context, open asker, name string, subject any, opts []AskOption) *Question[T] {
	o, err := stepOrigin(ctx, "Ask")
	if err != nil {
		return &Question[T]{err: err}
	}
	var about []byte
	if subject != nil {
		if about, err = valuecodec.EncodeFor(exactjson.PlainJSON, o.app.cfg.Codec, subject); err != nil {
			return &Question[T]{err: valuecodec.BadPayload("encode", "subject", subject, err)}
		}
		noteFormerEncoding(&o, about, subject)
	}
	var within time.Duration
	for _, opt := range opts {
		within = opt.within
	}
	expected, err := expectationOf(reflect.TypeFor[T](), o.app.cfg.Codec)
	if err != nil {
		return &Question[T]{err: err}
	}
	q, err := open(o.attempt, ctx, name, about, expected, within)
	o.run().LeaveIfResting()
	return &Question[T]{app: o.app, q: q, err: o.app.placed(err)}
}

// AskOption is the result of [Within]. It is an option of [Ask] and [Receive], and a [SendOption].
type AskOption struct{ within time.Duration }

func (o AskOption) callOption(c dispatch.Call) dispatch.Call { return o.tellOption(c) }

func (o AskOption) tellOption(c dispatch.Call) dispatch.Call {
	c.Within = o.within
	return c
}

// Within sets a timeout on a wait for an event. If no event arrives within d, by the wall clock, the wait returns
// [ErrExpired]. A d of 0 or less expires at once. Without Within, the wait never expires.
//
//	payment, err := pawl.Receive[Payment](ctx, "paid", pawl.Within(24*time.Hour))
//
// On a call, a tell or the start of a run, Within is a deadline: Pawl cancels the invocation ([Future.Cancel]) d after
// the request, or d after the end of its delay. The deadline survives tail calls and restarts.
func Within(d time.Duration) AskOption { return AskOption{max(d, 1)} }

// Question is a handle for something that your code can wait for: an event ([Ask]), a child ([Delegate]) or a [Timer].
// Call its Wait method, or pass it to [Any] or [All]. It is valid until the method or workflow that created it ends.
type Question[T any] struct {
	app *App
	q   *dispatch.Question
	err error

	decodeBatch func(*dispatch.Run, *Question[T], []byte) (T, error) // nil unless the wait comes from AskBatch
}

// Err returns the error with which [Ask], [Delegate] or [Timer] failed, or nil. It does not wait.
func (q *Question[T]) Err() error { return q.err }

// ID returns the id of this wait, for [AnswerID] and [AnswerLink], or "" if [Ask] failed. The id cannot be guessed. You
// can safely send it out in an action or a tell, because the wait is committed before either starts. For a child, it is
// the id of the child's invocation.
func (q *Question[T]) ID() string {
	if q.q == nil {
		return ""
	}
	return q.q.ID().String()
}

// Wait blocks until the event, the child's result or the timer arrives. Otherwise it returns [ErrExpired],
// [ErrCanceled] or the cause of ctx. A [Workflow] waits on disk, for as long as it takes.
//
// In a method of an actor, use Wait only for an event that arrives within seconds, because the actor stays locked and
// the method stays in memory. For longer waits use [OnAnswer]. If the method has made a [Tell], Wait returns
// [ErrDeadlock], because that tell is sent only when the method ends.
func (q *Question[T]) Wait(ctx context.Context) (answer T, err error) {
	if q.err != nil {
		return answer, q.err
	}
	if attempt := dispatch.From(ctx); attempt != nil && attempt.Run() != nil {
		results, err := All(ctx, q)
		if err != nil {
			return answer, err
		}
		return results[0].Get()
	}
	o, err := q.q.Wait(ctx)
	if err != nil {
		return answer, err
	}
	return resultOf[T](q.app, o)
}

// OnAnswer lets a method of an actor wait for an event without locking the actor. It ends the method as [TailSelf]
// does, and Pawl calls m when the event arrives or the wait expires. Return its results unchanged:
//
//	return pawl.OnAnswer(ctx, pawl.Ask[bool](ctx, "approval", order), (*Order).Decided)
//
// In between, the actor serves other requests and the invocation is on disk, for seconds or months. A caller keeps
// waiting in memory, so start long flows with [Tell].
func OnAnswer[A, T, Out any](ctx context.Context, q *Question[T], m func(A, context.Context, Result[T]) (Out, error)) (out Out, err error) {
	if q.q != nil && q.q.IsDelegate() {
		r, wait, err := prepareJoin(ctx, "OnAnswer", []*Question[T]{q}, m)
		if err == nil {
			err = r.tail(ctx, None{}, wait)
		}
		return out, err
	}
	o, err := stepOrigin(ctx, "OnAnswer")
	if err = cmp.Or(q.err, err); err != nil {
		return out, err
	}
	r, err := prepare(ctx, Ref[A](o.attempt.Self()), m)
	if err == nil {
		err = r.tail(ctx, None{}, []TailOption{tailFunc(func(t dispatch.Tail) dispatch.Tail { t.After = q.q.ID(); return t })})
	}
	return out, err
}

// Result is the value or the error of one wait or branch. [All] returns results, and the method that follows [OnAnswer]
// or [OnAny] takes one as its argument. Err is [ErrExpired], [ErrCanceled], the error of a child, or [ErrBadPayload]
// for an event that does not decode as T.
type Result[T any] struct {
	Value T      `json:"value"`
	Err   error  `json:"-"`
	Name  string `json:"name,omitempty"` // of the event or child
}

// Get returns Value and Err.
func (r Result[T]) Get() (T, error) { return r.Value, r.Err }

// answered is implemented by pointers to a Result.
type answered interface {
	setAnswer(app *App, name string, o *engine.Outcome)
	answerType() reflect.Type
}

func (*Result[T]) answerType() reflect.Type { return reflect.TypeFor[T]() }

func (r *Result[T]) setAnswer(app *App, name string, o *engine.Outcome) {
	r.Name = name
	r.Value, r.Err = resultOf[T](app, o)
}

// argument decodes the argument of an attempt into the value to which in points.
func (a *App) argument(attempt *dispatch.Attempt, payload []byte, in any) error {
	req := attempt.Request()
	if req.After == nil {
		return valuecodec.Decode(a.cfg.Codec, payload, in)
	}
	if j := req.After.Join; j != nil && j.All {
		return setAnswers(a, req, in)
	}
	r, ok := in.(answered)
	if !ok {
		return errors.New("the method continues after a wait for an event, so it must take a pawl.Result")
	}
	r.setAnswer(a, req.After.Name, &engine.Outcome{Value: req.Payload, Failure: req.After.Failure})
	return nil
}

// argumentAs is App.argument into a new value, which stays off the heap if it is plain.
func argumentAs[In any](app *App, attempt *dispatch.Attempt, payload []byte) (In, error) {
	if attempt.Request().After == nil {
		return valuecodec.DecodeAs[In](app.cfg.Codec, payload)
	}
	var in In
	err := app.argument(attempt, payload, &in)
	return in, err
}

// expectationOf returns the engine.Ask.Example for answers of a type: nil if the codec is not JSON.
func expectationOf(t reflect.Type, c Codec) ([]byte, error) {
	if _, isJSON := c.(exactjson.Codec); !isJSON || t == reflect.TypeFor[None]() {
		return nil, nil
	}
	return exactjson.Expectation(t)
}

// knowAnswerOf notes the type of the answer if a method takes a [Result]. A new process then knows
// it for the waits that are open.
func knowAnswerOf(argument reflect.Type) {
	if r, ok := reflect.TypeAssert[answered](reflect.New(argument)); ok {
		exactjson.Schema(r.answerType())
	} else if r := resultIn(argument); r != nil {
		exactjson.Schema(r.answerType())
	}
}

// tryAnswer answers engine.InquiryAnswer.
func tryAnswer(_ context.Context, _ *dispatch.Worker, body []byte) ([]byte, error) {
	return nil, exactjson.TryAnswer(body)
}

// Batch tells [ReceiveBatch] when to return: as soon as one of the limits is reached. The times count from when the
// events were sent, so events that have already waited long enough are returned at once. If both times are zero, a
// batch has the events that are there when the first one arrives.
type Batch struct {
	Most    int           // maximum number of events, from 1 to 1,000. A batch also ends with the event that reaches 1 MiB
	Quiet   time.Duration // return after this long without a new event; 0 for no such limit
	Longest time.Duration // return this long after the first event; 0 for no such limit
}

// ReceiveBatch lets a workflow collect several events with one name, for example to send one digest for many notes. It
// returns at least one event, in the order of arrival:
//
//	notes, err := pawl.ReceiveBatch[Note](ctx, "note", pawl.Batch{Most: 100, Quiet: 5 * time.Minute, Longest: time.Hour})
//
// A batch counts as one step, however many events it has. Further events wait for the next batch. With [Within], the
// batch ends by that time, and the error is [ErrExpired] if it has no event. If some events do not decode as T,
// ReceiveBatch returns the others together with [ErrBadPayload].
func ReceiveBatch[T any](ctx context.Context, name string, b Batch, opts ...AskOption) ([]T, error) {
	return AskBatch[T](ctx, name, b, opts...).Wait(ctx)
}

// AskBatch is [ReceiveBatch] without blocking. Use it to pass the wait to [Any], or to reply with [Question.Reply].
func AskBatch[T any](ctx context.Context, name string, b Batch, opts ...AskOption) *Question[[]T] {
	q := ask[T](ctx, func(attempt *dispatch.Attempt, ctx context.Context, name string, subject, example []byte, within time.Duration) (*dispatch.Question, error) {
		return attempt.AskBatch(ctx, name, subject, example, within, engine.Batch(b))
	}, name, nil, opts)
	return &Question[[]T]{app: q.app, q: q.q, err: q.err, decodeBatch: decodeBatch[T]}
}

func decodeBatch[T any](run *dispatch.Run, q *Question[[]T], answer []byte) (events []T, err error) {
	all, err := engine.DecodeAnswers(answer)
	values := make([][]byte, 0, len(all))
	for i := range all {
		if event, misfit := resultOf[T](q.app, &all[i].Outcome); misfit == nil {
			events, values = append(events, event), append(values, all[i].Value)
		} else {
			err = errors.Join(err, misfit)
		}
	}
	recorded.NoteDecoded[T](run, q.app.values, q.q, values...)
	return events, err
}
