package audit

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Query selects acts. Its empty fields select all.
type Query struct {
	Type, ID     string // of an object; ID needs Type
	Person       string // "ada" also selects "ada@host"
	Action       string
	Statuses     []Status
	Since, Until time.Time // Until is not part of the range
	Cursor       string    // from the page before
	Limit        int       // at least 1
}

// ErrCursor is the error for a cursor that no list has returned.
var ErrCursor = errors.New("the cursor does not come from a list of audit entries")

func (q *Query) selects(a *Act) bool {
	user, _, _ := strings.Cut(a.Person, "@")
	return (q.Person == "" || q.Person == a.Person || q.Person == user) &&
		(q.Action == "" || q.Action == a.Action) &&
		(q.Statuses == nil || slices.Contains(q.Statuses, a.Status)) &&
		(q.Type == "" || slices.ContainsFunc(a.Objects, func(o Object) bool { return o.Type == q.Type }))
}

// List returns a page of acts, the newest first, and the cursor of the next page or "". It leaves out the shards that are gaps of ctx.
// A query for an actor reads only the acts of that actor. Any other reads its range of time until the page is full.
func List(ctx context.Context, s engine.Session, q Query) (page []Act, next string, _ error) {
	if _, err := hex.DecodeString(q.Cursor); err != nil || q.Cursor != "" && len(q.Cursor) != idLength {
		return nil, "", ErrCursor
	}
	from := q.Cursor
	if !q.Until.IsZero() {
		from = max(from, firstID(q.Until.Add(-1)))
	}
	acts := newMerger(ctx, s, Object{Type: q.Type, ID: q.ID}.digest(), from)
	for {
		switch a, err := acts.next(ctx); {
		case err != nil:
			return nil, "", err
		case a == nil || !q.Since.IsZero() && a.ID >= firstID(q.Since.Add(-1)):
			return page, "", nil
		case !q.selects(a):
		case len(page) == q.Limit:
			return page, a.ID, nil
		default:
			page = append(page, *a)
		}
	}
}

// merger reads the acts of all shards in the order of their IDs.
type merger []*reader

// newMerger returns a merger that begins at an ID. With a digest it reads only the acts that name that actor.
func newMerger(ctx context.Context, s engine.Session, digest, from string) (m merger) {
	shards := shardsOf(s)
	for i, shard := range shards {
		if !engine.GapsOf(ctx).Has(i) {
			m = append(m, &reader{session: shard, actor: Actor(i, len(shards)), digest: digest, from: from})
		}
	}
	return m
}

// next returns the next act, or nil at the end.
func (m merger) next(ctx context.Context) (first *Act, _ error) {
	for _, r := range m {
		if err := r.fill(ctx); err != nil {
			return nil, err
		}
		if len(r.page) == 0 {
			continue
		}
		if a := r.page[0]; first == nil || a.ID < first.ID || a.ID == first.ID && a.Ended.After(first.Ended) {
			first = a
		}
	}
	for _, r := range m {
		if len(r.page) > 0 && r.page[0].ID == first.ID {
			r.page = r.page[1:]
		}
	}
	return first, nil
}

// reader reads the acts of one shard in pages.
type reader struct {
	session engine.Session
	actor   engine.Actor
	digest  string // if it is not empty, the index is read
	from    string // the ID at which the next page begins
	page    []*Act
	ended   bool // there is no next page
}

// fill reads pages until one has an act, or none is left.
func (r *reader) fill(ctx context.Context) error {
	field := actsMap
	if r.digest != "" {
		field = indexMap
	}
	for len(r.page) == 0 && !r.ended {
		if err := context.Cause(ctx); err != nil {
			return err
		}
		entries, err := r.session.Scan(ctx, r.actor, field, r.digest+r.from, pageSize)
		if err != nil {
			return err
		}
		r.ended = len(entries) < pageSize
		for _, c := range entries {
			id, found := strings.CutPrefix(c.Entry, r.digest)
			if !found {
				r.ended = true
				break
			}
			if r.from = id + "\x00"; r.digest != "" {
				if c.Value, found, err = r.session.Lookup(ctx, r.actor, actKey(id)); err != nil {
					return err
				}
			}
			if found { // else it has just expired
				r.page = append(r.page, decode(id, c.Value))
			}
		}
	}
	return nil
}
