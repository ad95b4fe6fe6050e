package local

import (
	"encoding/binary"
	"hash/fnv"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/keys"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// The backlog is the work that waits in the ledger, and not in memory: tells that cannot begin
// soon, delayed tells, and reminders. The op paged moves them there. The op loaded brings a tell
// back at the place that it had, and the op paged a reminder. This file applies these ops;
// flow_backlog_gates.go keeps the order of the lines, and the files engine_backlog_* decide.

// The maps of the ledger for the backlog. A tell is in mapStored too: a delayed one with its row, and a
// queued one with queuedMark and its key in mapQueued, where the rows of a line lie side by side.
const (
	mapQueued    = "bq" // type, id, place -> the tell's row
	mapDelayed   = "bd" // type, id, tell -> tell
	mapReminders = "br" // type, id, name -> the reminder's row
	mapTimers    = "bt" // time, tell or reminder -> mapDelayed or mapReminders, which has it
)

// queuedMark is a byte with which no row begins.
const queuedMark = "\x00"

func queuedKey(p *pending) string { return actorPrefix(p.req.Actor) + numberKey(p.place) }

// backlog counts the entries of those maps.
type backlog struct {
	count     [scheduled + 1]int // of tells, by status
	bytes     [scheduled + 1]int // of their arguments
	reminders int
	types     map[string]int       // counts the queued tells by the type of their actor
	lines     *lineCounts          // nil until a tell is queued
	long      map[engine.Actor]int // counts them for long lines: never too many, and at most 0.01 % of all too few
	due       int64                // nothing in mapTimers is earlier, Unix ns; 0: it is empty
	clock     int64                // the latest time at which a timer has left memory, Unix ns
}

// lineCounts counts the queued tells by actor in a fixed space, as a count-min sketch. It may
// count too many for an actor, and never too few. Its hash is part of the format.
type lineCounts [2][1 << 15]uint32

func (c *lineCounts) of(a engine.Actor) (x, y *uint32) {
	h := fnv.New64a()
	_, _ = h.Write([]byte(actorPrefix(a))) // it never fails
	n := h.Sum64() * 0x9e3779b97f4a7c15
	return &c[0][n>>49], &c[1][n>>34&(1<<15-1)]
}

// atMost returns a number that is not below that of the queued tells of an actor.
func (b *backlog) atMost(a engine.Actor) int {
	if b.types[a.Type] == 0 {
		return 0
	}
	x, y := b.lines.of(a)
	return int(min(*x, *y))
}

// countLine keeps long in step with a queued tell that is added (by = 1) or taken away (by = -1). It begins
// to count when the sketch has more for an actor than the others explain, so long stays small.
func (b *backlog) countLine(a engine.Actor, by int) {
	n, counted := b.long[a]
	switch most := b.atMost(a); {
	case counted && n+by == 0:
		delete(b.long, a)
	case counted, by > 0 && most > 3*(b.count[inFlow]-most)/len(b.lines[0]):
		b.long[a] = n + by
	}
}

// actorPrefix begins the keys of the ledger that are sorted by actor.
func actorPrefix(a engine.Actor) string {
	return string(keys.AppendPart(keys.AppendPart(nil, a.Type), a.ID))
}

func timerKey(when time.Time, key string) string { return numberKey(uint64(record.Nanos(when))) + key }

// pageOut applies the op paged to a tell.
func (f *flow) pageOut(p *pending, now int64) {
	f.rows.touch(p)
	if p.status == scheduled {
		f.takeUp(p)
		f.due.remove(p.heap)
		f.noteTimer(p.req.NotBefore, now)
	}
	f.bookTell(p, 1)
	if row := f.store(p); p.status == inFlow {
		key := queuedKey(p)
		f.book(mapQueued, key, row)
		f.book(mapStored, idKey(p.req.ID), []byte(queuedMark+key))
		f.leave(p)
	}
}

// pageIn undoes pageOut, as a part of the op loaded.
func (f *flow) pageIn(p *pending) {
	f.bookTell(p, -1)
	if p.status == scheduled {
		f.setAside(p, scheduled)
		f.due.push(p.req.NotBefore, p, nil)
		f.alarm()
		return
	}
	f.book(mapQueued, queuedKey(p), nil)
	f.tally(p, inFlow, 1)
	p.actor, p.paging = f.entry(p.req.Actor), resident
	p.actor.line.Insert(p, func(x *pending) bool { return x.place > p.place })
	if f.pages.loading {
		return
	}
	if f.pages.fetched++; f.purging[p.req.Actor] == 0 {
		f.deliverLine(p.actor)
	}
}

// bookTell adds a tell to the counts of the backlog, and a delayed one to its maps (by = 1), or takes it away (by = -1).
func (f *flow) bookTell(p *pending, by int) {
	b, r := &f.backlog, p.req
	f.pages.unsaved++
	b.count[p.status] += by
	b.bytes[p.status] += by * len(r.Payload)
	if id := idKey(r.ID); p.status == scheduled {
		f.book(mapDelayed, actorPrefix(r.Actor)+id, entered(id, by))
		f.book(mapTimers, timerKey(r.NotBefore, id), entered(mapDelayed, by))
		return
	}
	if b.lines == nil {
		b.lines, b.types, b.long = &lineCounts{}, map[string]int{}, map[engine.Actor]int{}
	}
	x, y := b.lines.of(r.Actor)
	*x, *y = *x+uint32(by), *y+uint32(by)
	if b.types[r.Actor.Type] += by; b.types[r.Actor.Type] == 0 {
		delete(b.types, r.Actor.Type)
	}
	b.countLine(r.Actor, by)
}

// entered returns the value of an entry that is added (by = 1), and nil for one that is removed.
func entered(value string, by int) []byte {
	if by < 0 {
		return nil
	}
	return []byte(value)
}

func (f *flow) noteTimer(when time.Time, now int64) {
	b, due := &f.backlog, record.Nanos(when)
	if b.due == 0 || due < b.due { // the pager may have planned its sleep already
		f.pages.rouse()
	}
	b.due, b.clock, f.pages.added = sooner(b.due, due), max(b.clock, now), sooner(f.pages.added, due)
}

// pageReminder applies the op paged to a reminder, which leaves memory (by = 1) or returns (by = -1). The op has
// the whole row, since the rows of reminders in a checkpoint may be newer than its marker.
func (f *flow) pageReminder(row []byte, by int, now int64) error {
	r := &reminder{}
	if err := r.decodeRow(row); err != nil {
		return err
	}
	if old := f.reminders.get(r.Actor, r.Name); old != nil {
		f.forget(old)
	}
	key := actorPrefix(r.Actor) + r.Name
	f.backlog.reminders += by
	f.pages.unsaved++
	f.book(mapReminders, key, entered(string(row), by))
	f.book(mapTimers, timerKey(r.when(), key), entered(mapReminders, by))
	if by > 0 {
		f.noteTimer(r.when(), now)
	} else {
		f.schedule(r)
	}
	return nil
}

// replayPaged applies the op paged.
func (f *flow) replayPaged(b []byte) error {
	x, err := record.DecodePaged(b)
	if err != nil {
		return err
	}
	return f.paged(&x)
}

func (f *flow) paged(x *record.PagedOp) error {
	switch p := f.reqs[x.Tell]; {
	case x.Out != nil:
		return f.pageReminder(x.Out, 1, x.Now)
	case x.In != nil:
		return f.pageReminder(x.In, -1, 0)
	case p != nil && p.status <= scheduled:
		f.pageOut(p, x.Now)
	}
	return nil
}

// encodeBacklog returns the counts of the backlog, or nil if it is empty.
func (f *flow) encodeBacklog() []byte {
	b, w := &f.backlog, &record.Encoder{}
	if b.count[inFlow]+b.count[scheduled]+b.reminders == 0 {
		return nil
	}
	for i, n := range []int{b.count[inFlow], b.count[scheduled], b.bytes[inFlow], b.bytes[scheduled], b.reminders} {
		w.Uint(protowire.Number(1+i), uint64(n))
	}
	w.Uint(6, uint64(b.due))
	w.Uint(7, uint64(b.clock))
	w.Uint(8, f.places) // for a copy, whose rows may not have the last one
	for typ, n := range b.types {
		w.Bytes(9, append(binary.AppendUvarint(nil, uint64(n)), typ...))
	}
	for a, n := range b.long {
		at := w.Open(12)
		w.Actor(1, a)
		w.Uint(3, uint64(n))
		w.Shut(at)
	}
	for i := 0; i < len(lineCounts{}) && len(b.types) > 0; i++ {
		var counts []byte
		for _, n := range &b.lines[i] {
			counts = binary.AppendUvarint(counts, uint64(n))
		}
		w.Bytes(protowire.Number(10+i), counts)
	}
	return w.Buf
}

func (f *flow) decodeBacklog(row []byte) error {
	b, d := &f.backlog, record.Decoder{Rest: row}
	b.lines, b.types, b.long = &lineCounts{}, map[string]int{}, map[engine.Actor]int{}
	for d.Next() {
		switch d.Field {
		case 1, 2:
			b.count[d.Field-1] = int(d.Num)
		case 3, 4:
			b.bytes[d.Field-3] = int(d.Num)
		case 5:
			b.reminders = int(d.Num)
		case 6:
			b.due = int64(d.Num)
		case 7:
			b.clock = int64(d.Num)
		case 8:
			f.places = max(f.places, d.Num)
		case 9:
			n, size := binary.Uvarint(d.Body)
			if size <= 0 {
				return record.ErrBad
			}
			b.types[string(d.Body[size:])] = int(n)
		case 12:
			x, err := record.DecodeActorOp(d.Body)
			b.long[x.Actor], d.Err = int(x.Nums[3]), err
		case 10, 11:
			for i, rest := 0, d.Body; i < len(b.lines[0]); i++ {
				n, size := binary.Uvarint(rest)
				if size <= 0 {
					return record.ErrBad
				}
				b.lines[d.Field-10][i], rest = uint32(n), rest[size:]
			}
		}
	}
	return d.Err
}
