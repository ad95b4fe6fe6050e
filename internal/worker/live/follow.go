package live

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/loghead"
)

// A log with more than crowd readers in a process gets a new view at most every crowdPause, so that
// its writer does not compete with all of them at each entry.
const (
	crowd      = 100
	crowdPause = 20 * time.Millisecond
)

// logView is a committed state of a log, and a preview that is not newer. It never changes.
type logView struct {
	head    loghead.Head
	tail    []engine.Field // the last entries, or none
	writes  uint64
	preview uint64
	shown   []byte
	reset   engine.Reset
	run     engine.RunState // zero unless the log is that of a run
}

// Follower reads a log. It is for one goroutine at a time, and must be closed.
type Follower struct {
	*reader
	log log
	at  cursor
}

// log reads the recorded form of a log.
type log struct {
	src   Source
	actor engine.Actor
	name  string
	scans chan struct{} // of the hub
}

// Follow returns a reader of a log, which may be engine.RunLog. After is the cursor of an update, "" for all entries, or "-N" for
// the last N.
func (h *Hub) Follow(src Source, a engine.Actor, name, after string) (*Follower, error) {
	at, err := parseCursor(after)
	if err = cmp.Or(err, engine.CheckNames(a, ""), engine.CheckName("name of a log", name, engine.KeyLimit)); err != nil {
		return nil, err
	}
	if name == "" || a.Check() != nil {
		return nil, &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf("follow the log %q of %v: a name is empty", name, a)}
	}
	h.init()
	l, v := log{src, a, name, h.scans}, &logView{}
	r, err := h.join(src, subject{actor: a, log: name}, func(ctx, wait context.Context, kept *claim) (any, error) {
		next, err := l.after(ctx, wait, *v, kept)
		if err == nil {
			v = next
		}
		return v, err
	}, func(readers int) time.Duration {
		if readers > crowd {
			return crowdPause
		}
		return 0
	})
	if err != nil {
		return nil, err
	}
	return &Follower{r, l, at}, nil
}

// Placed reports whether the follower has a position. One that began without a cursor gets its position
// with its first Next or Present.
func (f *Follower) Placed() bool { return f.at.next != 0 }

// Cursor returns the cursor with which another follower continues where this one, which is placed, is.
func (f *Follower) Cursor() string { return f.at.String() }

// Next waits for updates. Their entries have at most 1 MiB, or are one. After the update End it returns io.EOF.
func (f *Follower) Next(ctx context.Context) ([]Update, error) { return f.next(ctx, true) }

// Present is Next, but returns none instead of waiting for a change.
func (f *Follower) Present(ctx context.Context) ([]Update, error) { return f.next(ctx, false) }

func (f *Follower) next(ctx context.Context, wait bool) (updates []Update, _ error) {
	if f.at.hasEnded {
		return nil, io.EOF
	}
	err := f.await(ctx, func(view any) (_ bool, err error) {
		v := view.(*logView)
		updates, err = f.advance(ctx, v)
		return len(updates) > 0 || !wait && f.at.next >= v.head.Next, err
	})
	return updates, err
}

// advance returns the next updates towards a view, and keeps the room for them. An entry that an operator has replaced may
// be larger than the head says. Without room for that entry, advance drops the updates, waits, and reads again.
func (f *Follower) advance(ctx context.Context, v *logView) ([]Update, error) {
	for needed := 0; ; {
		at := f.at
		updates, err := f.log.updates(ctx, &at, v, &f.room, needed)
		if err != nil {
			f.room.shrink(0)
			return nil, err
		}
		if needed = heldForUpdates(updates); f.room.resize(needed) {
			f.at = at
			return updates, nil
		}
	}
}

// reserve claims the room for the next updates of a reader, and returns the number of entries that they may have.
// While room is scarce, that is as many as fit into the bytes that do not count, or one. The claim is not below least.
func reserve(ctx context.Context, room *claim, at *cursor, v *logView, least int) (entries int, _ error) {
	missing := at.missing(v)
	size := func(entries int) (size int) {
		if missing > len(v.tail) {
			size = entries * v.head.LargestFrom(at.next)
		} else {
			size = sizeOf(v.tail[len(v.tail)-missing:][:entries])
		}
		if entries == missing {
			size += at.unseen(v)
		}
		return max(mostHeld(size+overhead(entries)), least)
	}
	if entries = min(missing, v.head.Page(at.next)); room.try(size(entries)) {
		return entries, nil
	}
	entries = min(entries, max(freeBytes/(v.head.LargestFrom(at.next)+updateBytes), 1))
	return entries, room.take(ctx, size(entries))
}

func sizeOf(entries []engine.Field) (size int) {
	for _, e := range entries {
		size += len(e.Value)
	}
	return size
}

// updates moves a cursor towards a view. Previews follow once the reader has all entries.
func (l *log) updates(ctx context.Context, at *cursor, v *logView, room *claim, least int) (updates []Update, err error) {
	if l.isOfRun() && (!v.run.Exists || at.next != 0 && at.log != v.head.ID) {
		return l.withoutRun(at)
	}
	if at.place(&v.head) {
		updates = append(updates, at.update(Update{Kind: Gap, Position: at.next}))
	}
	missing := at.missing(v)
	most, err := reserve(ctx, room, at, v, least)
	var entries []engine.Field
	switch {
	case err != nil:
		return nil, err
	case missing == 0:
		return at.previews(updates, v), nil
	case missing <= len(v.tail):
		entries = v.tail[len(v.tail)-missing:][:most]
	default:
		err = insist(ctx, l.src, func() (err error) {
			select {
			case l.scans <- struct{}{}:
				defer func() { <-l.scans }()
			case <-ctx.Done():
				return context.Cause(ctx)
			}
			entries, err = l.entries(ctx, l.src.Session(), &v.head, at.next, most)
			return err
		})
	}
	updates = slices.Grow(updates, len(entries))
	for _, e := range entries {
		position := loghead.Position(e.Entry)
		if position > at.next { // an operator has removed some
			at.next = position
			updates = append(updates, at.update(Update{Kind: Gap, Position: position}))
		}
		at.next = position + 1
		updates = append(updates, at.update(Update{Kind: Entry, Position: position, Value: e.Value}))
	}
	if err == nil && len(entries) == 0 && l.intact(ctx, &v.head, at.next) { // else the next view has the trim or the purge
		at.next = v.head.Next
		updates = append(updates, at.update(Update{Kind: Gap, Position: at.next}))
	}
	if err == nil && at.next == v.head.Next {
		updates = at.previews(updates, v)
	}
	return updates, err
}

// intact reports whether the log of h still has a position.
func (l *log) intact(ctx context.Context, h *loghead.Head, position int64) bool {
	now, err := l.head(ctx, l.src.Session())
	return err == nil && now.ID == h.ID && now.First <= position
}

// after returns the view that follows v.
func (l *log) after(ctx, wait context.Context, v logView, kept *claim) (*logView, error) {
	s := l.src.Session()
	c, err := changes(ctx, wait, s, engine.Seen{Actor: l.actor, Log: l.name, Writes: v.writes, Preview: v.preview, Offset: len(v.shown)})
	if err != nil {
		return nil, err
	}
	if c.Preview != v.preview {
		v.shown = nil
	}
	written := c.Writes != v.writes
	if c.Run != nil && *c.Run != v.run { // the start of a run does not count as a write
		v.run, written = *c.Run, true
	}
	v.writes, v.preview, v.reset = c.Writes, c.Preview, c.Reset
	if written {
		err = l.read(ctx, s, &v, kept)
	}
	if err == nil {
		v.shown = append(v.shown, c.Data...) // beyond the end of every earlier view
	}
	return &v, err
}

// read brings the head and the tail of a view up to date, and waits until they are committed. Without
// room the view has no tail, and its readers read the entries themselves.
func (l *log) read(ctx context.Context, s engine.Session, v *logView, room *claim) error {
	var h loghead.Head
	var err error
	if l.isOfRun() {
		h, err = l.headOfRun(ctx, s, v)
	} else {
		h, err = l.head(ctx, s)
	}
	if err != nil || h == v.head && !l.isOfRun() { // the end of a run has to be committed too
		return err
	}
	from := h.LastPage()
	if !room.try(int(h.Next-from) * h.LargestFrom(from)) {
		v.tail, from = nil, h.Next
	} else if kept := int(v.head.Next - from); h.ID == v.head.ID && kept >= 0 && v.head.Next <= h.Next {
		v.tail, from = v.tail[max(len(v.tail)-kept, 0):], v.head.Next
	} else {
		v.tail = nil
	}
	if from < h.Next {
		added, err := l.entries(ctx, s, &h, from, int(h.Next-from))
		if err != nil {
			return err
		}
		if v.tail = slices.Concat(v.tail, added); len(added) != int(h.Next-from) || !room.resize(sizeOf(v.tail)) {
			v.tail = nil
		}
	}
	v.head = h
	return s.Wait(ctx, s.Last())
}

func (l *log) head(ctx context.Context, s engine.Session) (loghead.Head, error) {
	value, ok, err := s.Lookup(ctx, l.actor, engine.Key{Field: l.name})
	if err == nil {
		value, err = large.Fetch(ctx, engine.SessionOf(s, l.actor), value)
	}
	if err != nil || !ok {
		return loghead.Head{}, err
	}
	h, err := loghead.Parse(value)
	if err != nil {
		return h, &engine.Error{Code: engine.ErrBadState, Actor: l.actor.String(), Err: fmt.Errorf("follow %s: %w", l.name, err)}
	}
	return h, nil
}

// entries reads up to limit of the entries that h has. It returns none if they were trimmed or purged meanwhile.
func (l *log) entries(ctx context.Context, s engine.Session, h *loghead.Head, from int64, limit int) ([]engine.Field, error) {
	fields, err := s.Scan(ctx, l.actor, l.name, loghead.Key(from), limit)
	if err != nil {
		return nil, err
	}
	now, err := l.head(ctx, s)
	if err != nil || now.ID != h.ID || now.First > from {
		return nil, err
	}
	fields = slices.DeleteFunc(fields, func(c engine.Field) bool { p := loghead.Position(c.Entry); return p < from || p >= h.Next })
	return engine.FetchFrom(ctx, engine.SessionOf(s, l.actor)).Fields(fields)
}
