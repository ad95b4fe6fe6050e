package local

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/runindex"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
)

// snapshot implements views.Snapshot. Its walk begins in the hold that freezes the ledger, so an invocation that moves between
// memory and disk is in exactly one of the two.
type snapshot struct {
	e       *Engine
	q       *engine.Query
	early   engine.Query // is q without At, which needs the run's steps
	details bool
	at      engine.Position
	walk    *flow.Walk
	frozen  *frozenLedger // nil if q selects nothing there
	stored  bool
	rows    int // of the ledger

	page []engine.Info
	runs map[int]*flow.Pending // has copies of the runs of the page, whose steps are read without the mutex
}

func (s source) Snapshot(q *engine.Query, details bool) (views.Snapshot, error) {
	return s.snapshot(q, details, nil)
}

// snapshot calls follow, unless that is nil, in the hold that freezes the ledger.
func (s source) snapshot(q *engine.Query, details bool, follow func()) (_ views.Snapshot, err error) {
	e, x := s.e, &snapshot{e: s.e, q: q, early: *q, details: details, runs: map[int]*flow.Pending{}}
	x.early.At, x.page = "", make([]engine.Info, min(cmp.Or(max(q.Limit, 0), flow.PerHold), flow.PerHold/2))
	clear(x.page) // new memory is mapped by its first write, which should not be under the mutex
	e.mu.Lock()
	defer e.mu.endRead()
	if x.frozen, err = e.freezeLedger(func() bool { return e.mayBeStored(q) || follow != nil }); err != nil {
		return nil, err
	}
	if x.rows = e.mu.flow.Ledger.Stored.Len(); follow != nil {
		follow()
	}
	x.at, x.stored, x.walk = s.Applied(), e.mayBeStored(q), e.mu.flow.BeginWalk(q.Behind)
	return x, nil
}

// mayBeStored reports whether a query may select invocations of the ledger. mu is held.
func (e *Engine) mayBeStored(q *engine.Query) bool {
	if q.By == engine.TimeOfEnd {
		return false
	}
	l := e.mu.flow.Ledger
	failed, queued, delayed := l.Failed.Len(), l.Backlog.Queued.Count, l.Backlog.Delayed.Count
	return l.Stored.Len() > failed+queued+delayed && (q.HasStatus(engine.StatusWaiting) || q.HasStatus(engine.StatusRetrying)) ||
		failed > 0 && q.HasStatus(engine.StatusParked) ||
		queued+e.mu.flow.StoredRuns.PutBack > 0 && q.HasStatus(engine.StatusQueued) || delayed > 0 && q.HasStatus(engine.StatusScheduled)
}

func (s *snapshot) At() engine.Position { return s.at }
func (s *snapshot) HasStored() bool     { return s.stored }

func (s *snapshot) Ledger() (r ledger.Reader, rows int) { return ledger.NewReader(s.frozen), s.rows }

func (s *snapshot) EndedRuns() *runindex.View { return s.frozen.endedRuns }

func (s *snapshot) Close() {
	if s.frozen != nil {
		s.frozen.close()
	}
	s.e.mu.Lock()
	defer s.e.mu.endRead()
	s.walk.End()
}

func (s *snapshot) InMemory() (page []engine.Info, last bool, err error) {
	return s.readPage(s.walk.Next)
}

func (s *snapshot) DescribeInMemory(runs []*runindex.Entry[*flow.Pending]) ([]engine.Info, error) {
	s.page = slices.Grow(s.page[:0], len(runs))
	page, _, err := s.readPage(func() (*flow.Pending, engine.Cursor) {
		if len(runs) == 0 {
			return nil, engine.Cursor{}
		}
		r := runs[0]
		runs = runs[1:]
		return cmp.Or(s.e.mu.flow.Requests[r.ID], r.Value), r.Cursor()
	})
	return page, err
}

// nextRequest is like flow.Walk.Next. mu is held.
type nextRequest func() (*flow.Pending, engine.Cursor)

func (s *snapshot) readPage(next nextRequest) (page []engine.Info, last bool, err error) {
	s.page = s.page[:0]
	clear(s.runs)
	last, err = s.fillPage(next)
	for i, p := range s.runs {
		p.DescribeSteps(&s.page[i], s.e.origin)
	}
	return s.page, last, err
}

// fillPage reads as much as one hold may. It takes several holds for that if others wait for the mutex.
func (s *snapshot) fillPage(next nextRequest) (last bool, err error) {
	e := s.e
	e.mu.Lock()
	defer e.mu.endRead()
	e.mu.giveWay()
	for seen := 0; seen < flow.PerHold/2 && len(s.page) < cap(s.page); seen++ {
		if e.mu.closing {
			return false, unavailable(errClosed)
		}
		p, place := next()
		if p == nil {
			return true, nil
		}
		s.take(p, place)
		e.shareMutex()
	}
	return false, nil
}

// take adds p to the page if the query may select it. mu is held.
func (s *snapshot) take(p *flow.Pending, place engine.Cursor) {
	switch {
	case !s.q.HasActor(p.Request.Actor), s.q.Status == engine.StatusParked && p.End == nil: // before Brief, which costs more
		return
	case p.Status == flow.Ended:
		s.page = append(s.page, engine.Info{Request: p.Request, Cursor: place})
		return
	}
	f, now := s.e.mu.flow, s.e.set.Now()
	in := f.Brief(p, now)
	switch in.Cursor = place; {
	case !s.early.Selects(&in, s.e.origin):
		return
	case !s.details:
	case f.Requests[p.Request.ID] == p:
		f.Relate(p, &in, now)
	default:
		in.Why = in.Explain(now)
	}
	if s.needsSteps(p) {
		s.runs[len(s.page)] = f.CopyOf(p)
	}
	s.page = append(s.page, in)
}

func (s *snapshot) needsSteps(p *flow.Pending) bool {
	return p.Request.IsRun() && (s.details || s.q.At != "")
}

func (s *snapshot) Stored(ctx context.Context, behind engine.Cursor) iter.Seq2[*engine.Info, error] {
	return s.Describe(ledger.NewReader(s.frozen).Recent(ctx, behind))
}

func (s *snapshot) Describe(stored iter.Seq2[ledger.Listed, error]) iter.Seq2[*engine.Info, error] {
	return s.describeRows(func(yield func([]byte, error) bool) {
		r := ledger.NewReader(s.frozen)
		for c, err := range stored {
			var row []byte
			if err == nil {
				row, err = r.RowToView(c.ID)
			}
			if !yield(row, err) {
				return
			}
		}
	})
}

func (s *snapshot) StoredInAnyOrder(ctx context.Context) iter.Seq2[*engine.Info, error] {
	return s.describeRows(ledger.NewReader(s.frozen).Rows(ctx))
}

func (s *snapshot) describeRows(rows iter.Seq2[[]byte, error]) iter.Seq2[*engine.Info, error] {
	return func(yield func(*engine.Info, error) bool) {
		if !s.stored {
			return
		}
		for row, err := range rows {
			var p *flow.Pending
			if err == nil {
				p, err = flow.DecodeStored(row)
			}
			if err != nil {
				yield(nil, err)
				return
			}
			if p != nil && !yield(s.describeStored(p), nil) {
				return
			}
		}
	}
}

func (s *snapshot) describeStored(p *flow.Pending) *engine.Info {
	now := s.e.set.Now()
	in := p.Brief(now)
	if !s.early.Selects(&in, s.e.origin) {
		return &in
	}
	if s.details && p.WaitingTicket() != nil {
		s.e.mu.read(func() { s.e.mu.flow.ExplainPlace(p, &in) })
	}
	if s.details {
		in.Why = in.Explain(now)
	}
	if s.needsSteps(p) {
		p.DescribeSteps(&in, s.e.origin)
	}
	return &in
}

func (s source) Describe(id engine.ID) (in engine.Info, ok bool, err error) {
	in, run, err := s.DescribeRun(id)
	if run != nil {
		run.DescribeSteps(&in, s.e.origin)
	}
	return in, in.Request != nil, err
}

func (s source) DescribeRun(id engine.ID) (in engine.Info, run *flow.Pending, err error) {
	e := s.e
	e.mu.Lock()
	defer e.mu.endRead()
	p, err := e.find(id)
	if p == nil {
		return in, nil, err
	}
	now := e.set.Now()
	in = e.mu.flow.Brief(p, now)
	e.mu.flow.Relate(p, &in, now)
	p.DescribeDoubts(&in)
	if p.Request.IsRun() {
		run = e.mu.flow.CopyOf(p)
	}
	if p.Status == flow.InFlow && e.mu.flow.Ledger.Backlog.AtMost(p.Request.Actor) > 0 {
		err = e.relateToBacklog(p, &in, now)
	}
	return in, run, err
}
