package lines

import (
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
)

// maxPage bounds the entries in the answer to a scan.
const maxPage = 1000

// writeEntry takes a put, a remove or a clear.
func (i *instance) writeEntry(m *Message) error {
	w := engine.Write{Key: engine.Key{Field: i.typ.Field(m.Map), Entry: m.Key, InMap: true}, Value: m.Value}
	switch m.Op {
	case "remove":
		w.Op = engine.Delete
	case "clear":
		w.Op = engine.Clear
	}
	if err := engine.CheckName("key of a map", m.Key, engine.KeyLimit); err != nil {
		return err
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.mu.entries = append(i.mu.entries, w)
	i.overlay(w)
	return nil
}

// overlay makes the write of an entry visible to reads. mu is held.
func (i *instance) overlay(w engine.Write) {
	if i.mu.maps == nil {
		i.mu.maps = map[string]*overlay.Map{}
	}
	over := i.mu.maps[w.Field]
	if over == nil {
		over = &overlay.Map{}
		i.mu.maps[w.Field] = over
	}
	switch w.Op {
	case engine.Put:
		over.Set(w.Entry, w.Value)
	case engine.Delete:
		over.Delete(w.Entry)
	case engine.Clear:
		over.Clear()
	}
}

// readEntries returns the waiter for a get or a scan. It sees the writes that came before it.
func (r *run) readEntries(m *Message) waiter {
	field := r.inst.typ.Field(m.Map)
	var over overlay.Map
	r.inst.mu.Lock()
	if own := r.inst.mu.maps[field]; own != nil {
		over = own.Snapshot()
	}
	r.inst.mu.Unlock()
	return func(ctx context.Context) (_ *engine.Outcome, err error) {
		if m.Op == "scan" {
			read := func(from string, limit int) ([]engine.Field, error) { return r.scan(ctx, &over, field, from, limit) }
			if m.Numbers {
				read = byNumber(read).scan
			}
			found, err := read(m.Key, min(max(m.Limit, 1), maxPage))
			if err != nil {
				return nil, err
			}
			return pairs(found)
		}
		value, _, hides := over.Get(m.Key)
		if !hides {
			value, _, err = r.attempt.Lookup(ctx, engine.Key{Field: field, Entry: m.Key, InMap: true})
		}
		return &engine.Outcome{Value: value}, err
	}
}

// scan returns the first entries from a key on. They are fewer than limit only at
// the end of the map.
func (r *run) scan(ctx context.Context, over *overlay.Map, field, from string, limit int) ([]engine.Field, error) {
	var found []engine.Field
	for next, more := from, !over.Cleared(); more && len(found) < limit; {
		page, err := r.attempt.Scan(ctx, field, next, limit)
		if err != nil {
			return nil, err
		}
		for _, c := range page {
			if _, exists, hides := over.Get(c.Entry); exists || !hides {
				found = append(found, c)
			}
			next = c.Entry + "\x00"
		}
		more = len(page) == limit
	}
	var own []engine.Field
	for key, value := range over.Puts(from) {
		if own = append(own, engine.Field{Key: engine.Key{Entry: key}, Value: value}); len(own) == limit {
			break
		}
	}
	found = append(own, found...) // of two equal keys the first one stays
	slices.SortStableFunc(found, func(a, b engine.Field) int { return strings.Compare(a.Entry, b.Entry) })
	found = slices.CompactFunc(found, func(a, b engine.Field) bool { return a.Entry == b.Entry })
	return found[:min(len(found), limit)], nil
}

func pairs(entries []engine.Field) (*engine.Outcome, error) {
	list, err := entryList(entries)
	return valued(list), err
}

// entryList returns the key, the value and the marks, if any, of each entry.
func entryList(entries []engine.Field) ([][]any, error) {
	list := make([][]any, len(entries))
	for n, c := range entries {
		value, err := inline("the entry "+c.Entry, c.Value)
		if err != nil || len(value) == 0 || !utf8.ValidString(c.Entry) {
			return nil, errorf(engine.ErrBadPayload, "the entry %q of the map %s is not JSON in UTF-8", c.Entry, c.Field)
		}
		list[n] = []any{c.Entry, value}
		if _, marks := args.CutMarks(value); marks != "" {
			list[n] = append(list[n], marks)
		}
	}
	return list, nil
}
