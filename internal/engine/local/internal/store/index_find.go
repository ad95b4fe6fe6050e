package store

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// Find reads a page of the hits of a plan.
func (s *Store) Find(p *Plan) (engine.Hits, error) {
	prefix := indexPrefix(p.Index.Number)
	it, err := s.DB.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: keys.After(prefix)})
	if err != nil {
		return engine.Hits{}, ReadFailed(err)
	}
	f := finding{Plan: p, it: it}
	page, err := f.find()
	if err := cmp.Or(ReadFailed(f.err), ReadFailed(it.Close()), err); err != nil {
		return engine.Hits{}, err
	}
	return page, nil
}

// finding reads the rows for a plan.
type finding struct {
	*Plan
	it  *pebble.Iterator
	err error // the first one of the iterator, which forgets it at the next seek
}

func (f *finding) find() (engine.Hits, error) {
	prefixes := []string{""} // for each column, the keys of those before it
	for i, w := range f.fixed {
		key, _ := ScalarKey(f.meant(prefixes[i], w))
		prefixes = append(prefixes, prefixes[i]+key)
	}
	prefix := prefixes[len(f.fixed)]
	page := f.page(prefix, f.meant(prefix, f.value))
	if f.search.Cursor != "" || len(page.Items) > 0 && !mixesKinds(f.search) {
		return page, nil
	}
	return page, f.checkKinds(prefixes)
}

// page reads the rows behind a prefix. The value of the next column is empty for a range.
func (f *finding) page(prefix string, value []byte) engine.Hits {
	s, column, kind := f.search, len(f.fixed), byte(rowsOfEntries)
	if s.Count {
		kind = rowsOfCountsOf(column)
	}
	from, below := f.bounds(value)
	f.it.SetBounds(indexRow(f.Index, kind, prefix+from), indexRow(f.Index, kind, prefix+below))
	first, next := f.it.First, f.it.Next
	if s.Descending {
		first, next = f.it.Last, f.it.Prev
	}
	page, size, skipped := engine.Hits{Items: []engine.Hit{}}, 0, len(indexRow(f.Index, kind, prefix))
	for ok := first(); ok; ok = next() {
		if n := len(page.Items); n > 0 && (n == s.Limit || n == engine.PageLimit || size > ledger.PageBytes) {
			page.Next = page.Items[n-1].Cursor
			break
		}
		hit := f.hit(f.it.Key()[skipped:], f.it.Value())
		page.Items, size = append(page.Items, hit), size+hit.Size()
	}
	f.err = cmp.Or(f.err, f.it.Error())
	return page
}

// hit reads a row, whose key lacks the fixed columns.
func (f *finding) hit(key, row []byte) engine.Hit {
	hit := engine.Hit{Cursor: engine.Place{Order: f.Order, Key: key}.Cursor()}
	if f.search.Count {
		t := decodeTally(row)
		hit.Value, hit.Count = bytes.Clone(t.value), t.n
	} else {
		for range f.sorted() {
			_, key, _ = keys.CutPart(key)
		}
		hit.ID, hit.Value = string(key), bytes.Clone(valueIn(row, len(f.fixed)))
	}
	if f.value.Column != f.search.Index { // that is a condition or a fixed column
		hit.Value = slices.Clone(f.search.Value)
	}
	return hit
}

// meant returns the value of an equality, or its text if it may stand for that and the index has only that.
func (f *finding) meant(prefix string, w engine.Equality) []byte {
	key, _ := ScalarKey(w.Value)
	if text := asText(w); text != nil && f.first(prefix+key) == nil {
		if textKey, _ := ScalarKey(text); f.first(prefix+textKey) != nil {
			return text
		}
	}
	return w.Value
}

// first returns the first entry whose key has a prefix, or nil.
func (f *finding) first(prefix string) []byte {
	row := indexRow(f.Index, rowsOfEntries, prefix)
	if f.it.SetBounds(row, keys.After(row)); f.it.First() {
		return bytes.Clone(f.it.Value())
	}
	f.err = cmp.Or(f.err, f.it.Error())
	return nil
}
