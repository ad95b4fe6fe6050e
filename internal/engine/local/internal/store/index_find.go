package store

import (
	"bytes"
	"encoding/base64"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// keysOf returns the range of keys that a search selects.
func keysOf(s *engine.Search) (from, below string, err error) {
	key := func(value []byte) string {
		k, ok := ScalarKey(value)
		if !ok {
			err = fmt.Errorf("%.80s is not a string, a number, a bool or null", value)
		}
		return k
	}
	switch {
	case len(s.Value) > 0:
		from = key(s.Value)
		below = string(keys.After([]byte(from)))
	case len(s.From) > 0 && len(s.Below) > 0:
		from, below = key(s.From), key(s.Below)
	case len(s.From) > 0:
		from = key(s.From)
		below = string(keys.After([]byte(from[:min(1, len(from))])))
	case len(s.Below) > 0:
		below = key(s.Below)
		from = below[:min(1, len(below))]
	default:
		below = "\xff"
	}
	cursor, malformed := base64.RawURLEncoding.DecodeString(s.Cursor)
	if _, _, ok := keys.CutPart(cursor); malformed != nil || !ok && s.Cursor != "" {
		err = fmt.Errorf("the cursor %.80q does not come from an index", s.Cursor)
	}
	return max(from, string(cursor)+"\x00"), below, err
}

// Find reads a page of the hits of a search in an index.
func (s *Store) Find(x *flow.Index, search *engine.Search) (engine.Hits, error) {
	page, kind := engine.Hits{Items: []engine.Hit{}}, byte(rowsOfEntries)
	if search.Count {
		kind = rowsOfCounts
	}
	from, below, err := keysOf(search)
	if err != nil {
		return page, &engine.Error{Code: engine.ErrBadPayload, Err: err}
	}
	it, err := s.DB.NewIter(&pebble.IterOptions{LowerBound: indexRow(x, kind, from), UpperBound: indexRow(x, kind, max(from, below))})
	if err != nil {
		return page, ReadFailed(err)
	}
	size, prefix := 0, len(indexRow(x, kind, ""))
	for ok := it.First(); ok; ok = it.Next() {
		if n := len(page.Items); n > 0 && (n == search.Limit || n == engine.PageLimit || size > ledger.PageBytes) {
			page.Next = page.Items[n-1].Cursor
			break
		}
		key, found := it.Key()[prefix:], tally{value: bytes.Clone(it.Value())}
		if search.Count {
			found = decodeTally(found.value)
		}
		_, id, _ := keys.CutPart(key)
		size += len(found.value)
		page.Items = append(page.Items, engine.Hit{ID: string(id), Value: found.value, Count: found.n, Cursor: base64.RawURLEncoding.EncodeToString(key)})
	}
	if err := it.Close(); err != nil {
		return page, ReadFailed(err)
	}
	if search.Cursor == "" && (len(page.Items) == 0 || mixesKinds(search)) {
		if err := s.checkKinds(x, search); err != nil {
			return engine.Hits{}, err
		}
	}
	return page, nil
}
