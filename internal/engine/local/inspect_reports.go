package local

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
	"github.com/pawl-go/pawl/internal/report"
)

// Report implements engine.Operator.
func (o operator) Report(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	if err := o.e.enterRead(); err != nil {
		return nil, err
	}
	defer o.e.reads.Done()
	v, err := o.e.report(ctx, &q)
	if err != nil {
		return nil, err
	}
	return json.Marshal(v)
}

func (e *Engine) report(ctx context.Context, q *engine.Inquiry) (any, error) {
	switch q.Subject {
	case engine.SubjectCounts:
		return e.views.Count(ctx, &q.Query)
	case engine.SubjectStats:
		if q.Part {
			return e.readMeter().StatsPart(q.Window, q.Query.Type), nil
		}
		return e.readMeter().Stats(q.Window, q.Query.Type), nil
	case engine.SubjectRetention:
		return e.views.Retention(e.set.history, e.set.historyBytes), nil
	case engine.SubjectIndexes:
		return e.reportIndexes(ctx)
	case engine.SubjectHistory:
		return e.views.History(ctx, q.Invocation)
	case engine.SubjectStory:
		if q.Invocation.IsZero() {
			return e.views.ActorStory(ctx, engine.Actor{Type: q.Query.Type, ID: q.Query.ID})
		}
		return e.views.Story(ctx, q.Invocation)
	case engine.SubjectSteps:
		return e.views.Timeline(ctx, q.Invocation)
	case engine.SubjectValue:
		return e.views.Value(ctx, q.Invocation, *cmp.Or(q.Value, &engine.ValueName{Part: engine.PartInput}))
	case engine.SubjectIndexed:
		return e.indexedFields(q.Query.Type, q.Actors)
	case engine.SubjectUndos:
		return e.owedBy(ctx, q.Invocations)
	case engine.SubjectReach:
		return e.reachOf(q.Invocations)
	case engine.SubjectErasure:
		return e.erase(ctx, q)
	case engine.SubjectRemains:
		return e.views.Remains(ctx, q.Query.Labels, q.NamedActors())
	case engine.SubjectSearch:
		return e.views.Search(ctx, q.Query.Key, q.All)
	case engine.SubjectActor:
		return e.views.ActorHistory(ctx, engine.Actor{Type: q.Query.Type, ID: q.Query.ID}, q.All)
	case engine.SubjectSchedules:
		return e.schedules(&q.Query, q.Reminders)
	case engine.SubjectReminders:
		return e.pageOfReminders(ctx, q.Query.Type, q.From, max(1, q.Query.Limit))
	case engine.SubjectFirings:
		return e.pastFirings(ctx, q.Query.Type, q.Actors)
	case engine.SubjectLimits:
		return e.limits(), nil
	case engine.SubjectReleases:
		return e.releases(ctx, q.Part)
	case engine.SubjectWorkflows:
		return e.views.Workflows(ctx, q.Query.Type, q.Window)
	case engine.SubjectSaved:
		return e.savedRun(q.Invocation)
	case engine.SubjectUses:
		return views.Uses(ctx, source{operator{e: e}}, q.Query.Type, q.From)
	case engine.SubjectMembers:
		e.mu.Lock()
		defer e.mu.endRead()
		return e.mu.flow.Comings, nil
	case engine.SubjectWaits:
		return e.views.WaitsAt(q.At)
	case engine.SubjectTotals:
		t := e.views.Totals(e.readMeter)
		t.Limits, t.Faults = e.limits().Items, len(e.listFaults())
		t.Replicated = e.set.durabilityName() == "replicated"
		return t, nil
	case engine.SubjectProblems:
		return e.problems(), nil
	case engine.SubjectActors:
		return e.views.ActorsWith(ctx, &q.Query, q.From)
	}
	return nil, &engine.Error{Code: engine.ErrNoMethod, Err: fmt.Errorf("the engine has no report %q: upgrade its process", q.Subject)}
}

// schedules lists the reminders and delayed tells that are due next. One that moves in the heap
// while the mutex is shared may be missed, or counted twice.
func (e *Engine) schedules(q *engine.Query, onlyReminders bool) (*report.Schedules, error) {
	out := &report.Schedules{Items: []report.Schedule{}}
	limit := max(1, q.Limit)
	var end time.Time // if set, limit of them are not later
	trim := func() {
		slices.SortStableFunc(out.Items, func(a, b report.Schedule) int { return a.Due.Compare(b.Due) })
		if len(out.Items) >= limit {
			out.Items, end = out.Items[:limit], out.Items[limit-1].Due
		}
	}
	shorten := func(s *report.Schedule) {
		if s.InputLarge == nil {
			s.Input, s.InputLarge = report.Short(s.Input)
		}
	}
	add := func(it flow.DueItem) {
		count := &out.Tells
		if it.Reminder != nil {
			count = &out.Reminders
		}
		if q.HasActor(it.Actor()) && (it.Reminder != nil || !onlyReminders) {
			*count++
			if end.IsZero() || it.When.Before(end) {
				out.Items = append(out.Items, it.Schedule())
			}
		}
	}
	tells, reminders, err := e.storedTimers(q, onlyReminders, func(it flow.DueItem) {
		add(it)
		if n := len(out.Items); n > 0 && len(out.Items[n-1].Input) > report.MostValue { // else the list would keep its row in memory
			shorten(&out.Items[n-1])
		}
		if len(out.Items) == 2*limit {
			trim()
		}
	})
	if err != nil {
		return nil, err
	}
	out.Tells, out.Reminders = out.Tells+tells, out.Reminders+reminders
	e.mu.read(func() {
		for i := 0; i < len(e.mu.flow.Due.Items); i++ {
			add(e.mu.flow.Due.Items[i])
			if len(out.Items) == 2*limit {
				e.mu.without(trim)
			}
			e.shareMutex()
		}
	})
	trim()
	for i := range out.Items {
		s := &out.Items[i]
		if shorten(s); s.Paused {
			s.Due = time.Time{}
		}
	}
	return out, nil
}

// Invocations implements engine.Operator.
func (o operator) Invocations(ctx context.Context, q engine.Query) iter.Seq2[engine.Info, error] {
	return o.e.views.Invocations(ctx, q)
}

// Invocation implements engine.Operator.
func (o operator) Invocation(_ context.Context, id engine.ID) (engine.Info, error) {
	in, err := o.e.views.Invocation(id)
	if err == nil {
		err = o.e.addOpenUndos(&in)
	}
	return in, err
}

// keepWatching draws the waits at intervals, so that an operator can look back after an incident.
func (e *Engine) keepWatching() {
	for pause := report.Interval; ; pause = e.drawWaits() {
		select {
		case <-e.quit:
			return
		case <-time.After(pause):
			e.views.DropIdleIndex()
		}
	}
}

func (e *Engine) drawWaits() time.Duration {
	pause, _ := query(e, string(engine.SubjectWaits), func() (time.Duration, error) { return e.views.DrawWaits(), nil }) // the panic is logged
	return max(pause, report.Interval)
}

// readMeter copies the meter, and shares the mutex meanwhile.
func (e *Engine) readMeter() *report.Reading {
	r := &report.Reading{Opened: e.opened}
	e.mu.Lock()
	defer e.mu.endRead()
	m := &e.mu.flow.Meter
	r.Methods, r.Paces = make([]report.Method, len(m.Methods)), slices.Grow(r.Paces, len(m.Before)+len(m.Paces))
	for i := range r.Methods {
		r.Methods[i] = *m.Methods[i]
		e.mu.flow.Seen += 4 // it is large
		e.shareMutex()
	}
	for _, paces := range [][]report.Pace{m.Before, m.Paces} {
		for i := range paces {
			r.Paces = append(r.Paces, paces[i])
			e.shareMutex()
		}
	}
	r.At = e.set.Now()
	return r
}
