package flow

import (
	"time"

	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// The backlog is the work that waits in the ledger, and not in memory: tells that cannot begin
// soon, delayed tells, and reminders. The op paged moves them there. The op loaded brings a tell
// back at the place that it had, and the op paged a reminder. This file applies these ops;
// backlog_gates.go keeps the order of the lines, and the engine's pager decides.

// pageOut applies the op paged to a tell.
func (f *Flow) pageOut(p *Pending, now int64) {
	f.Rows.touch(p)
	f.Pages.Unsaved++
	if p.Status == Scheduled {
		f.takeUp(p)
		f.Due.remove(p.heap)
		f.noteTimer(p.Request.NotBefore, now)
		f.Ledger.Backlog.AddDelayed(p.Request)
		f.store(p)
		return
	}
	f.Ledger.Backlog.AddQueued(p.Request, p.Place, f.store(p))
	f.leave(p)
}

// pageIn undoes pageOut, as a part of the op loaded.
func (f *Flow) pageIn(p *Pending) {
	f.Pages.Unsaved++
	if p.Status == Scheduled {
		f.Ledger.Backlog.RemoveDelayed(p.Request)
		f.setAside(p, Scheduled)
		f.Due.push(p.Request.NotBefore, p, nil)
		f.Alarm()
		return
	}
	f.Ledger.Backlog.RemoveQueued(p.Request, p.Place)
	f.tally(p, InFlow, 1)
	p.Actor, p.Paging = f.Entry(p.Request.Actor), Resident
	p.Actor.Line.Insert(p, func(x *Pending) bool { return x.Place > p.Place })
	if f.Pages.Loading {
		return
	}
	f.Pages.Fetched++
	if f.Purging[p.Request.Actor] == 0 {
		f.DeliverLine(p.Actor)
	}
}

// noteTimer notes that a timer which is due at a time leaves memory now.
func (f *Flow) noteTimer(when time.Time, now int64) {
	b, due := &f.Ledger.Backlog, record.Nanos(when)
	if b.NextTimer == 0 || due < b.NextTimer { // the pager may have planned its sleep already
		f.Pages.Rouse()
	}
	b.NextTimer, b.Clock, f.Pages.Added = ledger.Sooner(b.NextTimer, due), max(b.Clock, now), ledger.Sooner(f.Pages.Added, due)
}

// pageReminder applies the op paged to a reminder, which leaves memory (by = 1) or returns (by = -1). The op has
// the whole row, since the rows of reminders in a checkpoint may be newer than its marker.
func (f *Flow) pageReminder(row []byte, by int, now int64) error {
	r := &Reminder{}
	if err := r.decodeRow(row); err != nil {
		return err
	}
	if old := f.Reminders.Get(r.Actor, r.Name); old != nil {
		f.forget(old)
	}
	key := ledger.KeyOfReminder(r.Actor, r.Name)
	f.Pages.Unsaved++
	if by > 0 {
		f.Ledger.Backlog.AddReminder(key, r.When(), row)
		f.noteTimer(r.When(), now)
	} else {
		f.Ledger.Backlog.RemoveReminder(key, r.When())
		f.schedule(r)
	}
	return nil
}

// replayPaged applies the op paged.
func (f *Flow) replayPaged(b []byte) error {
	x, err := record.DecodePaged(b)
	if err != nil {
		return err
	}
	return f.ApplyPaged(&x)
}

// ApplyPaged applies the op paged.
func (f *Flow) ApplyPaged(x *record.PagedOp) error {
	switch p := f.Requests[x.Tell]; {
	case x.Out != nil:
		return f.pageReminder(x.Out, 1, x.Now)
	case x.In != nil:
		return f.pageReminder(x.In, -1, 0)
	case p != nil && p.Status <= Scheduled:
		f.pageOut(p, x.Now)
	}
	return nil
}

// decodeBacklog reads the counts of the backlog from a checkpoint or a backup.
func (f *Flow) decodeBacklog(row []byte) error {
	places, err := f.Ledger.Backlog.Decode(row)
	f.Places = max(f.Places, places)
	return err
}
