package pawl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// Sleep lets a workflow wait for d, counted from the first time that the run came here. The name says why it sleeps, and
// operators see it. Sleep returns [ErrCanceled] after a cancel, and [ErrBadMethod] in a method of an actor.
func Sleep(ctx context.Context, name string, d time.Duration) error {
	_, err := Timer(ctx, name, After(d)).Wait(ctx)
	return err
}

// SleepUntil is [Sleep] until a time.
func SleepUntil(ctx context.Context, name string, t time.Time) error {
	_, err := Timer(ctx, name, At(t)).Wait(ctx)
	return err
}

// Timer begins a [Sleep], and does not wait. Pass it to [Any] or [All], or call its Wait.
func Timer(ctx context.Context, name string, end Delay) *Question[None] {
	o, err := stepOrigin(ctx, "Sleep")
	if err != nil {
		return &Question[None]{err: err}
	}
	run, err := o.try.RunFor(fmt.Sprintf("sleep (%q)", name), "continue with a delayed tell")
	if err != nil {
		return &Question[None]{err: o.app.placed(err)}
	}
	q, err := run.Sleep(ctx, name, end.moment())
	run.LeaveIfResting()
	return &Question[None]{app: o.app, q: q, err: o.app.placed(err)}
}

// Receive asks a question without a subject ([Ask]), and waits for its answer, such as an [Offer] with this name:
//
//	payment, err := pawl.Receive[Payment](ctx, "paid", pawl.Within(7*24*time.Hour))
//	if errors.Is(err, pawl.ErrExpired) { ... }
//
// A workflow waits on disk, for any time. In a method of an actor, see [Question.Wait].
func Receive[T any](ctx context.Context, name string, opts ...AskOption) (T, error) {
	return ask[T](ctx, (*dispatch.Attempt).AskForWait, name, nil, opts).Wait(ctx)
}

// Awaitable is a [Question] of any type: the result of [Ask], [Timer] or [Delegate].
type Awaitable interface {
	question() (*dispatch.Question, error)
}

func (q *Question[T]) question() (*dispatch.Question, error) {
	if q == nil || q.q == nil && q.err == nil {
		return nil, misuse(ErrBadMethod, errors.New("this Question is nil or a zero value: use the result of Ask, Timer or Delegate"))
	}
	return q.q, q.err
}

// All lets a workflow wait until all the questions, timers or delegates have their answers, and returns them in that
// order, each with its value or its error. The limits of [OnAll] hold for the delegates. After a cancel,
// All returns [ErrCanceled] when the delegates have ended.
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
			noteDecoded[T](dispatch.From(ctx).Run(), qs[i].app, qs[i].q, answers[i].Value)
		} else if answers[i].Failure == nil {
			qs[i].q.Reject(engine.FailureOf(r.Err).Message)
		}
	}
	return results, nil
}

// Any lets a workflow wait for the first answer, which may be an error, and returns the question that has it. Its Wait
// then returns at once:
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
// Which one was first is recorded, unlike the choice of a select. The other delegates are canceled as by [OnAny]. In edition 3, Any returns
// when they have ended, with their own delegates and their Finallys. The
// other timers and questions stay open, and the next Ask with the name of such a question continues it, with the earlier of
// their two expiries. Its answer also outlasts a tail call. A Timer with the name of an open timer begins anew, so keep a fixed
// deadline in a variable. See [Question.Close] for a question that is no longer needed.
func Any(ctx context.Context, qs ...Awaitable) (Awaitable, error) {
	_, first, err := await(ctx, "Any", qs)
	if err != nil {
		return nil, err
	}
	return qs[first], nil
}

// Close ends a question of a workflow that has lost an [Any]. Later answers get [ErrNotFound], Wait returns [ErrExpired], and the question
// no longer counts among the 256 open ones. An answer that has come already waits, as an [Offer], for the next question with the name.
// Close does nothing for a timer, and for a question whose answer the code has received. For a delegate it returns [ErrBadMethod].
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
			return nil, 0, misuse(ErrBadMethod, errors.New(what+" received a nil argument: pass the results of Ask, Timer or Delegate"))
		}
		j.Parts[i], err = qs[i].question()
	}
	if err != nil {
		return nil, 0, err
	}
	run, err := o.try.RunFor("wait for all or any in its code", "continue in another method when the answers are there")
	if err != nil {
		return nil, 0, o.app.placed(err)
	}
	if err := refuseDeadline(ctx, o.try); err != nil {
		return nil, 0, err
	}
	answers, first, err = run.Await(ctx, j)
	run.LeaveIfResting()
	return answers, first, o.app.placed(err)
}

// refuseDeadline returns an error if ctx has another deadline than its attempt.
func refuseDeadline(ctx context.Context, try *dispatch.Attempt) error {
	own, _ := try.Deadline()
	if deadline, has := ctx.Deadline(); has && !deadline.Equal(own) {
		return misuse(ErrBadMethod, errors.New("a workflow cannot wait with the deadline of a context, because each replay would restart the timeout: "+
			"use Within, or Any with a Timer"))
	}
	return nil
}
