package pawl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"reflect"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// Group runs parallel branches of a [Workflow], each with a result of type T. Create it with [Branches].
type Group[T any] struct {
	run    *dispatch.Run
	ctx    context.Context
	cancel context.CancelCauseFunc
	limit  int
	err    error // why the group cannot be used

	// The branch that has the turn uses these.
	queued  []func(error) // branches beyond the limit
	running int
	results []Result[T] // in the order of Go
	ended   []int       // the positions of the results that are there and not taken, in the order of their ends
	waiter  *dispatch.Handover
}

// Branches returns a group that runs parts of a workflow in parallel. Use it instead of goroutines or an errgroup,
// whose order would change in a replay. At most limit branches are active at a time; 0 means no limit.
//
//	g := pawl.Branches[Parcel](ctx, 10)
//	for _, item := range order.Items {
//		g.Go(func(ctx context.Context) (Parcel, error) { return pawl.ActOn(ctx, "ship", ship, item) })
//	}
//	parcels, err := g.Wait()
//
// The actions, calls and waits of the branches overlap, but their other code takes turns: one branch runs until it
// waits for Pawl, and a replay uses the same order. So branches may share variables without a mutex. They must not wait
// for each other with channels or locks.
//
// If the workflow returns while branches are still active, their waits return [ErrEnded].
func Branches[T any](ctx context.Context, limit int) *Group[T] {
	g := &Group[T]{run: runOf(ctx), limit: limit}
	if g.ctx, g.cancel = context.WithCancelCause(ctx); g.run == nil {
		g.err = misuse.New(ErrBadMethod, errors.New("Branches is for the function of a workflow: use goroutines in methods and actions"))
	}
	return g
}

// Go adds a branch. The branch starts when the calling code next waits. A branch may call Go too.
func (g *Group[T]) Go(f func(context.Context) (T, error)) {
	if g.err != nil {
		return
	}
	i := len(g.results)
	g.results = append(g.results, Result[T]{Err: errExited})
	g.queued = append(g.queued, func(err error) {
		defer g.end(i)
		var value T
		if err = cmp.Or(err, canceledBranch(g.ctx, g.run)); err == nil {
			value, err = f(g.ctx)
		}
		g.results[i] = Result[T]{Value: value, Err: err}
	})
	g.startNext()
}

// Wait waits for all branches, and returns their values in the order of the calls of Go. If a branch fails, the context
// of the others is canceled: their waits end, and they start no further step outside of [CleanUp]. Wait returns the
// first error once all branches have ended.
func (g *Group[T]) Wait() ([]T, error) {
	var first error
	for _, err := range g.Results() {
		if err != nil && first == nil {
			if first = err; !errors.Is(err, ErrEnded) { // after the panic of a branch, a cancellation would be recorded as the error of an open action
				g.cancel(errBranchCanceled)
			}
		}
	}
	values := make([]T, len(g.results))
	for i := range values {
		values[i] = g.results[i].Value
	}
	return values, first
}

// Results yields the result of each branch as it ends. Unlike with [Group.Wait], an error cancels no other branch. If
// you break out of the loop, the branches continue, and you can get the remaining results from Results or Wait. Only
// one branch at a time may wait for a group.
func (g *Group[T]) Results() iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		err := g.err
		for err == nil && g.running+len(g.ended) > 0 {
			if len(g.ended) == 0 {
				err = g.awaitEnd()
				continue
			}
			next := g.results[g.ended[0]]
			if g.ended = g.ended[1:]; !yield(next.Get()) {
				return
			}
		}
		if err != nil {
			yield(*new(T), err)
		}
	}
}

// Delegate runs a method of an actor as a child of the current [Workflow]. Use it instead of [Call] for work that may
// take long, because the parent waits on disk. For a child workflow, use [Workflow.Delegate].
//
//	total, err := pawl.Delegate(ctx, "bill", customer, (*Customer).Bill, month).Wait(ctx)
//
// The child starts when the parent next waits for anything, and runs once. The parent must wait for each child before
// it succeeds, with [Question.Wait], [All] or [Any]. If the child fails, the wait returns its error, and the child is
// not parked. Canceling the parent cancels its children. Retrying or resuming the parent also resumes a failed child,
// which repeats only the steps that were undone or ended with a declared error.
//
// The options are [Within], [After], [At], [Undo] and a [Declaration]. To pace many children, put a [Limit] on m. The
// name is returned as Result.Name. If Delegate itself fails, the wait and [Question.Err] return the error. That is
// [ErrDeadlock] if a caller holds the actor.
//
// One wait can have up to 10,000 children. In a method of an actor, Delegate returns [ErrBadMethod].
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

func (g *Group[T]) startNext() {
	if len(g.queued) > 0 && (g.limit <= 0 || g.running < g.limit) {
		g.running++
		g.run.Branch(g.queued[0])
		g.queued = g.queued[1:]
	}
}

func (g *Group[T]) end(i int) {
	g.running--
	if g.ended = append(g.ended, i); g.waiter != nil { // the waiter goes first, and may cancel the next branch
		g.waiter.Wake()
		g.waiter = nil
	}
	g.startNext()
}

func (g *Group[T]) awaitEnd() error {
	if g.waiter != nil {
		return misuse.New(ErrBadMethod, errors.New("two branches wait for one group: let one of them wait, and share its results"))
	}
	g.waiter = g.run.Rendezvous()
	err := g.waiter.Wait()
	g.run.LeaveIfResting()
	return err
}

var errBranchCanceled = fmt.Errorf("another branch of the group has failed: %w", context.Canceled)

// canceledBranch returns an error if ctx is that of a branch whose group has failed. The run may be nil.
func canceledBranch(ctx context.Context, run *dispatch.Run) error {
	if run != nil && ctx.Err() != nil && errors.Is(context.Cause(ctx), errBranchCanceled) {
		return errBranchCanceled
	}
	return nil
}

func (r *request) delegate(ctx context.Context, name string) (*dispatch.Question, error) {
	if r.hooks != nil {
		return hooked(ctx, *r, OpSend, func(r *request, ctx context.Context) (*dispatch.Question, error) { return r.delegate(ctx, name) })
	}
	return r.attempt.Delegate(ctx, name, r.call)
}

// resultIn returns a new Result of the type in a slice, or nil if t is no slice of results.
func resultIn(t reflect.Type) answered {
	if t.Kind() != reflect.Slice {
		return nil
	}
	r, _ := reflect.TypeAssert[answered](reflect.New(t.Elem()))
	return r
}

// setAnswers decodes the argument of a stored continuation that has waited for many, into the value to which in points.
func setAnswers(app *App, req *engine.Request, in any) error {
	results := reflect.ValueOf(in).Elem()
	if resultIn(results.Type()) == nil {
		return errors.New("the method continues after a wait for many, so it must take a slice of pawl.Result")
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
