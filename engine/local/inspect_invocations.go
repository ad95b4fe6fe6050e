package local

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/report"
)

// knownList reads the invocations of the flow that a query selects, newest first: page by
// page if there is a limit, else all at the beginning.
type knownList struct {
	e     *Engine
	q     *engine.Query
	infos []engine.Info
	from  engine.Cursor // the next page is behind it
	ended bool          // no page follows

	buffer []engine.Info // is the memory of infos, which each page reuses
}

// nextPage implements Pages.
func (l *knownList) nextPage() (page []engine.Info, last bool, err error) {
	err = l.fill()
	return l.infos, l.ended, err
}

func (l *knownList) fill() error {
	if l.q.Limit > 0 {
		return l.page()
	}
	if err := l.all(); err != nil {
		return err
	}
	slices.SortFunc(l.infos, func(x, y engine.Info) int {
		if x.Cursor.Behind(y.Cursor) {
			return 1
		}
		return -1
	})
	return nil
}

// all reads all: an invocation that goes on meanwhile, and so moves in the list, too.
func (l *knownList) all() error {
	l.ended = true
	var found flow.Batches[engine.Info]
	defer func() { l.infos = slices.Concat(found...) }() // without the mutex
	l.e.mu.Lock()
	defer l.e.mu.Unlock()
	for p := range l.e.requests {
		if l.e.mu.closing {
			return unavailable(errClosed)
		}
		if l.q.Behind.IsZero() || p.Cursor().Behind(l.q.Behind) {
			if in, ok := l.take(p); ok {
				found.Add(in)
			}
		}
	}
	return nil
}

// page reads as much as one hold may. It takes several holds for that if others wait for the mutex.
func (l *knownList) page() error {
	if l.buffer == nil {
		l.buffer = make([]engine.Info, min(l.q.Limit, flow.PerHold/2))
		clear(l.buffer) // new memory is mapped by its first write, which should not be under the mutex
	}
	l.infos = l.buffer[:0]
	l.e.mu.Lock()
	defer l.e.mu.Unlock()
	l.e.mu.giveWay()
	f := l.e.mu.flow
	for seen := 0; !l.e.mu.closing; l.e.shareMutex() {
		l.part(f)
		seen += f.Seen
		if seen >= flow.PerHold/2 || len(l.infos) == l.q.Limit || l.ended {
			return nil
		}
	}
	return unavailable(errClosed)
}

// part reads until the hold has to end. mu is held.
func (l *knownList) part(f *flow.Flow) {
	for p := range f.NewestFirst(l.from) {
		if l.e.mu.due() || len(l.infos) == l.q.Limit {
			return
		}
		f.Seen++
		l.from = p.Cursor()
		if in, ok := l.take(p); ok {
			l.infos = append(l.infos, in)
		}
	}
	l.ended = true
}

// take describes p if the query selects it. mu is held.
func (l *knownList) take(p *flow.Pending) (in engine.Info, ok bool) {
	if !l.q.HasActor(p.Request.Actor) || l.q.Status == engine.StatusParked && p.End == nil { // before brief, which costs more
		return in, false
	}
	now := l.e.set.Now()
	in = p.Brief(now)
	if !l.q.Selects(&in, l.e.origin) {
		return in, false
	}
	l.e.mu.flow.Relate(p, &in, now)
	return in, true
}

func (s source) Describe(id engine.ID) (in engine.Info, ok bool, err error) {
	e := s.e
	e.mu.Lock()
	defer e.mu.Unlock()
	p, err := e.find(id)
	if p == nil {
		return in, false, err
	}
	now := e.set.Now()
	in = p.Brief(now)
	e.mu.flow.Relate(p, &in, now)
	if p.Status == flow.InFlow && e.mu.flow.Ledger.Backlog.AtMost(p.Request.Actor) > 0 {
		err = e.relateToBacklog(p, &in, now)
	}
	return in, true, err
}

func (s source) Stored(ctx context.Context, behind engine.Cursor) iter.Seq2[*engine.Info, error] {
	e := s.e
	return func(yield func(*engine.Info, error) bool) {
		for c, err := range e.ledger.Recent(ctx, behind) {
			var p *flow.Pending
			if err == nil {
				p, err = e.readStored(c.ID)
			}
			if err != nil {
				yield(nil, err)
				return
			}
			if p == nil || p.Cursor() != c.Cursor {
				continue // it has gone on meanwhile
			}
			now := e.set.Now()
			in := p.Brief(now)
			in.Why = in.Explain(now)
			if !yield(&in, nil) {
				return
			}
		}
	}
}

func (s source) MayBeStored(q *engine.Query) bool {
	e := s.e
	e.mu.Lock()
	defer e.mu.Unlock()
	l := e.mu.flow.Ledger
	failed, queued, delayed := l.Failed.Len(), l.Backlog.Queued.Count, l.Backlog.Delayed.Count
	return l.Stored.Len() > failed+queued+delayed && (q.HasStatus(engine.StatusWaiting) || q.HasStatus(engine.StatusRetrying)) ||
		failed > 0 && q.HasStatus(engine.StatusParked) ||
		queued > 0 && q.HasStatus(engine.StatusQueued) || delayed > 0 && q.HasStatus(engine.StatusScheduled)
}

func (s source) StoredCalls(ctx context.Context, q *engine.Query) (calls []report.Call, more bool, err error) {
	e := s.e
	if !s.MayBeStored(q) {
		return nil, false, nil
	}
	now, examined := e.set.Now(), 0
	for row, err := range e.ledger.Rows(ctx) {
		var p *flow.Pending
		if err = cmp.Or(err, ctx.Err()); err == nil {
			p, err = flow.DecodeStored(row)
		}
		examined++
		if err != nil || examined > report.MostStored {
			return calls, true, err
		}
		if in := p.Brief(now); q.Selects(&in, e.origin) {
			r := *p.Request
			r.Payload, r.After = nil, nil
			calls = append(calls, report.Call{Request: &r, Status: in.Status, Error: in.LastError, Ended: record.Nanos(in.Ended)})
		}
	}
	return calls, false, nil
}
