package views

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/completed"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
	"github.com/pawl-go/pawl/queue"
)

// Invocations is engine.Operator.Invocations. It yields the invocations of the flow and of the journal,
// merged by the record that last changed them.
func (v *Views) Invocations(ctx context.Context, q engine.Query) iter.Seq2[engine.Info, error] {
	return func(yield func(engine.Info, error) bool) {
		q, left, more, places := q, q.Limit, true, cursors{behind: q.Behind}
		q.Behind = places.start()
		err := v.eachWithStored(ctx, &q, func(in *engine.Info) bool {
			if q.Order == "" && !places.assign(in) {
				return true
			}
			if err := v.src.AddWaits(in, false); err != nil {
				yield(engine.Info{}, err)
				more = false
				return false
			}
			left--
			more = yield(*in, nil) && left != 0
			return more
		})
		if err != nil && more {
			yield(engine.Info{}, err)
		}
	}
}

// each calls give for every invocation that q selects, newest first, until it returns false. It leaves out the stored ones.
func (v *Views) each(ctx context.Context, s Snapshot, q *engine.Query, give func(*engine.Info) bool) error {
	open, ended := &openList{v: v, s: s, q: q}, v.endedInfos(ctx, s, q)
	if x, isIndexed := s.(*indexedSnapshot); isIndexed {
		ended = x.listEndedRuns(ctx, q.Behind)
	}
	for in, err := range ended {
		if err != nil {
			return err
		}
		if more, err := open.give(in.Cursor, give); !more || err != nil {
			return err
		}
		if in.Request != nil && !give(in) {
			return nil
		}
	}
	_, err := open.give(engine.Cursor{}, give)
	return err
}

// endedInfos yields the invocations that had ended at a snapshot, the last ended first. One that q does not select has only its place.
func (v *Views) endedInfos(ctx context.Context, s Snapshot, q *engine.Query) iter.Seq2[*engine.Info, error] {
	return func(yield func(*engine.Info, error) bool) {
		if !q.HasEnded() {
			return
		}
		var unselected engine.Info
		reached := s.At() + 1
		for x, err := range v.endedFor(ctx, q) {
			var in *engine.Info
			if err = cmp.Or(err, ctx.Err()); err == nil && x.At <= s.At() {
				in, err = v.selectEnded(x.Entry, q)
			}
			in = cmp.Or(in, &unselected)
			if in.Cursor, reached = x.Cursor(), min(reached, x.At); !yield(in, err) {
				return
			}
		}
		v.olderEndedRuns(ctx, q, reached)(yield)
	}
}

// selectEnded describes an ended invocation if q selects it, and returns nil otherwise.
func (v *Views) selectEnded(x completed.Entry, q *engine.Query) (*engine.Info, error) {
	if q.Key != "" && !v.src.Origin().HasKey(x.ID, q.Key) {
		return nil, nil
	}
	in, ok, err := v.endedInfo(x)
	if !ok || in.Request.Method != "" && !q.Selects(in, v.src.Origin()) {
		return nil, err
	}
	if err := v.completeEndedRun(in); err != nil || !q.Selects(in, v.src.Origin()) { // the ledger has the request of a run that the history lacks
		return nil, err
	}
	return in, nil
}

// Invocation is engine.Operator.Invocation.
func (v *Views) Invocation(id engine.ID) (engine.Info, error) {
	if in, ok, err := v.src.Describe(id); ok || err != nil {
		if err == nil {
			err = v.src.AddWaits(&in, true)
		}
		return in, err
	}
	return v.endedInvocation(id)
}

// endedInvocation is Invocation for one that has ended.
func (v *Views) endedInvocation(id engine.ID) (engine.Info, error) {
	at, err := v.FindEnded(id)
	if err != nil {
		return engine.Info{}, err
	}
	if at != 0 {
		in, ok, err := v.endedInfo(completed.Entry{ID: id, At: at})
		if err != nil {
			return engine.Info{}, err
		}
		if ok {
			err = v.completeEndedRun(in)
			return *in, err
		}
	}
	run, err := v.src.EndedRun(id)
	if run == nil || isErased(run.Outcome.Failure) {
		return engine.Info{}, cmp.Or(err, NotFound(id))
	}
	in := infoOfEndedRun(run)
	err = v.addFailedSteps(in)
	return *in, err
}

// endedInfo reads an ended invocation from the journal; ok is false if it is
// no longer kept.
func (v *Views) endedInfo(c completed.Entry) (*engine.Info, bool, error) {
	f, err := v.ReadOutcome(c.ID, c.At)
	if err != nil || f.At == 0 || isErased(f.Outcome.Failure) {
		return nil, false, err
	}
	if f.Flags&record.FlagKept != 0 {
		if last, err := v.isLast(c); !last || err != nil {
			return nil, false, err
		}
	}
	r, err := v.RequestOf(c.ID, f)
	if err != nil {
		return nil, false, err
	}
	in := infoOfEnded(r, &f.Ending)
	if mayComeBack(r, in.Status) {
		if last, err := v.isLast(c); !last || err != nil {
			return nil, false, err
		}
	}
	return in, true, nil
}

// mayComeBack reports whether an ended invocation may go on under its id, after a redo or a renewal.
func mayComeBack(r *engine.Request, s engine.Status) bool {
	return r.IsRun() || s != engine.StatusDone && r.Delegation != nil
}

// infoOfEnded describes an invocation by its last request and its outcome.
func infoOfEnded(r *engine.Request, f *record.Ending) *engine.Info {
	in := &engine.Info{
		Request: r, Status: engine.StatusDone, Outcome: f.Outcome, LastError: f.Outcome.Failure,
		Attempts: f.Attempts(), Lost: f.Lost, Ended: f.Ended,
	}
	in.Began, in.Ran = f.Began(), f.Ran
	switch fail := f.Outcome.Failure; {
	case fail == nil:
	case f.Flags&(record.FlagOperator|record.FlagStopped) != 0 && fail.Code == string(engine.ErrCanceled):
		in.Status = engine.StatusCanceled
	default:
		in.Status = engine.StatusFailed
	}
	in.Why = in.Explain(f.Ended)
	return in
}

// isLast reports whether the outcome of an invocation is the last word on
// it: it may be kept as parked, be open again, or have ended anew.
func (v *Views) isLast(c completed.Entry) (bool, error) {
	open, _, err := v.src.OpenStep(c.ID)
	if open != nil || err != nil {
		return false, err
	}
	at, err := v.FindEnded(c.ID)
	return at == c.At, err
}

// RequestOf finds the request of an ended invocation; one that is no longer kept has an
// id only. Of a copy that was put in it stands in the record of the outcome.
func (v *Views) RequestOf(id engine.ID, f *EndedRecord) (*engine.Request, error) {
	r, err := v.readRequest(id, cmp.Or(f.asked, f.At))
	if r == nil && err == nil {
		r = &engine.Request{Frame: engine.Frame{ID: id}, Step: max(1, f.Step), Keyed: f.Finger != 0}
	}
	return r, err
}

// readRequest reads the request of an invocation's step from its record; nil
// if that is no longer kept. Of the chain of callers only the next and the
// outermost are there.
func (v *Views) readRequest(id engine.ID, at engine.Position) (*engine.Request, error) {
	b, err := v.readAbout(id, at)
	if errors.Is(err, queue.ErrReleased) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read request of %s: %w", id, err)
	}
	d := record.Decoder{Rest: b}
	for d.Next() {
		if d.Field == record.OpLoaded && idIn(d.Body, 1) == id {
			return flow.LoadedRequest(d.Body)
		}
		if d.Field == record.OpImported && !mutant.Is(mutant.ImportedUnnamed) {
			return flow.ImportedRequest(d.Body, id)
		}
		body := d.Body
		if d.Field == record.OpOutcome {
			var x record.OutcomeOp
			if err := x.Decode(d.Body); err != nil {
				return nil, fmt.Errorf("read request of %s: %w", id, err)
			}
			body = x.Tail
			if x.ID != id || body == nil {
				continue
			}
		} else if d.Field != record.OpRequest {
			continue
		}
		var x record.RequestOp
		if err := x.Decode(body, nil); err != nil {
			return nil, fmt.Errorf("read request of %s: %w", id, err)
		}
		if d.Field == record.OpRequest && x.Request.ID != id {
			continue
		}
		return x.LooseRequest(id), nil
	}
	return nil, d.Err
}

// openList passes on the pages of the invocations in memory.
type openList struct {
	v     *Views
	s     Snapshot
	q     *engine.Query
	infos []engine.Info // are the invocations of the present page that were not given yet
	ended bool          // no page follows
}

func (l *openList) fill() (err error) {
	l.infos, l.ended, err = l.s.InMemory()
	for i := 0; i < len(l.infos) && err == nil && l.q.HasEnded(); i++ {
		if in := &l.infos[i]; in.Status == "" {
			place := in.Cursor
			*in, err = l.v.endedInvocation(in.Request.ID)
			if in.Cursor = place; errors.Is(err, engine.ErrNotFound) {
				err = nil
			}
		}
	}
	return err
}

// give calls give for the invocations before a place, until it returns false; then more is
// false.
func (l *openList) give(place engine.Cursor, give func(*engine.Info) bool) (more bool, err error) {
	for {
		for len(l.infos) > 0 {
			in := &l.infos[0]
			if in.Cursor.Behind(place) {
				return true, nil
			}
			if in.Status != "" && l.q.Selects(in, l.v.src.Origin()) && !give(in) {
				return false, nil
			}
			l.infos = l.infos[1:]
		}
		if l.ended {
			return true, nil
		}
		if err := l.fill(); err != nil {
			return false, err
		}
	}
}
