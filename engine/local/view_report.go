package local

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/completed"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/report"
	"github.com/pawl-go/pawl/internal/httpapi/view"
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
		return e.count(ctx, &q.Query)
	case engine.SubjectStats:
		return e.readMeter().Stats(q.Window, q.Query.Type), nil
	case engine.SubjectRetention:
		return e.reportRetention(), nil
	case engine.SubjectIndexes:
		return e.reportIndexes(ctx)
	case engine.SubjectHistory:
		return e.history(ctx, q.Invocation)
	case engine.SubjectStory:
		if q.Invocation.IsZero() {
			return e.actorStory(ctx, engine.Actor{Type: q.Query.Type, ID: q.Query.ID})
		}
		return e.historyOf(ctx, treeOf{q.Invocation, true})
	case engine.SubjectIndexed:
		return e.indexedCells(q.Query.Type, q.Actors)
	case engine.SubjectUndos:
		return e.owedBy(ctx, q.Invocations)
	case engine.SubjectReach:
		return e.reachOf(q.Invocations)
	case engine.SubjectErasure:
		return e.erase(ctx, q)
	case engine.SubjectSearch:
		return e.searchAll(ctx, q.Query.Key, q.All)
	case engine.SubjectActor:
		return e.actorHistory(ctx, engine.Actor{Type: q.Query.Type, ID: q.Query.ID}, q.All)
	case engine.SubjectSchedules:
		return e.schedules(&q.Query, q.Reminders)
	case engine.SubjectLimits:
		return e.limits(), nil
	case engine.SubjectUses:
		return e.uses(ctx, q.Query.Type)
	case engine.SubjectMembers:
		e.mu.Lock()
		defer e.mu.Unlock()
		return e.mu.f.comings, nil
	}
	return e.reportCensus(q)
}

func (e *Engine) reportCensus(q *engine.Inquiry) (any, error) {
	w := &e.watch
	w.Lock()
	defer w.Unlock()
	switch q.Subject {
	case engine.SubjectWaits:
		picture := e.waits()
		if !q.At.IsZero() {
			if picture = w.past.At(q.At); picture == nil {
				return nil, &engine.Error{Code: engine.ErrNotFound, Err: fmt.Errorf("no picture of %s is kept: the engine has those of the last 10 minutes since it was opened", q.At.Format(time.RFC3339))}
			}
		}
		return w.past.Around(picture), nil
	case engine.SubjectTotals:
		t := e.readMeter().Totals(e.waits(), e.problems())
		t.Limits = e.limits().Items
		t.Replicated = e.set.durabilityName() == "replicated"
		return t, nil
	case engine.SubjectProblems:
		return e.problems(), nil
	case engine.SubjectActors:
		return e.actorsWith(&q.Query, q.From), nil
	}
	return nil, &engine.Error{Code: engine.ErrNoMethod, Err: fmt.Errorf("the engine has no report %q: upgrade its process", q.Subject)}
}

func (e *Engine) count(ctx context.Context, q *engine.Query) (*report.Counts, error) {
	stored, more, err := e.storedCalls(ctx, q)
	if err != nil {
		return nil, err
	}
	e.watch.Lock()
	defer e.watch.Unlock()
	ended, err := e.newestEnded(q)
	n := report.Count(q, e.origin, e.census().Calls, stored, ended)
	n.More, n.MoreWaiting = len(ended) == mostEnded || e.reachesPast(q), more
	return n, err
}

// actorsWith returns the first ids of the actors with requests that q selects. The watch is locked.
func (e *Engine) actorsWith(q *engine.Query, from string) (list [][]byte) {
	var ids []string
	calls := e.census().Calls
	report.Select(calls, q, e.origin, func(i int) {
		if id := calls[i].Request.Actor.ID; id >= from {
			ids = append(ids, id)
		}
	})
	for _, id := range least(ids, max(0, q.Limit)) {
		list = append(list, []byte(id))
	}
	return list
}

// ranked is an invocation with its key in an engine.Order; at is 0 if it has not ended.
type ranked struct {
	completed.Entry
	key int64
}

func (e *Engine) rank(ctx context.Context, q *engine.Query) (list []ranked, err error) {
	stored, _, err := e.storedCalls(ctx, q)
	if err != nil {
		return nil, err
	}
	e.watch.Lock()
	defer e.watch.Unlock()
	ended, err := e.newestEnded(q)
	c := e.census()
	add := func(x *report.Call, at engine.Position) {
		key := record.Nanos(x.Request.Created)
		if q.Order == engine.OrderLongest {
			key -= cmp.Or(x.Ended, record.Nanos(c.At))
		}
		list = append(list, ranked{completed.Entry{ID: x.Request.ID, At: at}, key})
	}
	report.Select(c.Calls, q, e.origin, func(i int) { add(&c.Calls[i], 0) })
	report.Select(stored, q, e.origin, func(i int) { add(&stored[i], 0) })
	report.Select(ended, q, e.origin, func(i int) { add(&ended[i], e.watch.places[i].At) })
	slices.SortFunc(list, func(a, b ranked) int { return cmp.Compare(a.key, b.key) })
	return list, err
}

// eachInOrder is each for a query with an order.
func (e *Engine) eachInOrder(ctx context.Context, q *engine.Query, give func(*engine.Info) bool) error {
	list, err := e.rank(ctx, q)
	for i := 0; i < len(list) && err == nil; i++ {
		var ok bool
		in := &engine.Info{}
		if list[i].At == 0 {
			*in, ok, err = e.knownOne(list[i].ID)
		} else {
			in, ok, err = e.endedInfo(list[i].Entry)
		}
		if ok && q.Selects(in, e.origin) && !give(in) {
			break
		}
	}
	return err
}

// schedules lists the reminders and delayed tells that are due next. One that moves in the heap
// during a rest may be missed, or counted twice.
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
	add := func(it dueItem) {
		count := &out.Tells
		if it.r != nil {
			count = &out.Reminders
		}
		if q.HasActor(it.actor()) && (it.r != nil || !onlyReminders) {
			if *count++; end.IsZero() || it.when.Before(end) {
				out.Items = append(out.Items, it.schedule())
			}
		}
	}
	tells, reminders, err := e.storedTimers(q, onlyReminders, func(it dueItem) {
		if add(it); len(out.Items) == 2*limit {
			trim()
		}
	})
	if err != nil {
		return nil, err
	}
	out.Tells, out.Reminders = out.Tells+tells, out.Reminders+reminders
	e.mu.Lock()
	for i := 0; i < len(e.mu.f.due.items); i++ {
		if add(e.mu.f.due.items[i]); len(out.Items) == 2*limit {
			e.mu.Unlock()
			trim()
			e.mu.Lock()
		}
		e.rest()
	}
	e.mu.Unlock()
	trim()
	for i := range out.Items {
		s := &out.Items[i]
		if s.Input = view.JSON(s.Input); s.Paused {
			s.Due = time.Time{}
		}
	}
	return out, nil
}

func (it dueItem) actor() engine.Actor {
	if it.r != nil {
		return it.r.Actor
	}
	return it.tell.req.Actor
}

func (it dueItem) schedule() report.Schedule {
	r := it.r
	if r == nil {
		return report.Schedule{Name: report.NameOf(it.tell.req), Due: it.when, Input: it.tell.req.Payload}
	}
	s := report.Schedule{Name: report.Name{Type: r.Actor.Type, Actor: r.Actor.ID, Method: r.Method}, Reminder: r.Name, Due: it.when, Input: r.Payload}
	s.Misfire, s.Last, s.Paused, s.Edited = r.Misfire.Name(), r.Last, r.Paused, r.Edited
	if s.Cron, s.Zone = r.Cron, r.Zone; r.Every > 0 {
		s.Every = r.Every.String()
	}
	return s
}
