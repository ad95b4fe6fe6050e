package karrun

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/kar"
	"github.com/pawl-go/pawl/internal/test/crash"
	"github.com/pawl-go/pawl/internal/test/examples/counterrun"
)

// Children are the child processes of the scenes.
var Children = map[string]crash.App{"latch": latch, "callback": callback, "cancellation": cancellation, "counter": counterrun.Child}

// kindNote begins a line of a child that the parent shows.
const kindNote = "note"

// taskWaits is the line at which the scene "cancellation" is killed.
const taskWaits = "Task waits in the callee's queue"

// notes prints each note, and stops at the one at which the job is to be killed.
func notes(job crash.Job, report *crash.Reporter) kar.Note {
	return func(ctx context.Context, format string, args ...any) {
		line := fmt.Sprintf(format, args...)
		fmt.Println(kindNote, line)
		report.StopAt(ctx, job, line)
	}
}

// host hosts the actors while client runs. The client dies with them, so its calls need
// keys: the next life then waits for the same invocation, and does not begin another.
func host(ctx context.Context, job crash.Job, note kar.Note, client func(context.Context, *pawl.App) error) error {
	app, err := kar.Open(ctx, job.Engine(), note, kar.RegisterLatch, kar.RegisterCaller, kar.RegisterCallee)
	if err != nil {
		return err
	}
	return errors.Join(client(app.Context(ctx), app), app.Close())
}

func latch(ctx context.Context, job crash.Job, report *crash.Reporter) error {
	note, numbers := notes(job, report), []int{7, 42}
	job.Units, job.Window = len(numbers), 1
	return host(ctx, job, note, func(ctx context.Context, _ *pawl.App) error {
		return job.Dispatch(ctx, report, func(ctx context.Context, unit int) error {
			old, err := pawl.Call(ctx, pawl.Actor[*kar.Latch]("x"), (*kar.Latch).Swap, numbers[unit], pawl.Key(strconv.Itoa(unit)))
			if err == nil {
				note(ctx, "the caller gets %d", old)
			}
			return err
		})
	})
}

func callback(ctx context.Context, job crash.Job, report *crash.Reporter) error {
	note := notes(job, report)
	return host(ctx, job, note, func(ctx context.Context, _ *pawl.App) error {
		attempt, err := beginMain(ctx).Wait(ctx)
		if err == nil {
			note(ctx, "the caller gets the result of attempt %d", attempt)
		}
		return err
	})
}

func beginMain(ctx context.Context) *pawl.Future[int] {
	return pawl.Go(ctx, pawl.Actor[*kar.Caller]("x"), (*kar.Caller).Main, pawl.None{}, pawl.Key("main"))
}

func cancellation(ctx context.Context, job crash.Job, report *crash.Reporter) error {
	if job.StopAt != "" {
		return queueTask(ctx, job, notes(job, report))
	}
	note := notes(job, report)
	// The retries of Busy and Main have no order, so the scene leaves out the line of Busy.
	withoutBusy := func(ctx context.Context, format string, args ...any) {
		if format != kar.BusyNote {
			note(ctx, format, args...)
		}
	}
	return host(ctx, job, withoutBusy, func(ctx context.Context, app *pawl.App) error {
		if _, err := beginMain(ctx).Wait(ctx); err != nil {
			return err
		}
		for in, err := range app.Admin().Invocations(ctx, pawl.Query{Status: pawl.StatusCanceled}) {
			if err != nil {
				return err
			}
			note(ctx, "the engine lists a call as %s", in.Why)
		}
		return nil
	})
}

// queueTask lets Busy hold the callee until the process is killed, and lets Main call Task meanwhile.
func queueTask(ctx context.Context, job crash.Job, note kar.Note) error {
	busy := make(chan struct{})
	holding := func(ctx context.Context, format string, args ...any) {
		note(ctx, format, args...)
		if format == kar.BusyNote {
			close(busy)
			<-ctx.Done()
		}
	}
	return host(ctx, job, holding, func(ctx context.Context, app *pawl.App) error {
		if err := pawl.Tell(ctx, pawl.Actor[*kar.Callee]("x"), (*kar.Callee).Busy, pawl.None{}); err != nil {
			return err
		}
		select {
		case <-busy:
		case <-ctx.Done():
			return ctx.Err()
		}
		if err := beginMain(ctx).Err(); err != nil {
			return err
		}
		if err := awaitTask(ctx, app); err != nil {
			return err
		}
		note(ctx, taskWaits)
		return nil
	})
}

// awaitTask waits until the engine has recorded an invocation of Task.
func awaitTask(ctx context.Context, app *pawl.App) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for {
		for _, err := range app.Admin().Invocations(ctx, pawl.Query{Type: "Callee", Method: "Task"}) {
			return err
		}
		select {
		case <-time.After(5 * time.Millisecond):
		case <-ctx.Done():
			return fmt.Errorf("wait for an invocation of Task: %w", ctx.Err())
		}
	}
}
