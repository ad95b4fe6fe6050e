package gosdk

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/pawltest"
)

const stopJob pawl.UndoFunc[pawl.None, pawl.None] = "stop job"

// renderFarm is a provider that never finishes its first job.
type renderFarm struct {
	outside
	jobs     int
	keys     map[string]bool
	firstJob error // is the answer to a poll
}

func (f *renderFarm) render(ctx context.Context) (string, error) {
	f.keys[pawl.StepID(ctx)] = true
	job, err := pawl.SavedProgress[string](ctx)
	if job == "" && err == nil {
		f.jobs++
		job = fmt.Sprint("job ", f.jobs)
		err = pawl.CommitProgress(ctx, job)
	}
	if job == "job 1" && err == nil {
		err = f.firstJob
	}
	return job, err
}

func (f *renderFarm) stop(ctx context.Context) (string, error) {
	job, err := pawl.UndoneProgress[string](ctx)
	if err != nil {
		return "", err
	}
	return f.pay(ctx, "stop "+job)
}

// farmDesk has the same action and undo in methods.
type farmDesk struct{ farm *renderFarm }

var aFarmDesk = pawl.Actor[*farmDesk]("d")

func (d *farmDesk) Render(ctx context.Context, _ int) (string, error) {
	return pawl.Act(ctx, "render", d.farm.render)
}

func (d *farmDesk) Stop(ctx context.Context, _ int) (string, error) {
	return pawl.Act(ctx, "stop", d.farm.stop)
}

func hostFarm(w *pawltest.World, firstJob error, code func(context.Context, *renderFarm) (string, error)) *renderFarm {
	f := &renderFarm{keys: map[string]bool{}, firstJob: firstJob}
	w.Host(func(app *pawl.App) {
		pawl.DefaultPolicy(app, pawl.Backoff{Attempts: 10})
		pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) { return code(ctx, f) })
		pawl.RegisterWorkflow(app, aChild, func(ctx context.Context, _ int) (string, error) { return pawl.Act(ctx, "stop", f.stop) })
		pawl.RegisterFunc(app, func(string) *farmDesk { return &farmDesk{f} })
		pawl.RegisterUndo(app, stopJob, func(ctx context.Context, _ pawl.None, _ string, _ *pawl.None) error {
			_, err := f.stop(ctx)
			return err
		})
	})
	return f
}

var errJobRuns = pawl.RetryAfter(errors.New("the job is not done"), time.Hour)

func TestAnUndoReadsTheProgressOfItsAction(t *testing.T) {
	t.Parallel()
	for name, undo := range map[string]*pawl.UndoOption{
		"a function": stopJob.Undo(), "a method": pawl.Undo(aFarmDesk, (*farmDesk).Stop, 0), "a workflow": pawl.Undo(aChild.Ref("c"), aChild.Run, 0),
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				f := hostFarm(w, errJobRuns, func(ctx context.Context, f *renderFarm) (string, error) {
					return pawl.Act(ctx, "render", f.render, undo)
				})
				aFlow.Start(w.Context(), "a", 0)
				w.Advance(90 * time.Minute)
				w.Crash()
				wantCancel(w, true)
				wantNoError(w, aFlow.WaitUndos(w.Context(), "a"))
				f.want(w, "stop job 1")
			})
		})
	}
}

func TestAnOperatorClearsTheProgressOfALostJob(t *testing.T) {
	t.Parallel()
	inRun := func(ctx context.Context, f *renderFarm) (string, error) { return pawl.Act(ctx, "render", f.render) }
	inCall := func(ctx context.Context, _ *renderFarm) (string, error) {
		return pawl.Call(ctx, aFarmDesk, (*farmDesk).Render, 0)
	}
	redo := func(a *pawl.Admin, ctx context.Context, id string) error { return a.Redo(ctx, id, "", nil) }
	lost := errors.New("no such job")
	for name, c := range map[string]struct {
		code   func(context.Context, *renderFarm) (string, error) // nil for a method
		answer error
		act    func(*pawl.Admin, context.Context, string) error
	}{
		"the retry of a run":            {inRun, errJobRuns, (*pawl.Admin).TryNow},
		"the retry of a method":         {nil, errJobRuns, (*pawl.Admin).TryNow},
		"the resume of a run":           {inRun, lost, (*pawl.Admin).Resume},
		"the resume of a method":        {nil, lost, (*pawl.Admin).Resume},
		"the redo of an open run":       {inRun, errJobRuns, redo},
		"the redo of a failed run":      {inRun, pawl.Final(lost), redo},
		"the redo behind a failed call": {inCall, pawl.Final(lost), redo},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				f := hostFarm(w, c.answer, c.code)
				var id string
				if c.code != nil {
					id = aFlow.Start(w.Context(), "a", 0).ID()
				} else {
					id = pawl.Go(w.Context(), aFarmDesk, (*farmDesk).Render, 0).ID()
				}
				w.Advance(30 * time.Minute)
				if err := c.act(w.Admin(), engine.WithClearProgress(w.Context(), []string{"rendre"}), id); err == nil {
					w.Error("a name without progress is accepted")
				}
				wantNoError(w, c.act(w.Admin(), engine.WithClearProgress(w.Context(), []string{"rend*"}), id))
				w.Advance(time.Hour) // a redo keeps the wait for the next attempt
				if in, err := w.Admin().Invocation(w.Context(), id); in.Status != pawl.StatusDone || f.jobs != 2 || len(f.keys) != 1 {
					w.Errorf("it is %s (%s, %v) after %d jobs with the keys %v", in.Status, in.Why, err, f.jobs, f.keys)
				}
			})
		})
	}
}
