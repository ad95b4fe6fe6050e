package rehearsal

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// Forecast says what the next attempt of a run would do.
type Forecast struct {
	Kind   ForecastKind
	Added  []string // the names of the new steps that it would run before its frontier
	Step   string   // the name of the step at which it would stop or differ, if there is one
	Reason string   // is the same for all runs with this kind of difference
	Detail string   // describes the difference or the error of this run, without the values of a conflict
	Values string   // see replay.Conflict.Values

	question error // see replay.Run.WouldAsk
}

// ForecastKind classifies a Forecast. Users see these words.
type ForecastKind string

// The kinds.
const (
	GoesOn  ForecastKind = "goes_on"
	NewStep ForecastKind = "new_step"
	Parks   ForecastKind = "parks"
	Fails   ForecastKind = "fails"
	Unknown ForecastKind = "unknown" // the code needs something that is not in the record
	Stalls  ForecastKind = "stalls"
)

// Rehearse replays a run until it only waits, or ends. The run Stalls if its code makes no step for stallAfter; 0 is for never.
func (x *Rehearser) Rehearse(ctx context.Context, saved *engine.SavedRun, stallAfter time.Duration) (Forecast, error) {
	j, err := x.judge(ctx, saved, stallAfter, false)
	if j.question != nil && j.Kind == NewStep && j.Added != nil {
		return Forecast{Kind: Parks, Step: j.Added[0], Reason: "a new step would run after its clean-up", Detail: j.question.Error()}, err
	}
	if err != nil || j.Kind != Parks {
		return j.Forecast, err
	}
	all, err := x.Differences(ctx, saved, stallAfter)
	if err == nil {
		j.Detail = all.AddedTo(j.Detail, append(slices.Clip(all.Runs), j.Step))
	}
	if j.Conflict != nil && j.Conflict.Reason == replay.InputDiffers {
		j.Detail += ". " + replay.UnrepeatableInput
	}
	return j.Forecast, err
}

// mostRestarts bounds the restarts of the pass lentResults, each of which finds the owner of one record.
const mostRestarts = 8

// never stands for a time-out of 0.
const never = 100 * 365 * 24 * time.Hour

// pass plays a new pass and its restarts, and returns the last of them, which has the forecast.
func (x *Rehearser) pass(ctx context.Context, p *Pass) (*Pass, error) {
	saved := p.saved
	if !slices.Contains(x.Workflows, saved.Workflow) {
		return nil, &engine.Error{Code: engine.ErrNoHost, Err: fmt.Errorf("the saved run is one of the workflow %q, and the code has only %q", saved.Workflow, x.Workflows)}
	}
	p.delivery, p.stallAfter = saved.Delivery(), cmp.Or(p.stallAfter, never)
	own := slices.Index(saved.Releases, x.Version)
	p.delivery.FromNewer = own >= 0 && slices.Index(saved.Releases, saved.Release) > own
	p.delivery.FromOther = saved.Release != x.Version && slices.Contains(saved.Releases, saved.Release)
	p.calls, p.delegates = map[engine.ID]*engine.Outcome{}, map[string]*engine.Outcome{}
	for _, m := range saved.Calls {
		p.calls[m.ID] = m.Result
	}
	owners := cmp.Or(p.owners, &ownerSearch{})
	for {
		p.host, p.isBug, p.owners, p.decides = x.NewHost(p), x.IsBug, owners, x.Decides
		next, err := p.play(ctx, x.Values)
		if next == nil || err != nil || p.kind == lentResults && p.restarts == mostRestarts {
			return p, err
		}
		if owners.isNeeded && owners.found == nil {
			if owners.found, err = x.FindOwners(ctx, saved, p.stallAfter); err != nil {
				return nil, err
			}
		}
		p = next
	}
}

// play makes one attempt. It returns the next pass if the replay has to begin again.
func (p *Pass) play(ctx context.Context, values func() large.Place) (*Pass, error) {
	p.stalled, p.over = time.NewTimer(p.stallAfter), make(chan *Pass, 1)
	if err := p.host.Join(ctx, &session{pass: p, values: values, ids: engine.NewSeries(engine.Random)}); err != nil {
		return nil, err
	}
	closing, abandon := context.WithCancel(ctx)
	defer abandon()
	defer p.close(closing)
	p.host.Deliver(p.delivery)
	select {
	case next := <-p.over:
		return next, nil
	case <-p.stalled.C:
		abandon() // the code may never return
		p.interrupt(func() { p.stall(p.stallAfter) })
		return nil, nil
	case <-ctx.Done():
		p.interrupt(func() {})
		return nil, context.Cause(ctx)
	}
}

func (p *Pass) close(ctx context.Context) {
	_ = p.host.Close(ctx) // the code has been abandoned
	p.host.Lock()
	defer p.host.Unlock()
	for _, t := range []*time.Timer{p.stalled, p.unordered} {
		if t != nil {
			t.Stop()
		}
	}
}
