package local

import (
	"cmp"
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/queue"
)

// source implements Source: the views read the engine through it. The files inspect_*.go have its longer methods, and
// the inquiries that only look at the flow and the store.
type source struct{ operator }

// openViews makes the views, once the journal, its index and the history are open.
func (e *Engine) openViews() {
	e.views = views.New(source{operator{e: e}}, views.Config{Ended: e.done, History: e.past, Erased: &e.erased, Now: e.set.Now, Logger: e.again, Life: e.lease.patience})
}

func (s source) Read(i queue.Index) ([]byte, error)      { return s.e.log.Read(i) }
func (s source) NewTailer(from queue.Index) views.Tailer { return s.e.log.NewTailer(from) }
func (s source) First() queue.Index                      { return s.e.log.First() }
func (s source) Cycles() []queue.CycleInfo               { return s.e.log.Cycles() }
func (s source) Applied() engine.Position                { return engine.Position(s.e.last.Load()) }
func (s source) Origin() engine.Origin                   { return s.e.origin }
func (s source) Acts() uint64                            { return s.e.acts.Load() }

func (s source) Indexes(ctx context.Context) (*report.Indexes, error) { return s.e.reportIndexes(ctx) }

func (s source) Len() int {
	s.e.mu.Lock()
	defer s.e.mu.endRead()
	return len(s.e.mu.flow.Requests) + s.e.mu.flow.StoredRuns.Failing()
}

func (s source) OpenStep(id engine.ID) (*engine.Request, engine.Position, error) {
	s.e.mu.Lock()
	defer s.e.mu.endRead()
	p, err := s.e.find(id)
	if p == nil {
		return nil, 0, err
	}
	return p.Request, p.Asked, err
}

func (s source) PresentStep(id engine.ID) (*engine.Request, engine.Position) {
	s.e.mu.Lock()
	defer s.e.mu.endRead()
	p := s.e.mu.flow.Requests[id]
	if p == nil {
		return nil, 0
	}
	return p.Request, p.At
}

func (s source) Line(id engine.Actor) (ids []engine.ID) {
	s.e.mu.Lock()
	defer s.e.mu.endRead()
	for a, i := s.e.mu.flow.Actors.Get(id), 0; a != nil && i < a.Line.Len(); i++ {
		ids = append(ids, a.Line.At(i).Request.ID)
		s.e.shareMutex()
	}
	return ids
}

func (s source) DescribeLine(id engine.Actor, h *report.ActorHistory) (beside bool) {
	s.e.mu.Lock()
	defer s.e.mu.endRead()
	f := s.e.mu.flow
	h.Paused = f.Paused[id]
	if a := f.Actors.Get(id); a != nil {
		h.Pending = a.Line.Len()
		for i := range min(h.Pending, 10) {
			p := a.Line.At(i)
			h.Line = append(h.Line, report.WaiterOf(p.Request, p.Since()))
		}
	}
	return f.Beside[id] != nil
}

func (s source) HolderAndParked(id engine.Actor, newest int) (ids []engine.ID) {
	s.e.mu.Lock()
	defer s.e.mu.endRead()
	if a := s.e.mu.flow.Actors.Get(id); a != nil && a.Line.Len() > 0 {
		ids = append(ids, a.Line.At(0).Request.ID)
		if held := a.Held(); held != nil && held != a.Line.At(0) {
			ids = append(ids, held.Request.ID)
		}
	}
	for p, n := s.e.mu.flow.Beside[id], 0; p != nil && n < newest; p, n = p.Older, n+1 {
		if p.Status != flow.Scheduled {
			ids = append(ids, p.Request.ID)
		}
	}
	return ids
}

// mostDelegators bounds the invocations that one census reads from the ledger.
const mostDelegators = 1000

func (s source) TakeCensus(c *report.Census) {
	e := s.e
	err := e.sumUpStoredRuns()
	var firstDue int64
	e.mu.read(func() {
		e.mu.flow.TakeCensus(c, e.shareMutex)
		firstDue = e.mu.flow.Ledger.Due.Next()
	})
	if err = cmp.Or(err, e.countUnwoken(c, firstDue)); err != nil && !e.hurried() {
		e.again.Warn("local engine: the runs on disk cannot be counted", "error", err)
	}
	// Most invocations that wait for delegates are stored, so the walk has not seen them. Each is linked to its delegate
	// in the worst state, if a delegate is held up.
	for from, left := 0, mostDelegators; from < len(c.Calls); {
		held := c.HeldDelegates(from)
		from = len(c.Calls) // those that are added now may be delegates themselves
		for _, i := range held[:min(len(held), left)] {
			e.mu.read(func() {
				p, _ := e.find(c.Calls[i].Request.Delegation.For) // after an error the picture does without it
				flow.AddDelegator(c, p, i)
			})
			left--
		}
	}
}

func (s source) ExplainHolders(w *report.Waits) {
	s.e.mu.Lock()
	defer s.e.mu.endRead()
	for _, h := range w.Holders {
		s.e.mu.flow.Meter.Estimate(h)
		if h.State == report.Limited && h.Why == "" {
			h.Why = s.e.limiter.Why(h.Waiter)
		}
	}
}
