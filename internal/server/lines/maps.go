package lines

import (
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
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

// writtenSoFar returns the writes to a map that a read sees.
func (i *instance) writtenSoFar(field string) (over overlay.Map) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if own := i.mu.maps[field]; own != nil {
		over = own.Snapshot()
	}
	return over
}

// readEntry returns the waiter for a get.
func (r *run) readEntry(m *Message) waiter {
	field := r.inst.typ.Field(m.Map)
	over := r.inst.writtenSoFar(field)
	return func(ctx context.Context) (_ *engine.Outcome, err error) {
		value, _, hides := over.Get(m.Key)
		if !hides {
			value, _, err = r.attempt.Lookup(ctx, engine.Key{Field: field, Entry: m.Key, InMap: true})
		}
		return &engine.Outcome{Value: value}, err
	}
}

func (r *run) answerScan(m *Message) {
	field := r.inst.typ.Field(m.Map)
	over, more := r.inst.writtenSoFar(field), false
	page := func(ctx context.Context) (*engine.Outcome, error) {
		read := func(from string, limit int) ([]engine.Field, error) { return r.scan(ctx, &over, field, from, limit) }
		if m.Numbers {
			read = byNumber(read).scan
		}
		found, err := read(m.Key, min(max(m.Limit, 1), maxPage))
		if err != nil {
			return nil, err
		}
		n := entriesWithin(found, m.Bytes)
		more = n < len(found)
		list, err := r.entryList(found[:n])
		return &engine.Outcome{Value: encodeUnescaped(list)}, err
	}
	r.beside(func(ctx context.Context) {
		o, err := r.l.failingAlone(m, page)(ctx)
		answer := done(m.N, o, err)
		answer.More = more
		r.l.send(answer)
	})
}

// entriesWithin returns the number of entries up to the one that reaches a size. With 0 it counts all.
func entriesWithin(entries []engine.Field, size int) int {
	for n := 0; n < len(entries) && size > 0; n++ {
		if size -= large.Size(entries[n].Value); size <= 0 {
			return n + 1
		}
	}
	return len(entries)
}

// scan returns the first entries from a key on. They are fewer than limit only at
// the end of the map. Their values may be references.
func (r *run) scan(ctx context.Context, over *overlay.Map, field, from string, limit int) ([]engine.Field, error) {
	var found []engine.Field
	for next, more := from, !over.Cleared(); more && len(found) < limit; {
		page, err := r.attempt.ScanLazily(ctx, field, next, limit)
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

// entryList returns the key, the value and the marks, if any, of each entry.
func (r *run) entryList(entries []engine.Field) ([][]any, error) {
	entries, err := engine.Fetch(r.attempt.Fetch).Fields(entries)
	if err != nil {
		return nil, err
	}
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
