package fit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/human"
	"github.com/pawl-go/pawl/internal/worker/rehearsal"
)

// atOnce is the number of runs that a rehearsal has in memory.
const atOnce = 32

// stallAfter is the time for which the code of a rehearsed run may make no step. A workflow's other runs are left out once
// atOnce have stalled, since each would take as long.
const stallAfter = 30 * time.Second

// SampleVariable names the sample of a check.
const SampleVariable = "PAWL_CHECK_SAMPLE"

// ParseSample reads the size of a sample. An empty text gives 0.
func ParseSample(text string) (int, error) {
	n, err := strconv.Atoi(text)
	if text != "" && (err != nil || n < 0) {
		return 0, &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf("the sample (%s) is a number of runs, or 0 for all, and not %q", SampleVariable, text)}
	}
	return n, nil
}

// Release is code whose workflows are rehearsed.
type Release struct {
	Code *rehearsal.Rehearser
	// Sample bounds the open runs of each workflow that are replayed, and likewise the parked ones; 0 for all.
	Sample int
	// Ignore lists the workflows ("order") that are left out, and the steps ("order.audit") that are no misfits.
	Ignore []string
	// Unbuilt lists the workflows of the release that Code lacks, since the application could not make their objects.
	Unbuilt []string
}

func (r *Release) newTally() (t tally) {
	for _, name := range r.Code.Workflows {
		t.language = r.Code.Languages[name]
	}
	return t
}

// RehearseFile replays a saved run. The code may take any time, as it does in a debugger.
func (r *Release) RehearseFile(ctx context.Context, file []byte) (*Rehearsal, error) {
	saved, err := engine.ParseSavedRun(file)
	if err != nil {
		return nil, err
	}
	forecast, err := r.Code.Rehearse(ctx, saved, 0)
	if err != nil {
		return nil, err
	}
	t := r.newTally()
	t.add(saved, forecast)
	return t.rehearsal(r.Ignore), nil
}

// Rehearse replays the open and parked runs of an engine, which it only reads.
func (r *Release) Rehearse(ctx context.Context, op engine.Operator) (*Rehearsal, error) {
	t := r.newTally()
	for _, workflow := range r.Code.Workflows {
		if slices.Contains(r.Ignore, workflow) {
			continue
		}
		ids, omitted, err := r.choose(ctx, op, workflow)
		if t.omitted += omitted; err == nil {
			err = r.replayAll(ctx, op, ids, &t)
		}
		if err != nil {
			return nil, fmt.Errorf("rehearse the runs of %s: %w", workflow, err)
		}
	}
	misfits, err := r.judgeUnbuilt(ctx, op, &t)
	if err != nil {
		return nil, err
	}
	found := t.rehearsal(r.Ignore)
	found.Misfits = append(found.Misfits, misfits...)
	return found, nil
}

// judgeUnbuilt returns a misfit for each of the Unbuilt that has open runs, and counts their runs as omitted.
func (r *Release) judgeUnbuilt(ctx context.Context, op engine.Operator, t *tally) (misfits []string, _ error) {
	for _, workflow := range r.Unbuilt {
		if slices.Contains(r.Ignore, workflow) {
			continue
		}
		open, parked, err := runsOf(ctx, op, workflow)
		if err != nil {
			return nil, fmt.Errorf("list the runs of %s: %w", workflow, err)
		}
		if t.omitted += len(open) + len(parked); len(open) > 0 {
			misfits = append(misfits, fmt.Sprintf("the check cannot build the workflow %s, which has %s. Pass a factory to the check, or start a Spring application "+
				"with --pawl.check. To deploy without a replay, add %q to the argument ignore of the check", workflow, counted(len(open), "open run"), workflow))
		}
	}
	return misfits, nil
}

// counted returns "1 run" or "1,200 runs".
func counted(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return human.Count(n) + " " + noun
}

// Check is Rehearse for the check before a deployment, which must also pass on an engine that cannot save runs.
// The summary begins with the number of replayed runs, so that a check of the wrong engine stands out.
func (r *Release) Check(ctx context.Context, op engine.Operator) (*Rehearsal, error) {
	found, err := r.Rehearse(ctx, op)
	if errors.Is(err, engine.ErrNoMethod) {
		found = &Rehearsal{Summary: "the open runs are not rehearsed: upgrade the engine's process"}
	} else if err != nil {
		return nil, err
	}
	replayed := 0
	for _, v := range found.Verdicts {
		replayed += v.Count
	}
	found.Summary = strings.TrimSpace("the check has replayed " + counted(replayed, "run") + "\n" + found.Summary)
	return found, nil
}

const notEnded = engine.StatusScheduled + "," + engine.StatusQueued + "," + engine.StatusRunning + "," + engine.StatusWaiting + "," +
	engine.StatusRetrying + "," + engine.StatusParked

func runsOf(ctx context.Context, op engine.Operator, workflow string) (open, parked []engine.ID, _ error) {
	for in, err := range op.Invocations(ctx, engine.Query{Type: workflow, Method: engine.WorkflowMethod, Status: notEnded, WithoutValues: true}) {
		switch {
		case err != nil:
			return nil, nil, err
		case !in.Request.IsRun():
		case in.Status == engine.StatusParked:
			parked = append(parked, in.Request.ID)
		default:
			open = append(open, in.Request.ID)
		}
	}
	return open, parked, nil
}

// choose returns the runs to replay. Their ids are hashes, so the lowest are a fair sample, and the same in the next check.
func (r *Release) choose(ctx context.Context, op engine.Operator, workflow string) (chosen []engine.ID, omitted int, _ error) {
	open, parked, err := runsOf(ctx, op, workflow)
	if err != nil {
		return nil, 0, err
	}
	for _, ids := range [][]engine.ID{open, parked} {
		if slices.SortFunc(ids, engine.ID.Compare); r.Sample > 0 && len(ids) > r.Sample {
			ids, omitted = ids[:r.Sample], omitted+len(ids)-r.Sample
		}
		chosen = append(chosen, ids...)
	}
	return chosen, omitted, nil
}

func (r *Release) replayAll(ctx context.Context, op engine.Operator, ids []engine.ID, t *tally) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var workers sync.WaitGroup
	var mu sync.Mutex // guards ids, stalls and t
	stalls := 0
	for range min(atOnce, len(ids)) {
		workers.Go(func() {
			mu.Lock()
			defer mu.Unlock()
			for len(ids) > 0 && stalls < atOnce && ctx.Err() == nil {
				id := ids[0]
				ids = ids[1:]
				mu.Unlock()
				saved, forecast, err := r.replay(ctx, op, id)
				mu.Lock()
				if err == nil {
					t.add(saved, forecast)
				} else if !errors.Is(err, engine.ErrNotFound) { // else the run has ended meanwhile
					fail(err)
				}
				if forecast.Kind == rehearsal.Stalls {
					stalls++
				}
			}
		})
	}
	workers.Wait()
	t.omitted += len(ids)
	return context.Cause(ctx)
}

func (r *Release) replay(ctx context.Context, op engine.Operator, id engine.ID) (saved *engine.SavedRun, f rehearsal.Forecast, err error) {
	b, err := op.Report(ctx, engine.Inquiry{Subject: engine.SubjectSaved, Invocation: id})
	if err == nil {
		saved, err = engine.ParseSavedRun(b)
	}
	if err == nil {
		f, err = r.Code.Rehearse(ctx, saved, stallAfter)
	}
	return saved, f, err
}
