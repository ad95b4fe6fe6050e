package pawl

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
	"github.com/pawl-go/pawl/internal/exactjson"
)

// Ask opens a question to a person or a system outside, whose answer is a T. The subject says what it is about, and is shown with
// the question. Unlike [Receive], Ask does not wait, so a [Workflow] can first send the question's id, or pass the question to [Any]:
//
//	approval := pawl.Ask[Decision](ctx, "approval", purchase, pawl.Within(72*time.Hour))
//	decision, err := approval.Wait(ctx)
//
// An answer is refused, and the question stays open, if it does not decode into a T, has a misspelt
// member, or has none of T's members. Fields whose members are left out stay zero. A type that decodes
// itself is checked only while a component hosts the actor.
//
// The name is as for [Act]: code that runs again finds its question, and the answer if there is one. An error of Ask is returned
// by [Question.Wait] and [Question.Err].
//
// A method of an actor can end with [OnAnswer] instead of waiting. Its other open questions are withdrawn when it ends.
func Ask[T any](ctx context.Context, name string, subject any, opts ...AskOption) *Question[T] {
	return ask[T](ctx, (*dispatch.Attempt).Ask, name, subject, opts)
}

// asker is a method of an attempt that opens a question.
type asker func(try *dispatch.Attempt, ctx context.Context, name string, subject, example []byte, within time.Duration) (*dispatch.Question, error)

func ask[T any](ctx context.Context, open asker, name string, subject any, opts []AskOption) *Question[T] {
	o, err := stepOrigin(ctx, "Ask")
	if err != nil {
		return &Question[T]{err: err}
	}
	var about []byte
	if subject != nil {
		if about, err = encodeFor(exactjson.PlainJSON, o.app.cfg.Codec, subject); err != nil {
			return &Question[T]{err: badPayload("encode", "subject", subject, err)}
		}
	}
	var within time.Duration
	for _, opt := range opts {
		within = opt.within
	}
	expected, err := expectationOf(reflect.TypeFor[T](), o.app.cfg.Codec)
	if err != nil {
		return &Question[T]{err: err}
	}
	q, err := open(o.try, ctx, name, about, expected, within)
	o.run().LeaveIfResting()
	return &Question[T]{app: o.app, q: q, err: o.app.placed(err)}
}

// AskOption is an option of [Ask], and a [SendOption].
type AskOption struct{ within time.Duration }

func (o AskOption) callOption(c dispatch.Call) dispatch.Call { return o.tellOption(c) }

func (o AskOption) tellOption(c dispatch.Call) dispatch.Call {
	c.Within = o.within
	return c
}

// Within lets a question end with [ErrExpired] if it has no answer after d, by the wall clock.
// With a d of 0 or less it expires at once. Without Within, a question stays open for ever.
//
// For a call or a tell it is a deadline: the invocation is cancelled ([Future.Cancel]) d after the
// request, or after the end of its delay. That holds over tail calls and restarts.
func Within(d time.Duration) AskOption { return AskOption{max(d, 1)} }

// Question is a question that a method has opened with [Ask] or [Delegate], or a workflow with [Timer]. It is valid until the method ends.
type Question[T any] struct {
	app *App
	q   *dispatch.Question
	err error

	decodeBatch func(*dispatch.Run, *Question[T], []byte) (T, error) // nil unless the question comes from AskBatch
}

// Err returns the error with which Ask has failed, or nil.
func (q *Question[T]) Err() error { return q.err }

// ID returns the id for [AnswerID] and [AnswerLink], or "" if Ask has failed. It cannot be guessed.
// An action or a tell can give it away: the question is committed before either begins.
// For a delegate it is the id of its invocation.
func (q *Question[T]) ID() string {
	if q.q == nil {
		return ""
	}
	return q.q.ID().String()
}

// Wait waits for an answer that comes within seconds: the actor stays locked, and the method in
// memory. It returns [ErrExpired], [ErrCanceled] or the cause of ctx if there is none. After a
// [Tell], which is sent only when the method ends, it returns [ErrDeadlock].
//
// A [Workflow] waits on disk, for any time, and also for a [Timer] or a [Delegate].
func (q *Question[T]) Wait(ctx context.Context) (answer T, err error) {
	if q.err != nil {
		return answer, q.err
	}
	if try := dispatch.From(ctx); try != nil && try.Run() != nil {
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

// OnAnswer ends the method as [TailSelf] does, and continues with m when the question has its
// answer or has expired. Until then the actor is free for other requests, and the invocation is
// on disk, for seconds or months. Its callers continue waiting, and take memory: begin long flows
// with [Tell]. The method must return the results of OnAnswer unchanged.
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
	r, err := prepare(ctx, Ref[A](o.try.Self()), m)
	if err == nil {
		err = r.tail(ctx, None{}, []TailOption{tailFunc(func(t dispatch.Tail) dispatch.Tail { t.After = q.q.ID(); return t })})
	}
	return out, err
}

// Result is the argument of the method that [OnAnswer] or [OnAny] continues with. Err is [ErrExpired],
// [ErrCanceled], the error of a delegate, or [ErrBadPayload] for an answer that is no T.
type Result[T any] struct {
	Value T      `json:"value"`
	Err   error  `json:"-"`
	Name  string `json:"name,omitempty"` // of the question or delegate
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
func (i *instance) argument(try *dispatch.Attempt, payload []byte, in any) error {
	req := try.Request()
	if req.After == nil {
		return decode(i.t.app.cfg.Codec, payload, in)
	}
	if j := req.After.Join; j != nil && j.All {
		return setAnswers(i.t.app, req, in)
	}
	r, ok := in.(answered)
	if !ok {
		return errors.New("the method continues after a wait for an event, so it must take a pawl.Result")
	}
	r.setAnswer(i.t.app, req.After.Name, &engine.Outcome{Value: req.Payload, Failure: req.After.Failure})
	return nil
}

// argumentAs is instance.argument into a new value, which stays off the heap if it is plain.
func argumentAs[In any](i *instance, try *dispatch.Attempt, payload []byte) (In, error) {
	if try.Request().After == nil {
		return decodeAs[In](i.t.app.cfg.Codec, payload)
	}
	var in In
	err := i.argument(try, payload, &in)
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
// it for the questions that are open.
func knowAnswerOf(argument reflect.Type) {
	if r, ok := reflect.TypeAssert[answered](reflect.New(argument)); ok {
		exactjson.Schema(r.answerType())
	} else if r := resultIn(argument); r != nil {
		exactjson.Schema(r.answerType())
	}
}

// tryAnswer answers engine.InquiryAnswer.
func tryAnswer(_ context.Context, _ *dispatch.Component, body []byte) ([]byte, error) {
	return nil, exactjson.TryAnswer(body)
}

// Batch says when a batch of events is complete: as soon as one of its limits is reached. The times count from the moments at
// which the events were sent, so events that have waited long enough come at once. Without both times, a batch has the events that
// are there when the first one has come.
type Batch struct {
	Most    int           // events, from 1 to 1,000. A batch also ends with the event that reaches 1 MiB
	Quiet   time.Duration // without a further event; 0 for no such limit
	Longest time.Duration // after the first event; 0 for no such limit
}

// ReceiveBatch lets a workflow wait for the events with a name, and returns at least one, in their order:
//
//	notes, err := pawl.ReceiveBatch[Note](ctx, "note", pawl.Batch{Most: 100, Quiet: 5 * time.Minute, Longest: time.Hour})
//
// It is one step, whatever the number of events. Further events wait for the next batch. With [Within] the batch ends at that time at the
// latest, and the error is [ErrExpired] if it has no event. If some events are no T, ReceiveBatch returns the others with [ErrBadPayload].
func ReceiveBatch[T any](ctx context.Context, name string, b Batch, opts ...AskOption) ([]T, error) {
	return AskBatch[T](ctx, name, b, opts...).Wait(ctx)
}

// AskBatch begins a [ReceiveBatch], and does not wait. It is for [Any] and [Question.Reply].
func AskBatch[T any](ctx context.Context, name string, b Batch, opts ...AskOption) *Question[[]T] {
	q := ask[T](ctx, func(try *dispatch.Attempt, ctx context.Context, name string, subject, example []byte, within time.Duration) (*dispatch.Question, error) {
		return try.AskBatch(ctx, name, subject, example, within, engine.Batch(b))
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
	noteDecoded[T](run, q.app, q.q, values...)
	return events, err
}
