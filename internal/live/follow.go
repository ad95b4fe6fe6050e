package live

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// A log with more than crowd readers in a process gets a new view at most every crowdPause, so that
// its writer does not compete with all of them at each entry.
const (
	crowd      = 100
	crowdPause = 20 * time.Millisecond
)

// logView is a committed state of a log, and a preview that is not newer. It never changes.
type logView struct {
	head    Head
	tail    []engine.Cell // the last entries, or none
	writes  uint64
	preview uint64
	shown   []byte
	reset   engine.Reset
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

// Follow returns a reader of a log. After is the cursor of an update, "" for all entries, or "-N" for
// the last N.
func (h *Hub) Follow(src Source, a engine.Actor, name, after string) (*Follower, error) {
	at, err := parseCursor(after)
	if err = cmp.Or(err, engine.CheckNames(a, ""), engine.CheckName("name of a log", name, engine.KeyLimit)); err != nil {
		return nil, err
	}
	if name == "" || a.Check() != nil {
		return nil, &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf("follow the log %q of %v: a name is empty", name, a)}
	}
	l, v := log{src, a, name, h.scanSlots()}, &logView{}
	r, err := h.join(src, subject{actor: a, log: name}, func(ctx, wait context.Context) (any, error) {
		next, err := l.after(ctx, wait, *v)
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

// scanSlots bounds the reads of readers that are behind, so that they do not crowd out the engine's other work.
func (h *Hub) scanSlots() chan struct{} {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.scans == nil {
		h.scans = make(chan struct{}, 8)
	}
	return h.scans
}

// Next waits for updates. Their entries have at most 1 MiB, or are one.
func (f *Follower) Next(ctx context.Context) ([]Update, error) { return f.next(ctx, true) }

// Present is Next, but returns none instead of waiting for a change.
func (f *Follower) Present(ctx context.Context) ([]Update, error) { return f.next(ctx, false) }

func (f *Follower) next(ctx context.Context, wait bool) (updates []Update, _ error) {
	err := f.await(ctx, func(view any) (_ bool, err error) {
		at, v := f.at, view.(*logView)
		if updates, err = f.log.updates(ctx, &at, v); err == nil {
			f.at = at
		}
		return len(updates) > 0 || !wait && at.next >= v.head.Next, err
	})
	return updates, err
}

// updates moves a cursor towards a view. Previews follow once the reader has all entries.
func (l *log) updates(ctx context.Context, at *cursor, v *logView) (updates []Update, err error) {
	if at.place(&v.head) {
		updates = append(updates, at.update(Update{Kind: Gap, Position: at.next}))
	}
	var entries []engine.Cell
	switch missing := int(v.head.Next - at.next); {
	case missing <= 0:
		return at.previews(updates, v), nil
	case missing <= len(v.tail):
		entries = v.tail[len(v.tail)-missing:]
	default:
		err = insist(ctx, l.src, func() (err error) {
			select {
			case l.scans <- struct{}{}:
				defer func() { <-l.scans }()
			case <-ctx.Done():
				return context.Cause(ctx)
			}
			entries, err = l.entries(ctx, l.src.Session(), &v.head, at.next)
			return err
		})
	}
	updates = slices.Grow(updates, len(entries))
	for _, e := range entries {
		position := Position(e.Entry)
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
func (l *log) intact(ctx context.Context, h *Head, position int64) bool {
	now, err := l.head(ctx, l.src.Session())
	return err == nil && now.ID == h.ID && now.First <= position
}

// after returns the view that follows v.
func (l *log) after(ctx, wait context.Context, v logView) (*logView, error) {
	s := l.src.Session()
	c, err := changes(ctx, wait, s, engine.Seen{Actor: l.actor, Log: l.name, Writes: v.writes, Preview: v.preview, Offset: len(v.shown)})
	if err != nil {
		return nil, err
	}
	if c.Preview != v.preview {
		v.shown = nil
	}
	written := c.Writes != v.writes
	v.writes, v.preview, v.reset = c.Writes, c.Preview, c.Reset
	if written {
		err = l.read(ctx, s, &v)
	}
	if err == nil {
		v.shown = append(v.shown, c.Data...) // beyond the end of every earlier view
	}
	return &v, err
}

// read brings the head and the tail of a view up to date, and waits until they are committed.
func (l *log) read(ctx context.Context, s engine.Session, v *logView) error {
	h, err := l.head(ctx, s)
	if err != nil || h == v.head {
		return err
	}
	from := h.Last(h.Page())
	if kept := int(v.head.Next - from); h.ID == v.head.ID && kept >= 0 && v.head.Next <= h.Next {
		v.tail, from = v.tail[max(len(v.tail)-kept, 0):], v.head.Next
	} else {
		v.tail = nil
	}
	if from < h.Next {
		added, err := l.entries(ctx, s, &h, from)
		if err != nil {
			return err
		}
		if v.tail = slices.Concat(v.tail, added); len(added) != int(h.Next-from) {
			v.tail = nil
		}
	}
	v.head = h
	return s.Wait(ctx, s.Last())
}

func (l *log) head(ctx context.Context, s engine.Session) (Head, error) {
	value, ok, err := s.Lookup(ctx, l.actor, engine.Key{Cell: l.name})
	if err != nil || !ok {
		return Head{}, err
	}
	h, err := ParseHead(value)
	if err != nil {
		return h, &engine.Error{Code: engine.ErrBadState, Actor: l.actor.String(), Err: fmt.Errorf("follow %s: %w", l.name, err)}
	}
	return h, nil
}

// entries reads a page of the entries that h has. It returns none if they were trimmed or purged meanwhile.
func (l *log) entries(ctx context.Context, s engine.Session, h *Head, from int64) ([]engine.Cell, error) {
	cells, err := s.Scan(ctx, l.actor, l.name, Key(from), min(h.Page(), int(h.Next-from)))
	if err != nil {
		return nil, err
	}
	now, err := l.head(ctx, s)
	if err != nil || now.ID != h.ID || now.First > from {
		return nil, err
	}
	return slices.DeleteFunc(cells, func(c engine.Cell) bool { p := Position(c.Entry); return p < from || p >= h.Next }), nil
}
