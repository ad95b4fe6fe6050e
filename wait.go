package pawl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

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
// that arrived earlier is returned at once.
//
//	payment, err := pawl.Receive[Payment](ctx, "paid", pawl.Within(7*24*time.Hour))
//	if errors.Is(err, pawl.ErrExpired) { ... }
//
// A workflow waits on disk, for as long as it takes. For a timeout use [Within], not a context deadline. To wait for
// one of several things, use [Ask] with [Any]. In a method of an actor, see [Question.Wait].
func Receive[T any](ctx context.Context, name string, opts ...AskOption) (T, error) {
	return ask[T](ctx, (*dispatch.Attempt).AskForWait, name, nil, opts).Wait(ctx)
}

// Awaitable is a [Question] of any type: the result of [Ask], [Timer] or [Delegate].
type Awaitable interface {
	question() (*dispatch.Question, error)
}

func (q *Question[T]) question() (*dispatch.Question, error) {
	if q == nil || q.q == nil && q.err == nil {
		return nil, misuse.New(ErrBadMethod, errors.New("this pawl.Question is nil or a zero value: use the result of Ask, Timer or Delegate"))
	}
	return q.q, q.err
}

// All makes a workflow wait until all the given events, timers or children have a result. It returns the results in the
// order of qs, each with its own value or error, so check each one.
//
// The size limits of [OnAll] apply to the children. After a cancellation, All returns [ErrCanceled] once the children
// have ended.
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
// Children that lose are canceled, as with [OnAny]. Any returns once they have ended, along with their own children and
// each [Finally].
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
	run, err := o.attempt.RunFor("wait for all or any in its code", "continue in another method when the answers are there")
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
