package local

import (
	"cmp"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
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
	next := never
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, do := range []func(time.Time) (time.Duration, error){e.loadWanted, e.passTypes, e.loadTimers, e.storeTimers} {
		if e.usable() != nil || !e.mu.flow.Live {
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

// unlocked calls read without mu, which is held.
func (e *Engine) unlocked(read func() error) error {
	var err error
	e.mu.without(func() { err = read() })
	return cmp.Or(err, e.usable())
}

// storeLeaving records the tells that are set aside, until at most some are left. It does not share the mutex
// after its last record. mu is held.
func (e *Engine) storeLeaving(some int) error {
	f, pg := e.mu.flow, &e.mu.flow.Pages
	for len(pg.Leaving) > some {
		if err := e.usable(); err != nil {
			return err
		}
		part := pg.Leaving[:min(len(pg.Leaving), pagedAtOnce)]
		var out []record.PagedOp
		for _, p := range part {
			if p.Status == flow.InFlow && f.MayLeave(p) {
				out = append(out, record.PagedOp{Tell: p.Request.ID})
			}
		}
		if err := e.recordPaged(out); err != nil {
			return err
		}
		pg.Leaving = pg.Leaving[len(part):]
		for i, p := range part {
			g := pg.Gates[p.Request.Actor]
			g.Leaving--
			p.Paging, part[i] = flow.Resident, nil
			if f.Requests[p.Request.ID] == p && p.Status == flow.InFlow { // it has stayed
				f.DeliverLine(p.Actor)
			}
			f.Tend(g)
		}
		if len(pg.Leaving) > max(some, pagedAtOnce) {
			e.shareMutex()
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
			_ = e.mu.flow.ApplyPaged(&ops[i]) // this process has encoded the rows
		}
	})
	e.saveMoves()
	return err
}

// saveMoves asks for a checkpoint if the ledger has many changes in memory, which are several times as large as
// their records. mu is held.
func (e *Engine) saveMoves() {
	if e.mu.flow.Pages.Unsaved >= flow.MostUnsaved {
		e.saver.due()
	}
}

// keepPace makes a sender of tells or reminders do a part of the pager's work, and such a client wait briefly for the
// checkpoint, since they would outrun both otherwise. After an error the pager tries again. mu is held, and released meanwhile.
func (e *Engine) keepPace(client bool) {
	pg := &e.mu.flow.Pages
	_ = e.storeLeaving(4 * pagedAtOnce)
	if len(e.mu.flow.Due.Items)-pg.Limit > flow.PerHold && !pg.AllNear {
		_, _ = e.storeTimers(e.set.Now())
	}
	if over := pg.Unsaved / flow.MostUnsaved; client && over > 1 && (len(pg.Leaving) > 0 || len(e.mu.flow.Due.Items) > pg.Limit) {
		e.mu.without(func() { time.Sleep(firePause << min(2*(over-2), 4)) })
	}
}

// recordLoaded loads the first rows of a page with one record, and returns their number. mu is held.
func (e *Engine) recordLoaded(rows []flow.StoredTell, then func(loaded int)) (n int, err error) {
	f, w := e.mu.flow, record.NewEncoder()
	defer w.Free()
	for ; n < min(len(rows), pagedAtOnce) && w.Size() < flow.CopiedPerHold/2; n++ {
		w.Progress(record.OpLoaded, &record.ProgressOp{Invocation: rows[n].Pending.Request.ID, Body: rows[n].Row})
	}
	_, err = e.recordOp(w, func(at engine.Position) {
		f.Pages.Loading = true
		for _, x := range rows[:n] {
			f.TakeIn(x.Pending, at)
		}
		f.Pages.Loading = false
		then(n)
	})
	e.saveMoves()
	return n, err
}

// loadWanted loads pages for some of the gates that want one. mu is held.
func (e *Engine) loadWanted(time.Time) (time.Duration, error) {
	f, pg := e.mu.flow, &e.mu.flow.Pages
	for turn := range 64 {
		if err := e.storeLeaving(0); err != nil {
			return 0, err
		}
		queue := &pg.Urgent
		if len(pg.Urgent) == 0 || turn%4 == 3 && len(pg.Wanted) > 0 {
			queue = &pg.Wanted
		}
		if len(*queue) == 0 {
			return never, nil
		}
		g := (*queue)[0]
		(*queue)[0], *queue = nil, (*queue)[1:]
		err := e.loadPage(g)
		g.Wanted = false
		f.Tend(g)
		if err != nil {
			return 0, err
		}
		e.shareMutex()
	}
	return 0, nil
}

// loadPage loads the next queued tells of an actor, and delivers the requests that its gate then lets pass.
// No tell is leaving. mu is held.
func (e *Engine) loadPage(g *flow.Gate) error {
	f, pg := e.mu.flow, &e.mu.flow.Pages
	if len(f.Placement.Hosts[g.Actor.Type]) == 0 {
		return nil
	}
	g.Added = flow.FloorNone
	from, size, fetched := g.Floor, pg.Size(), pg.Fetched
	var rows []flow.StoredTell
	err := e.unlocked(func() (err error) {
		rows, err = e.readQueued(ledger.QueuedFor(g.Actor, from), size)
		return err
	})
	open := func(loaded int) {
		g.Floor = g.Added
		if loaded > 0 {
			g.Floor = min(rows[loaded-1].Next, g.Added)
		}
		if a := f.Actors.Get(g.Actor); a != nil {
			f.DeliverLine(a)
		}
	}
	if err != nil || pg.Fetched != fetched {
		return err
	}
	if len(rows) == 0 {
		open(0)
		return nil
	}
	g.Refill = rows[len(rows)/2].Pending.Place
	for len(rows) > 0 && pg.Fetched == fetched && err == nil {
		var n int
		n, err = e.recordLoaded(rows, open)
		rows = rows[n:]
		e.shareMutex()
		err = cmp.Or(err, e.usable())
	}
	return err
}

// readQueued reads a page of the queued tells of a range.
func (e *Engine) readQueued(in *ledger.QueuedRange, size int) (rows []flow.StoredTell, err error) {
	const atOnce = 64 // so that a page of large tells ends soon
	for bytes := 0; len(rows) <= size && bytes < bytesPerPage || len(rows) < 2; {
		limit := min(atOnce, size+1-len(rows))
		tells, err := e.ledger.Queued(in, limit)
		for i := 0; i < len(tells) && err == nil; i++ {
			x := flow.StoredTell{Row: tells[i].Row, Next: flow.FloorNone}
			if x.Pending, err = flow.DecodeStored(x.Row); err == nil && len(rows) > 0 && rows[len(rows)-1].Pending.Request.Actor == x.Pending.Request.Actor {
				rows[len(rows)-1].Next = x.Pending.Place
			}
			rows, bytes = append(rows, x), bytes+len(x.Row)
		}
		if err != nil || len(tells) < limit {
			return rows, err
		}
	}
	return rows[:len(rows)-1], nil // the last one only tells whether the line continues
}

// passedPerSecond tells are loaded also while the window of their type is full, since its actors may be stuck.
const passedPerSecond = 100

// passTypes takes a step in the sweep of each type that is hosted. mu is held.
func (e *Engine) passTypes(now time.Time) (time.Duration, error) {
	f, pg, next := e.mu.flow, &e.mu.flow.Pages, never
	for typ, s := range pg.Passes {
		size, wait := min(flow.LargestPage, pg.Window()/2), s.Last.Add(time.Second).Sub(now)
		switch {
		case len(f.Placement.Hosts[typ]) == 0:
			continue
		case pg.Open[typ] <= pg.Window()/2:
		case wait > 0 && wait <= time.Second:
			next = min(next, wait)
			continue
		default:
			size = min(size, passedPerSecond)
		}
		if err := e.passOn(typ, s, size); err != nil {
			return 0, err
		}
		s.Last, next = now, 0
	}
	return next, nil
}

// passOn loads the next tells of a type. It leaves out those of actors that have gates, which ask for their own pages:
// for any other actor, nothing can have been set aside during the read. mu is held, and released meanwhile.
func (e *Engine) passOn(typ string, s *flow.TypePass, size int) error {
	f, pg := e.mu.flow, &e.mu.flow.Pages
	fetched := pg.Fetched
	var rows []flow.StoredTell
	err := e.unlocked(func() (err error) {
		rows, err = e.readQueued(ledger.QueuedForType(typ, s.From), size)
		return err
	})
	if err == nil && len(rows) == 0 && pg.Passes[typ] == s {
		delete(pg.Passes, typ)
	}
	for len(rows) > 0 && err == nil && pg.Passes[typ] == s && pg.Fetched == fetched {
		if id := rows[0].Pending.Request.Actor; pg.Gates[id] != nil {
			s.From, rows = id.ID+"\x00", rows[1:]
			continue
		}
		free := rows
		if i := slices.IndexFunc(rows, func(x flow.StoredTell) bool { return pg.Gates[x.Pending.Request.Actor] != nil }); i >= 0 {
			free = rows[:i]
		}
		var n int
		n, err = e.recordLoaded(free, func(loaded int) { f.OpenGates(free[:loaded]) })
		if err == nil {
			s.From, rows = rows[n-1].Pending.Request.Actor.ID+"\x00", rows[n:]
			e.shareMutex()
			err = e.usable()
		}
	}
	return err
}
