package pawl

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// Delegate makes a method of an actor the child of a [Workflow], for work that may take long. It returns a question whose answer
// is the method's result. For a child that is a workflow, use [Workflow.Delegate].
//
//	total, err := pawl.Delegate(ctx, "bill", customer, (*Customer).Bill, month).Wait(ctx)
//
// Delegates start at the run's next wait of any kind, and each runs once. The run waits for them on disk, with [Question.Wait],
// [All] or [Any], and must wait for each before it succeeds. An error of a delegate is its answer, and is not parked. A cancel of
// the run reaches its delegates. A retry or a resume of the run resumes a failed delegate, which repeats only its refused and
// undone steps.
//
// The options are [Within], [After], [At], [Undo] and a [Declaration]. A limit on m paces the delegates. The name comes back as
// Result.Name. An error of Delegate is returned by the wait, and by [Question.Err]. It is [ErrDeadlock] for an actor that a
// caller holds.
//
// A method can make up to 10,000 delegates too, and must then end with [OnAll], [OnAny] or [OnAnswer] for all of them. They
// start when the method's outcome is recorded, all or none. If the attempts of such a delegate are given up, its answer is [ErrParked].
func Delegate[A, In, Out any](
	ctx context.Context, name string, to Ref[A], m func(A, context.Context, In) (Out, error), in In, opts ...TellOption,
) *Question[Out] {
	if _, err := stepOrigin(ctx, "Delegate"); err != nil {
		return &Question[Out]{err: err}
	}
	var undo *UndoOption
	opts = slices.DeleteFunc(slices.Clone(opts), func(o TellOption) bool {
		u, is := o.(*UndoOption)
		undo = cmp.Or(u, undo)
		return is
	})
	r, err := prepare(ctx, to, m)
	if err == nil {
		err = cmp.Or(r.inFlow(), r.encode(in), r.applyTell(opts), undo.fits(reflect.TypeFor[In](), reflect.TypeFor[Out]()))
	}
	if err == nil {
		r.call.Undo, err = undo.call(ctx)
	}
	if err != nil {
		return &Question[Out]{err: err}
	}
	q, err := r.delegate(ctx, name)
	r.run().LeaveIfResting()
	return &Question[Out]{app: r.app, q: q, err: r.app.placed(err)}
}

func (r *request) delegate(ctx context.Context, name string) (*dispatch.Question, error) {
	if r.hooks != nil {
		return hooked(ctx, *r, OpSend, func(r *request, ctx context.Context) (*dispatch.Question, error) { return r.delegate(ctx, name) })
	}
	return r.try.Delegate(ctx, name, r.call)
}

// OnAll ends the method as [OnAnswer] does, and continues with m when all the questions and delegates have their
// answers. m gets them in the given order, each with its value or its error. Until then the invocation is on disk,
// and [Future.Status] shows how many are answered.
//
// After a cancel, m runs when the delegates have ended: those that had not finished have [ErrCanceled]. The answers
// have 4 MiB in all. Long errors are shortened to fit; a value that still has no room becomes [ErrTooLarge], for which
// [OutcomeUnknown] is true. A step has at most 32 open questions.
func OnAll[A, T, Out any](ctx context.Context, qs []*Question[T], m func(A, context.Context, []Result[T]) (Out, error)) (out Out, err error) {
	r, wait, err := prepareJoin(ctx, "OnAll", qs, m)
	if err == nil {
		err = r.tail(ctx, None{}, wait)
	}
	return out, err
}

// OnAny ends the method as [OnAnswer] does, and continues with m at the first answer, which may be an error.
// Result.Name says whose it is. The other questions are withdrawn, and the other delegates are cancelled; one that
// succeeds all the same is taken back by its [Undo], or else reported to operators.
func OnAny[A, T, Out any](ctx context.Context, qs []*Question[T], m func(A, context.Context, Result[T]) (Out, error)) (out Out, err error) {
	r, wait, err := prepareJoin(ctx, "OnAny", qs, m)
	if err == nil {
		err = r.tail(ctx, None{}, wait)
	}
	return out, err
}

// prepareJoin returns the request of the next step, and the option by which it waits.
func prepareJoin[A, T, In, Out any](
	ctx context.Context, what string, qs []*Question[T], m func(A, context.Context, In) (Out, error),
) (request, []TailOption, error) {
	o, err := stepOrigin(ctx, what)
	if err != nil {
		return request{}, nil, err
	}
	join := &dispatch.Join{All: what == "OnAll", Parts: make([]*dispatch.Question, len(qs))}
	for i, q := range qs {
		if q == nil || q.q == nil && q.err == nil {
			return request{}, nil, misuse(ErrTailMisuse, errors.New(what+" received a Question that is nil or a zero value: pass the results of Ask or Delegate"))
		}
		if join.Parts[i] = q.q; q.err != nil {
			return request{}, nil, q.err
		}
	}
	r, err := prepare(ctx, Ref[A](o.try.Self()), m)
	return r, []TailOption{tailFunc(func(t dispatch.Tail) dispatch.Tail { t.Join, t.Payload = join, nil; return t })}, err
}

// resultIn returns a new Result of the type in a slice, or nil if t is no slice of results.
func resultIn(t reflect.Type) answered {
	if t.Kind() != reflect.Slice {
		return nil
	}
	r, _ := reflect.TypeAssert[answered](reflect.New(t.Elem()))
	return r
}

// setAnswers decodes the argument of a step after OnAll into the value to which in points.
func setAnswers(app *App, req *engine.Request, in any) error {
	results := reflect.ValueOf(in).Elem()
	if resultIn(results.Type()) == nil {
		return errors.New("the method continues after OnAll, so it must take a slice of pawl.Result")
	}
	if f := req.After.Failure; f != nil {
		return errorOf(f)
	}
	all, err := engine.DecodeAnswers(req.Payload)
	results.Set(reflect.MakeSlice(results.Type(), len(all), len(all)))
	for i := range all {
		r, _ := reflect.TypeAssert[answered](results.Index(i).Addr())
		r.setAnswer(app, all[i].Name, &all[i].Outcome)
	}
	return err
}
