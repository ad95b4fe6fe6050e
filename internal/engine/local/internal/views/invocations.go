package views

import (
	"cmp"
	"context"
	"errors"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/completed"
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
			err := v.src.AddWaits(in, false)
			if err == nil && !q.WithoutValues {
				err = v.addInput(in)
			}
			if err != nil {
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
	in, mayBeOutdated, err := v.readEnded(x)
	if in == nil || in.Request.Method != "" && !q.Selects(in, v.src.Origin()) {
		return nil, err
	}
	kept, err := v.keptRunOf(in)
	isLast := !mayBeOutdated || kept != nil && kept.At == x.At // the ledger forgets an outcome when its run continues
	if !isLast && err == nil {
		isLast, err = v.isLast(x)
	}
	if !isLast || err != nil {
		return nil, err
	}
	if err := v.completeEndedRun(in, kept); err != nil || !q.Selects(in, v.src.Origin()) { // the ledger has the request of a run that the history lacks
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
	in, err := v.endedInvocation(id)
	if err == nil {
		err = v.addInput(&in)
	}
	return in, err
}

// endedInvocation is Invocation for one that has ended.
func (v *Views) endedInvocation(id engine.ID) (engine.Info, error) {
	at, err := v.FindEnded(id)
	if err != nil {
		return engine.Info{}, err
	}
	if at != 0 {
		in, err := v.selectEnded(completed.Entry{ID: id, At: at}, &engine.Query{})
		if err != nil {
			return engine.Info{}, err
		}
		if in != nil {
			return *in, nil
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
