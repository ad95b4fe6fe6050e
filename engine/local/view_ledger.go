package local

import (
	"bytes"
	"cmp"
	"context"
	"iter"
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/keys"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/report"
)

// ledgerPage is how many entries of the ledger are read at once.
const ledgerPage = 32

// entries yields the entries of a map of the ledger, from a key on. An error ends them.
func (e *Engine) entries(ctx context.Context, cell, from string) iter.Seq2[engine.Cell, error] {
	return e.entriesOf(ctx, ledger, cell, from)
}

// entriesOf is entries for a map of any actor.
func (e *Engine) entriesOf(ctx context.Context, a engine.Actor, cell, from string) iter.Seq2[engine.Cell, error] {
	return inPages(from, ledgerPage, func(from string, limit int) ([]engine.Cell, error) {
		page, err := e.scan(a, cell, from, limit)
		return page, cmp.Or(err, ctx.Err())
	})
}

// inPages yields the entries that scan reads from a key on, in pages of a size. An error ends them.
func inPages(first string, size int, scan func(from string, limit int) ([]engine.Cell, error)) iter.Seq2[engine.Cell, error] {
	return func(yield func(engine.Cell, error) bool) {
		for from := first; ; {
			page, err := scan(from, size)
			if err != nil {
				yield(engine.Cell{}, err)
				return
			}
			for _, c := range page {
				if !yield(c, nil) {
					return
				}
				from = c.Entry + "\x00"
			}
			if len(page) < size {
				return
			}
		}
	}
}

// storedInfos yields the stored invocations behind a place in a list, newest first.
func (e *Engine) storedInfos(ctx context.Context, behind engine.Cursor) iter.Seq2[*engine.Info, error] {
	from := ""
	if !behind.IsZero() {
		from = string(keys.After([]byte(recentKey(behind))))
	}
	return func(yield func(*engine.Info, error) bool) {
		for c, err := range e.entries(ctx, mapRecent, from) {
			var p *pending
			if err == nil {
				p, err = e.readStored(string(c.Value))
			}
			if err != nil {
				yield(nil, err)
				return
			}
			if p == nil || !strings.HasPrefix(c.Entry, recentKey(p.cursor())) {
				continue // it has gone on meanwhile
			}
			now := e.set.Now()
			in := p.brief(now)
			if in.Why = in.Explain(now); !yield(&in, nil) {
				return
			}
		}
	}
}

// mayBeStored reports whether q may select stored invocations.
func (e *Engine) mayBeStored(q *engine.Query) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	n, queued, delayed := &e.mu.f.questions, e.mu.f.backlog.count[inFlow], e.mu.f.backlog.count[scheduled]
	return n.stored > n.failed+queued+delayed && q.HasStatus(engine.StatusWaiting) || n.failed > 0 && q.HasStatus(engine.StatusParked) ||
		queued > 0 && q.HasStatus(engine.StatusQueued) || delayed > 0 && q.HasStatus(engine.StatusScheduled)
}

// eachWithStored is each, merged with the stored invocations.
func (e *Engine) eachWithStored(ctx context.Context, q *engine.Query, give func(*engine.Info) bool) error {
	if q.Order != "" || !e.mayBeStored(q) {
		return e.each(ctx, q, give)
	}
	pull, stop := iter.Pull2(e.storedInfos(ctx, q.Behind))
	defer stop()
	next, failed, _ := pull()
	more := true
	upTo := func(c engine.Cursor) bool {
		for ; more && next != nil && !next.Cursor.Behind(c); next, failed, _ = pull() {
			more = !q.Selects(next, e.origin) || give(next)
		}
		return more && failed == nil
	}
	err := e.each(ctx, q, func(in *engine.Info) bool {
		more = upTo(in.Cursor) && give(in)
		return more
	})
	if err == nil {
		upTo(engine.Cursor{})
	}
	return cmp.Or(err, failed)
}

// storedRows yields the rows of all stored invocations. An error ends them.
func (e *Engine) storedRows(yield func(engine.Cell, error) bool) {
	for _, cell := range []string{mapStored, mapQueued} {
		for c, err := range e.allBooked(cell, "") {
			if !bytes.HasPrefix(c.Value, []byte(queuedMark)) && !yield(c, err) || err != nil {
				return
			}
		}
	}
}

// storedCalls returns the stored invocations, up to report.MostStored, if q may select such; and whether there are more.
func (e *Engine) storedCalls(ctx context.Context, q *engine.Query) (calls []report.Call, more bool, err error) {
	if !e.mayBeStored(q) {
		return nil, false, nil
	}
	now, examined := e.set.Now(), 0
	for c, err := range e.storedRows {
		var p *pending
		if err = cmp.Or(err, ctx.Err()); err == nil {
			p, err = decodeStored(c.Value)
		}
		if examined++; err != nil || examined > report.MostStored {
			return calls, true, err
		}
		if in := p.brief(now); q.Selects(&in, e.origin) {
			r := *p.req
			r.Payload, r.After = nil, nil
			calls = append(calls, report.Call{Request: &r, Status: in.Status, Error: in.LastError, Ended: record.Nanos(in.Ended)})
		}
	}
	return calls, false, nil
}
