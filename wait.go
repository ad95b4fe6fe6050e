package pawl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
	"github.com/pawl-go/pawl/internal/worker/recorded"
)

// Sleep pauses a workflow for d, which may be months. Unlike time.Sleep it survives restarts: the time counts from when
// the run first reached this call. The name says why the run sleeps, and operators see it.
//
//	if err := pawl.Sleep(ctx, "trial", 14*24*time.Hour); err != nil {
//		return "", err
//	}
//
// Sleep returns [ErrCanceled] if the run is canceled, and [ErrBadMethod] in a method of an actor.
func Sleep(ctx context.Context, name string, d time.Duration) error {
	_, err := Timer(ctx, name, After(d)).Wait(ctx)
	return err
}

// SleepUntil is [Sleep] until a time.
func SleepUntil(ctx context.Context, name string, t time.Time) error {
	_, err := Timer(ctx, name, At(t)).Wait(ctx)
	return err
}

// Timer starts a [Sleep] without blocking. Pass the result to [Any] to race it against an event, or to [All], or call
// its Wait.
func Timer(ctx context.Context, name string, end Delay) *Question[None] {
	o, err := stepOrigin(ctx, "Sleep")
	if err != nil {
		return &Question[None]{err: err}
	}
	run, err := o.attempt.RunFor(fmt.Sprintf("sleep (%q)", name), "move the rest into another method, and send it a delayed message with pawl.Tell and pawl.After")
	if err != nil {
		return &Question[None]{err: o.app.placed(err)}
	}
	q, err := run.Sleep(ctx, name, end.moment())
	run.LeaveIfResting()
	return &Question[None]{app: o.app, q: q, err: o.app.placed(err)}
}

// Receive waits for an event (signal) with the given name, and returns its value. Send the event with [Offer]; an event
// that arrived earlier is returned at once. The name is an [Event] of T, or a plain string.
//
//	payment, err := pawl.Receive[Payment](ctx, Paid, pawl.Within(7*24*time.Hour))
//	if errors.Is(err, pawl.ErrExpired) { ... }
//
// A workflow waits on disk, for as long as it takes. For a timeout use [Within], not a context deadline. To wait for
// one of several things, use [Ask] with [Any]. In a method of an actor, see [Question.Wait].
func Receive[T any, N EventName[T]](ctx context.Context, name N, opts ...AskOption) (T, error) {
	return ask[T](ctx, (*dispatch.Attempt).AskForWait, string(name), nil, opts).Wait(ctx)
}

// Awaitable is a [Question] of any type: the result of [Ask], [Timer] or [Delegate].
type Awaitable interface {
	question() (*dispatch.Question, error)
}

// All makes a workflow wait until all the given events, timers or children have a result. It returns the results in the
// order of qs, each with its own value or error, so check each one.
//
// The children's errors and their results below 64 KiB may have 4 MiB in total. Long errors are shortened. A value that
// is still too large becomes [ErrTooLarge], for which [OutcomeUnknown] is true. After a cancellation, All returns
// [ErrCanceled] once the children have ended.
func All[T any](ctx context.Context, qs ...*Question[T]) ([]Result[T], error) {
	parts := make([]Awaitable, len(qs))
	for i, q := range qs {
		parts[i] = q
	}
	answers, _, err := await(ctx, "All", parts)
	if err != nil {
		return nil, err
	}
	results := make([]Result[T], len(answers))
	for i := range answers {
		if r := &results[i]; qs[i].q.IsDelegate() {
			r.Name = answers[i].Name
			r.Value, r.Err = stepResultOf[T](ctx, qs[i].app, &answers[i].Outcome)
		} else if qs[i].decodeBatch != nil && answers[i].Failure == nil {
			r.Name = answers[i].Name
			r.Value, r.Err = qs[i].decodeBatch(dispatch.From(ctx).Run(), qs[i], answers[i].Value)
		} else if r.setAnswer(qs[i].app, answers[i].Name, &answers[i].Outcome); r.Err == nil {
			recorded.NoteDecoded[T](dispatch.From(ctx).Run(), qs[i].app.values, qs[i].q, answers[i].Value)
		} else if answers[i].Failure == nil {
			qs[i].q.Reject(engine.FailureOf(r.Err).Message)
		}
	}
	return results, nil
}

// Any makes a workflow wait for the first of several events, timers or children, and returns the winner. Use it instead
// of select, because Pawl records the winner for replays. The winner's Wait then returns its value or error at once:
//
//	paid, late := pawl.Ask[Payment](ctx, "paid", nil), pawl.Timer(ctx, "grace", pawl.After(time.Hour))
//	switch first, err := pawl.Any(ctx, paid, late); first {
//	case paid:
//		payment, err := paid.Wait(ctx)
//	case late:
//	default:
//		return err
//	}
//
// Children that lose are canceled. Any returns once they have ended, along with their own children and each [Finally].
// If such a child succeeds anyway, Pawl runs its [Undo], or lists it in `pawl problems` if it has none.
//
// Timers and waits for events that lose stay open. The next [Ask] with the same name continues such a wait, with the
// earlier of the two timeouts, and its event also survives a tail call. Call [Question.Close] if you no longer need the
// wait. A [Timer] with the name of an open timer starts over, so keep a fixed deadline in a variable.
func Any(ctx context.Context, qs ...Awaitable) (Awaitable, error) {
	_, first, err := await(ctx, "Any", qs)
	if err != nil {
		return nil, err
	}
	return qs[first], nil
}

// Close ends a workflow's wait for an event that you no longer need, for example after it lost an [Any]. The wait then
// no longer counts against the limit of 256 open waits. A later [Answer] gets [ErrNotFound], and Wait returns
// [ErrExpired]. An event that has already arrived is buffered for the next wait with that name.
//
// Close does nothing for a timer, or if your code has already received the event. For a child it returns
// [ErrBadMethod].
func (q *Question[T]) Close(ctx context.Context) error {
	o, err := stepOrigin(ctx, "Close")
	asked, unasked := q.question()
	if err = cmp.Or(err, unasked); err != nil {
		return err
	}
	err = asked.Close()
	o.run().LeaveIfResting()
	return o.app.placed(err)
}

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
// A method of an actor can have 32 open waits, which are withdrawn when it ends.
func Ask[T any, N EventName[T]](ctx context.Context, name N, subject any, opts ...AskOption) *Question[T] {
	return ask[T](ctx, (*dispatch.Attempt).Ask, string(name), subject, opts)
}

// AskOption is the result of [Within]. It is an option of [Ask] and [Receive], and a [SendOption].
type AskOption struct{ within time.Duration }

// Within sets a timeout on a wait for an event. If no event arrives within d, by the wall clock, the wait returns
// [ErrExpired]. A d of 0 or less expires at once. Without Within, the wait never expires.
//
//	payment, err := pawl.Receive[Payment](ctx, Paid, pawl.Within(24*time.Hour))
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
// the method stays in memory. For longer waits write a workflow. If the method has made a [Tell], Wait returns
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

// Result is the value or the error of one wait or branch. [All] returns results, and the method of [Defer]
// takes one as its argument. Err is [ErrExpired], [ErrCanceled], the error of a child, or [ErrBadPayload]
// for an event that does not decode as T.
type Result[T any] struct {
	Value T      `json:"value"`
	Err   error  `json:"-"`
	Name  string `json:"name,omitempty"` // of the event or child
}

// Get returns Value and Err.
func (r Result[T]) Get() (T, error) { return r.Value, r.Err }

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
func ReceiveBatch[T any, N EventName[T]](ctx context.Context, name N, b Batch, opts ...AskOption) ([]T, error) {
	return AskBatch[T](ctx, name, b, opts...).Wait(ctx)
}

// AskBatch is [ReceiveBatch] without blocking. Use it to pass the wait to [Any], or to reply with [Question.Reply].
func AskBatch[T any, N EventName[T]](ctx context.Context, name N, b Batch, opts ...AskOption) *Question[[]T] {
	q := ask[T](ctx, func(attempt *dispatch.Attempt, ctx context.Context, name string, subject, example []byte, within time.Duration) (*dispatch.Question, error) {
		return attempt.AskBatch(ctx, name, subject, example, within, engine.Batch(b))
	}, string(name), nil, opts)
	return &Question[[]T]{app: q.app, q: q.q, err: q.err, decodeBatch: decodeBatch[T]}
}

func (q *Question[T]) question() (*dispatch.Question, error) {
	if q == nil || q.q == nil && q.err == nil {
		return nil, misuse.New(ErrBadMethod, errors.New("this pawl.Question is nil or a zero value: use the result of Ask, Timer or Delegate"))
	}
	return q.q, q.err
}

func await(ctx context.Context, what string, qs []Awaitable) (answers []engine.Answered, first int, err error) {
	o, err := stepOrigin(ctx, what)
	j := &dispatch.Join{All: what != "Any", Parts: make([]*dispatch.Question, len(qs))}
	for i := 0; i < len(qs) && err == nil; i++ {
		if qs[i] == nil {
			return nil, 0, misuse.New(ErrBadMethod, errors.New(what+" received a nil argument: pass the results of Ask, Timer or Delegate"))
		}
		j.Parts[i], err = qs[i].question()
	}
	if err != nil {
		return nil, 0, err
	}
	run, err := o.attempt.RunFor("wait for all or any in its code", "wait for each event with its Wait")
	if err != nil {
		return nil, 0, o.app.placed(err)
	}
	if err := refuseDeadline(ctx, o.attempt); err != nil {
		return nil, 0, err
	}
	answers, first, err = run.Await(ctx, j)
	run.LeaveIfResting()
	return answers, first, o.app.placed(err)
}

// refuseDeadline returns an error if ctx has another deadline than its attempt.
func refuseDeadline(ctx context.Context, attempt *dispatch.Attempt) error {
	own, _ := attempt.Deadline()
	if deadline, has := ctx.Deadline(); has && !deadline.Equal(own) {
		return misuse.New(ErrBadMethod, errors.New("a workflow cannot wait with the deadline of a context, because each replay would restart the timeout: "+
			"to limit the wait, use Within, or Any with a Timer"))
	}
	return nil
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

func (o AskOption) callOption(c dispatch.Call) dispatch.Call { return o.tellOption(c) }

func (o AskOption) tellOption(c dispatch.Call) dispatch.Call {
	c.Within = o.within
	return c
}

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
