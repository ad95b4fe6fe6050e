package flow

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/tripwire"
)

// An invocation whose next step waits for an answer is asleep, and so is a suspended run (workflow.go): it is on no actor. A nested one
// stays in memory, among the callees of its caller, which is in memory too. So does the former caller of a resumed
// call, whose end changes the caller's row (parkedcalls.go). Any other is stored:
// it is a row in the ledger and nothing else. The op loaded, which contains the row or its head (rowparts.go),
// brings it back before anything happens to it.

// sleep takes p, which has left its line, out of the flow. Its row is touched already.
func (f *Flow) sleep(p *Pending) {
	f.tally(p, InFlow, -1)
	p.Status, p.Actor = Asleep, nil
	f.invite(p)
	if p.StaysInMemory() {
		f.Count[Asleep]++
		return
	}
	parent := p.Parent
	p.Disown()
	f.calleeLeft(parent)
	f.store(p)
}

// StaysInMemory reports whether p is not stored when it is asleep.
func (p *Pending) StaysInMemory() bool { return p.Nested() || anyResumed(p.ownKeys()) }

// HasStored reports whether p, which was in memory, has left the memory without its end.
func (f *Flow) HasStored(p *Pending) bool {
	return p.Status != Ended && f.Requests[p.Request.ID] == nil
}

// store moves p from memory to the ledger.
func (f *Flow) store(p *Pending) (row []byte) {
	f.Reminders.forgetLast(p)
	id, row := p.Request.ID, f.ledgerRow(p)
	f.Ledger.Stored.Add(id, p.Cursor(), row)
	f.countStored(p, 1)
	f.NoteIfUncounted(p)
	if p.waiter != nil {
		f.Watchers[id] = append(p.waiters, p.waiter)
	}
	f.Rows.gone(p)
	f.list.remove(p)
	delete(f.Requests, id)
	return row
}

// DecodeStored returns the invocation of a row of the ledger; nil for no row.
func DecodeStored(row []byte) (*Pending, error) {
	tripwire.Pass(tripwire.Read, "")
	if row == nil {
		return nil, nil
	}
	var s SavedRequest
	if err := s.Decode(row, &record.Names{}); err != nil {
		return nil, err
	}
	if r := s.p.Request; s.p.Status == InFlow { // a tell of the backlog is in no line
		s.p.Actor = &ActorEntry{Type: &r.Actor.Type, ID: r.Actor.ID}
	}
	return s.p, nil
}

// WriteLoaded writes the op loaded for an invocation that was just read from the ledger. TakeIn applies it.
func (p *Pending) WriteLoaded(w *record.Encoder) {
	x := &record.ProgressOp{Invocation: p.Request.ID}
	if s := p.savedParts(); s != nil {
		x.Body = s.head
	} else {
		x.Body = new(p.Taken()).Encode()
	}
	w.Progress(record.OpLoaded, x)
}

// restate applies the result of RestatingOp. p may be nil.
func (f *Flow) restate(p *Pending, at engine.Position) {
	if p != nil {
		f.Rows.touch(p)
		f.dropSeries(p)
		p.Asked = at
	}
}

// load applies the op loaded.
func (f *Flow) load(row []byte, at engine.Position) error {
	row, err := f.withParts(row)
	if err != nil {
		return err
	}
	p, err := DecodeStored(row)
	if p == nil || f.Requests[p.Request.ID] != nil {
		return err
	}
	f.TakeIn(p, at)
	return nil
}

// TakeIn moves an invocation from the ledger to memory.
func (f *Flow) TakeIn(p *Pending, at engine.Position) {
	id := p.Request.ID
	f.Ledger.Stored.Remove(id, p.Cursor())
	f.countStored(p, -1)
	for _, m := range f.Watchers[id] {
		p.wait(m)
	}
	delete(f.Watchers, id)
	p.Asked, p.Request.Waiter = at, engine.ID{}
	p.dependUpTo(at)
	p.indexKeeps()
	if s := p.savedParts(); s != nil {
		f.Parts.cost += int64(s.size) + readCost
	}
	f.Rows.add(p)
	f.list.stand(p, at)
	f.Requests[id] = p
	switch p.Status {
	case Failed:
		f.loadFailed(p)
	case Asleep:
		f.Count[Asleep]++
	default:
		f.pageIn(p)
	}
}

// rouse puts p, which is asleep in memory, at the end of the flow, and does not deliver it.
func (f *Flow) rouse(p *Pending, at engine.Position) {
	f.Rows.touch(p)
	if p.Suspended() {
		f.endSuspension(p)
	}
	f.Count[Asleep]--
	f.tally(p, InFlow, 1)
	f.Places++
	p.Status, p.Place, p.Actor = InFlow, f.Places, f.Entry(p.Request.Actor)
	f.list.stand(p, at)
	p.Actor.Line.Add(p)
}

// Watch notes that m waits for p, which may be a copy of a stored invocation.
func (f *Flow) Watch(p *Pending, m *Member) {
	id := p.Request.ID
	if f.Requests[id] == p {
		p.wait(m)
		return
	}
	f.Unwatch(id, m)
	f.Watchers[id] = append(f.Watchers[id], m)
}

// Unwatch undoes watch for a stored invocation.
func (f *Flow) Unwatch(id engine.ID, m *Member) {
	if rest := slices.DeleteFunc(f.Watchers[id], func(x *Member) bool { return x == m || x.Gone }); len(rest) > 0 {
		f.Watchers[id] = rest
	} else {
		delete(f.Watchers, id)
	}
}

// LoadedRequest returns the request in an op loaded. That of a long run may lack its payload.
func LoadedRequest(b []byte) (*engine.Request, error) {
	x, err := record.DecodeProgress(b)
	if err != nil {
		return nil, err
	}
	p, err := DecodeStored(x.Body)
	if p == nil {
		return nil, err
	}
	return p.Request, nil
}

// A tell that has ended with an error is kept until an operator acts. The newest ones are in memory.
// The others are stored in the ledger, like invocations that wait for an answer (asleep.go).

// FailedInMemory is the number of failed tells above which the oldest are stored.
const FailedInMemory = 10_000

// keepFailed keeps a tell that ended with an error for an operator.
func (f *Flow) keepFailed(p *Pending, x *record.Ending, at engine.Position) {
	end := *x // x stays off the heap for those that are not kept
	p.End, p.Worker, p.Attempts = &end, nil, x.Attempts()
	if p.Request.IsRun() { // Balance has left the suspensions out, and an attempt after a resume needs a new number
		p.Attempts += p.rests
	}
	f.Requests[p.Request.ID] = p
	f.list.stand(p, at)
	f.Rows.add(p)
	p.stepAside()
	f.addFailed(p)
	f.NudgeIfParked(p)
}

func (f *Flow) addFailed(p *Pending) {
	if len(f.Failed) > 2*f.Count[Failed]+fewListed {
		seen := map[*Pending]bool{}
		f.Failed = slices.DeleteFunc(f.Failed, func(x *Pending) (stale bool) {
			stale, seen[x] = seen[x] || !f.HasFailed(x), true
			return stale
		})
	}
	f.setAside(p, Failed)
	f.Failed = append(f.Failed, p)
	if f.Count[Failed] > FailedInMemory {
		f.Alarm()
	}
}

// HasFailed reports whether p is still a failed tell in memory.
func (f *Flow) HasFailed(p *Pending) bool { return p.Status == Failed && f.Requests[p.Request.ID] == p }

// StoreAway applies the op stored.
func (f *Flow) StoreAway(p *Pending) {
	f.takeUp(p)
	f.markPassed(p, engine.MaybeOvertaken)
	f.Ledger.Failed.Add(p.Request)
	f.store(p)
}

// loadFailed undoes StoreAway, as a part of the op loaded.
func (f *Flow) loadFailed(p *Pending) {
	f.Ledger.Failed.Remove(p.Request)
	f.addFailed(p)
}
