package local

import (
	"container/heap"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/cron"
)

// reminders are the durable timers of all actors.
type reminders struct {
	of      map[engine.Actor]map[string]*reminder
	firings map[reminderKey][]*pending // those that are in the flow at their first step, the oldest first
}

// get returns a reminder, or nil.
func (rs *reminders) get(a engine.Actor, name string) *reminder { return rs.of[a][name] }

func (rs *reminders) add(r *reminder) {
	if rs.of[r.Actor] == nil {
		rs.of[r.Actor] = map[string]*reminder{}
	}
	rs.of[r.Actor][r.Name] = r
}

func (rs *reminders) remove(r *reminder) {
	if delete(rs.of[r.Actor], r.Name); len(rs.of[r.Actor]) == 0 {
		delete(rs.of, r.Actor)
	}
}

// reminder is a durable timer on record. Its generation is the position of the
// record that set it, so that firings of an older schedule have other ids.
type reminder struct {
	engine.Reminder
	generation engine.Position
	repeats    bool // Due is a period behind the firing before
	heap       int  // in due, plus one
}

// endOfTime is the place of paused reminders in the heap.
var endOfTime = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)

// when returns the reminder's place in the heap.
func (r *reminder) when() time.Time {
	if r.Paused {
		return endOfTime
	}
	return r.Due
}

// remind applies the op reminder.
func (f *flow) remind(c *engine.ReminderChange, at engine.Position) {
	if old := f.reminders.get(c.Actor, c.Name); old != nil {
		f.forget(old)
	}
	if !c.Remove {
		f.schedule(&reminder{Reminder: c.Reminder, generation: at})
	}
}

// schedule adds a reminder.
func (f *flow) schedule(r *reminder) {
	f.reminders.add(r)
	f.due.push(r.when(), nil, r)
	f.timerAdded()
	f.reminderChanged(r)
}

// forget drops a reminder.
func (f *flow) forget(r *reminder) {
	f.reminders.remove(r)
	f.due.remove(r.heap)
	f.reminderChanged(r)
}

// advance applies the op advanced: the reminder's next firing; none for the
// zero time. One before the last, since the clock was set back, begins another generation:
// there may have been firings at those times already.
func (f *flow) advance(a engine.Actor, name string, due, fired time.Time, at engine.Position) {
	r := f.reminders.get(a, name)
	if r == nil {
		return
	}
	if due.IsZero() {
		f.forget(r)
		return
	}
	f.due.remove(r.heap)
	if due.Before(r.Due) {
		r.generation = at
	}
	r.Due, r.repeats = due, true
	if !fired.IsZero() {
		r.Last = fired
	}
	f.due.push(r.when(), nil, r)
	f.reminderChanged(r)
}

// arrive applies the op due: a delayed tell enters the flow.
func (f *flow) arrive(p *pending, at engine.Position) {
	f.rows.touch(p)
	f.takeUp(p)
	f.due.remove(p.heap)
	f.places++
	p.place = f.places
	f.list.stand(p, at)
	f.enter(p)
}

// firingID returns the id of a firing. It comes from the origin of the data, the actor, the
// reminder, the generation of its schedule and the due time, so that the firing is one however
// often it is recorded.
func (r *reminder) firingID(due time.Time, o engine.Origin) engine.ID {
	return o.Derive("reminder", r.Actor.Type, r.Actor.ID, r.Name, strconv.FormatUint(uint64(r.generation), 10), strconv.FormatInt(record.Nanos(due), 10))
}

// firing returns the request of the next firing.
func (r *reminder) firing(now time.Time, o engine.Origin) *engine.Request {
	return &engine.Request{
		Frame: engine.Frame{ID: r.firingID(r.Due, o), Actor: r.Actor},
		Step:  1, Kind: engine.KindTell, Method: r.Method, Payload: r.Payload, Created: now, NotBefore: r.Due, Labels: r.Labels, Reminder: r.Name,
	}
}

// next reports whether a due reminder fires, and when it is due again. Down says that it was due
// while nothing ran.
func (r *reminder) next(now time.Time, down bool) (fire bool, due time.Time) {
	if r.Misfire == engine.FireAll {
		return true, r.after(r.Due)
	}
	due = r.after(now)
	return r.Misfire != engine.FireNone || !down && due.Equal(r.after(r.Due)), due
}

// after returns the first time of the schedule after t, which is not before Due; the zero time
// means never. The times never drift.
func (r *reminder) after(t time.Time) (due time.Time) {
	switch {
	case r.Cron != "":
		due, _ = cron.Next(r.Cron, r.Zone, t) // it was checked when it was set; without a next time it ends
	case r.Every > 0:
		due = r.Due.Add((t.Sub(r.Due)/r.Every + 1) * r.Every)
	}
	return due
}

// soonest is when a reminder is due that is not silent for longer than its period. It may
// be before Due if the clock was set back since the last firing.
func (r *reminder) soonest(now time.Time) time.Time {
	if !r.repeats || r.Paused || r.Every <= 0 || r.Due.Sub(now) <= r.Every {
		return r.Due
	}
	return r.Due.Add(-(r.Due.Sub(now) - 1) / r.Every * r.Every)
}

// dueHeap orders delayed tells and reminders by their due time.
type dueHeap struct{ items []dueItem }

type dueItem struct {
	when time.Time
	tell *pending
	r    *reminder
}

func (h *dueHeap) push(when time.Time, p *pending, r *reminder) { heap.Push(h, dueItem{when, p, r}) }

// remove takes out the item whose back-reference is ref: its index plus one.
func (h *dueHeap) remove(ref int) {
	if ref > 0 {
		heap.Remove(h, ref-1)
	}
}

// shorten lets no tell with a delay wait for longer than that, from now on. Nothing is
// recorded: another opening does the same.
func (h *dueHeap) shorten(now time.Time) {
	for i := range h.items {
		it := &h.items[i]
		if it.tell == nil || !it.tell.req.Relative {
			continue
		}
		r := it.tell.req
		it.when = now.Round(0).Add(min(it.when.Sub(now), r.NotBefore.Sub(r.Created)))
	}
	heap.Init(h)
}

// first gives the next item; ok is false if there is none.
func (h *dueHeap) first() (it dueItem, ok bool) {
	if len(h.items) == 0 {
		return it, false
	}
	return h.items[0], true
}

func (it dueItem) refer(ref int) {
	if it.tell != nil {
		it.tell.heap = ref
	} else {
		it.r.heap = ref
	}
}

// Len, Less, Swap, Push and Pop implement heap.Interface.
func (h *dueHeap) Len() int           { return len(h.items) }
func (h *dueHeap) Less(i, j int) bool { return h.items[i].when.Before(h.items[j].when) }
func (h *dueHeap) Swap(i, j int) {
	h.items[i], h.items[j] = h.items[j], h.items[i]
	h.items[i].refer(i + 1)
	h.items[j].refer(j + 1)
}

func (h *dueHeap) Push(x any) {
	it := x.(dueItem)
	h.items = append(h.items, it)
	it.refer(len(h.items))
}

func (h *dueHeap) Pop() any {
	it := h.items[len(h.items)-1]
	h.items[len(h.items)-1] = dueItem{}
	h.items = h.items[:len(h.items)-1]
	it.refer(0)
	return it
}

// lastDue returns when the last firing was due, also for data that do not record it.
func (r *reminder) lastDue() time.Time {
	if r.Last.IsZero() && r.repeats && r.Every > 0 {
		return r.Due.Add(-r.Every)
	}
	return r.Last
}
