package local

import (
	"cmp"
	"math"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

const (
	// pagedAtOnce is the number of tells or timers that one record moves.
	pagedAtOnce = 24
	// bytesPerPage ends a page of large tells.
	bytesPerPage = 1 << 20
)

// keepPaging is the pager: it moves tells and timers between memory and the backlog, until the engine is closed.
func (e *Engine) keepPaging() {
	t := time.NewTimer(0)
	defer t.Stop()
	for {
		select {
		case <-e.quit:
			return
		case <-e.pager.wake:
		case <-t.C:
		}
		next, err := e.page()
		if err != nil {
			e.again.Warn("local engine: tells and timers of the backlog are delayed", "dir", e.set.dir, "error", err)
			select {
			case <-e.quit:
			case <-time.After(lookEvery):
			}
			next = 0
		}
		if next != never && !e.set.disk.Steady { // the wall clock may be set
			next = min(next, lookEvery)
		}
		t.Reset(next)
	}
}

// page does a part of each of the pager's jobs, and returns the time until there is more to do.
func (e *Engine) page() (time.Duration, error) {
	e.pager.busy <- struct{}{}
	defer func() { <-e.pager.busy }()
	limit, next := e.inMemory()
	e.mu.Lock()
	defer e.mu.Unlock()
	e.mu.f.pages.limit = limit
	for _, do := range []func(time.Time) (time.Duration, error){e.loadWanted, e.sweepTypes, e.loadTimers, e.storeTimers} {
		if e.usable() != nil || !e.mu.f.live {
			return never, nil
		}
		wait, err := do(e.set.Now())
		if err != nil && e.usable() == nil {
			return 0, err
		}
		next = min(next, wait)
	}
	return next, nil
}

// inMemory returns the value of pages.limit, and when to ask again. During an upgrade nothing leaves memory.
func (e *Engine) inMemory() (limit int, again time.Duration) {
	if !e.mayWrite(record.OpPaged) {
		return math.MaxInt32, lookEvery
	}
	return e.set.inMemory, never
}

// unlocked calls read without mu, which is held.
func (e *Engine) unlocked(read func() error) error {
	e.mu.Unlock()
	err := read()
	e.mu.Lock()
	return cmp.Or(err, e.usable())
}

// storeLeaving records the tells that are set aside, until at most some are left. It does not rest
// after its last record. mu is held.
func (e *Engine) storeLeaving(some int) error {
	f, pg := e.mu.f, &e.mu.f.pages
	for len(pg.leaving) > some {
		if err := e.usable(); err != nil {
			return err
		}
		part := pg.leaving[:min(len(pg.leaving), pagedAtOnce)]
		var out []record.PagedOp
		for _, p := range part {
			if p.status == inFlow && f.mayLeave(p) {
				out = append(out, record.PagedOp{Tell: p.req.ID})
			}
		}
		if err := e.recordPaged(out); err != nil {
			return err
		}
		pg.leaving = pg.leaving[len(part):]
		for i, p := range part {
			g := pg.gates[p.req.Actor]
			g.leaving--
			if p.paging, part[i] = resident, nil; f.reqs[p.req.ID] == p && p.status == inFlow { // it has stayed
				f.deliverLine(p.actor)
			}
			f.tend(g)
		}
		if len(pg.leaving) > max(some, pagedAtOnce) {
			e.rest()
		}
	}
	return nil
}

// recordPaged records and applies ops paged. mu is held.
func (e *Engine) recordPaged(ops []record.PagedOp) error {
	if len(ops) == 0 {
		return nil
	}
	w := record.NewEncoder()
	defer w.Free()
	for i := range ops {
		w.Paged(&ops[i])
	}
	_, err := e.recordOp(w, func(engine.Position) {
		for i := range ops {
			_ = e.mu.f.paged(&ops[i]) // this process has encoded the rows
		}
	})
	e.saveMoves()
	return err
}

// saveMoves asks for a checkpoint if the ledger has many changes in memory, which are several times as large as
// their records. mu is held.
func (e *Engine) saveMoves() {
	if e.mu.f.pages.unsaved >= mostUnsaved {
		e.saver.due()
	}
}

// keepPace makes a sender do a part of the pager's work, and a client wait briefly for the checkpoint, since
// they would outrun both otherwise. After an error the pager tries again. mu is held, and released meanwhile.
func (e *Engine) keepPace(client bool) {
	pg := &e.mu.f.pages
	_ = e.storeLeaving(4 * pagedAtOnce)
	if len(e.mu.f.due.items)-pg.limit > perHold && !pg.allNear {
		_, _ = e.storeTimers(e.set.Now())
	}
	if over := pg.unsaved / mostUnsaved; client && over > 1 && (len(pg.leaving) > 0 || len(e.mu.f.due.items) > pg.limit) {
		e.mu.Unlock()
		time.Sleep(firePause << min(2*(over-2), 4))
		e.mu.Lock()
	}
}

// recordLoaded loads the first rows of a page with one record, and returns their number. mu is held.
func (e *Engine) recordLoaded(rows []storedTell, then func(loaded int)) (n int, err error) {
	f, w := e.mu.f, record.NewEncoder()
	defer w.Free()
	for ; n < min(len(rows), pagedAtOnce) && w.Size() < copiedPerHold/2; n++ {
		w.Progress(record.OpLoaded, &record.ProgressOp{Invocation: rows[n].p.req.ID, Body: rows[n].row})
	}
	_, err = e.recordOp(w, func(at engine.Position) {
		f.pages.loading = true
		for _, x := range rows[:n] {
			f.takeIn(x.p, at)
		}
		f.pages.loading = false
		then(n)
	})
	e.saveMoves()
	return n, err
}

// loadWanted loads pages for some of the gates that want one. mu is held.
func (e *Engine) loadWanted(time.Time) (time.Duration, error) {
	f, pg := e.mu.f, &e.mu.f.pages
	for turn := range 64 {
		if err := e.storeLeaving(0); err != nil {
			return 0, err
		}
		queue := &pg.urgent
		if len(pg.urgent) == 0 || turn%4 == 3 && len(pg.wanted) > 0 {
			queue = &pg.wanted
		}
		if len(*queue) == 0 {
			return never, nil
		}
		g := (*queue)[0]
		(*queue)[0], *queue = nil, (*queue)[1:]
		err := e.loadPage(g)
		g.wanted = false
		if f.tend(g); err != nil {
			return 0, err
		}
		e.rest()
	}
	return 0, nil
}

// loadPage loads the next queued tells of an actor, and delivers the requests that its gate then lets pass.
// No tell is leaving. mu is held.
func (e *Engine) loadPage(g *gate) error {
	f, pg := e.mu.f, &e.mu.f.pages
	if len(f.placement.hosts[g.actor.Type]) == 0 {
		return nil
	}
	g.added = floorNone
	from, size, fetched := g.floor, pg.size(), pg.fetched
	var rows []storedTell
	err := e.unlocked(func() (err error) {
		rows, err = e.readQueued(actorPrefix(g.actor), numberKey(from), size)
		return err
	})
	open := func(loaded int) {
		if g.floor = g.added; loaded > 0 {
			g.floor = min(rows[loaded-1].next, g.added)
		}
		if a := f.actors.Get(g.actor); a != nil {
			f.deliverLine(a)
		}
	}
	if err != nil || pg.fetched != fetched {
		return err
	}
	if len(rows) == 0 {
		open(0)
		return nil
	}
	g.refill = rows[len(rows)/2].p.place
	for len(rows) > 0 && pg.fetched == fetched && err == nil {
		var n int
		n, err = e.recordLoaded(rows, open)
		rows = rows[n:]
		e.rest()
		err = cmp.Or(err, e.usable())
	}
	return err
}

// storedTell is an entry of mapQueued.
type storedTell struct {
	row  []byte
	p    *pending
	next uint64 // the floor of its actor's gate once it is loaded
}

// readQueued reads a page of the queued tells whose keys have a prefix, from the rest of a key on.
func (e *Engine) readQueued(prefix, from string, size int) (rows []storedTell, err error) {
	const atOnce = 64 // so that a page of large tells ends soon
	for bytes := 0; len(rows) <= size && bytes < bytesPerPage || len(rows) < 2; {
		limit := min(atOnce, size+1-len(rows))
		cells, err := e.scanBooked(mapQueued, prefix, from, limit)
		for i := 0; i < len(cells) && err == nil; i++ {
			x := storedTell{row: cells[i].Value, next: floorNone}
			if x.p, err = decodeStored(x.row); err == nil && len(rows) > 0 && rows[len(rows)-1].p.req.Actor == x.p.req.Actor {
				rows[len(rows)-1].next = x.p.place
			}
			rows, bytes, from = append(rows, x), bytes+len(x.row), cells[i].Entry[len(prefix):]+"\x00"
		}
		if err != nil || len(cells) < limit {
			return rows, err
		}
	}
	return rows[:len(rows)-1], nil // the last one only tells whether the line goes on
}
