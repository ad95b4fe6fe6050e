package live

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/loghead"
)

// Stretch is the part of a log that a reader has still to read. Unlike a Follower, such a reader ends, and keeps nothing in the process.
type Stretch struct {
	Log       string // the id of the log; "" before the first page
	From, End int64  // positions; End is not included, and is set by the first page
}

// Cursor returns the stretch as text, or "" if nothing is left of it.
func (s Stretch) Cursor() string {
	if s.From >= s.End {
		return ""
	}
	return fmt.Sprintf("%s.%d.%d", s.Log, s.From, s.End)
}

// ParseStretch undoes Stretch.Cursor.
func ParseStretch(cursor string) (s Stretch, _ error) {
	var positions string
	s.Log, positions, _ = strings.Cut(cursor, ".")
	if _, err := fmt.Sscanf(positions, "%d.%d", &s.From, &s.End); err != nil || !loghead.IsID(s.Log) || s.Cursor() != cursor {
		return Stretch{}, &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf("the cursor %.80q does not come from a page of a log", cursor)}
	}
	return s, nil
}

// ReadPage returns the next committed entries of a stretch, and the rest of it. The name may be engine.RunLog. The entries have at most 1 MiB, or
// are one. Those that were trimmed or deleted since the first page are left out.
func ReadPage(ctx context.Context, src Source, a engine.Actor, name string, s Stretch) (entries []Update, rest Stretch, _ error) {
	if err := cmp.Or(engine.CheckNames(a, ""), engine.CheckName("name of a log", name, engine.KeyLimit)); err != nil {
		return nil, rest, err
	}
	if name == "" || a.Check() != nil {
		return nil, rest, &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf("read the log %q of %v: a name is empty", name, a)}
	}
	l, session := log{src: src, actor: a, name: name}, src.Session()
	fields, rest, err := l.page(ctx, session, s)
	if err != nil {
		return nil, rest, err
	}
	for _, f := range fields {
		entries = append(entries, Update{Kind: Entry, Position: loghead.Position(f.Entry), Value: f.Value})
	}
	return entries, rest, session.Wait(ctx, session.Last())
}

func (l *log) page(ctx context.Context, session engine.Session, s Stretch) ([]engine.Field, Stretch, error) {
	for {
		h, err := l.presentHead(ctx, session, s.Log == "")
		if s.Log == "" {
			s.Log, s.End = h.ID, h.Next
		}
		if s.From, h.Next = max(s.From, h.First), min(s.End, h.Next); err != nil || h.ID != s.Log || s.From >= h.Next {
			return nil, Stretch{}, err
		}
		fields, err := l.entries(ctx, session, &h, s.From, int(min(int64(h.Page(s.From)), h.Next-s.From)))
		switch {
		case err != nil:
			return nil, Stretch{}, err
		case len(fields) > 0:
			s.From = loghead.Position(fields[len(fields)-1].Entry) + 1
			return fields, s, nil
		case l.intact(ctx, &h, s.From): // an operator has removed the rest
			return nil, Stretch{}, nil
		}
	}
}

// presentHead returns the bounds of the log. The first page of a run's log needs that run.
func (l *log) presentHead(ctx context.Context, session engine.Session, isFirst bool) (loghead.Head, error) {
	if !l.isOfRun() || !isFirst {
		return l.head(ctx, session)
	}
	now, err := session.Changes(ctx, &engine.Seen{Actor: l.actor, Log: l.name, Offset: math.MaxInt32})
	if err != nil {
		return loghead.Head{}, err
	}
	v := logView{run: *cmp.Or(now.Run, &engine.RunState{})}
	h, err := l.headOfRun(ctx, session, &v)
	if err == nil && !v.run.Exists {
		_, err = l.withoutRun(&cursor{})
	}
	return h, err
}
