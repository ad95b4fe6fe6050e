package local

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/keys"
	"github.com/pawl-go/pawl/engine/report"
)

// helpingSteps of a build are made by Find itself, so a small index is never unavailable.
const helpingSteps = 40

var errBuilding = errors.New("is being built")

// Find implements engine.Operator.
func (o operator) Find(ctx context.Context, s engine.Search) (engine.Hits, error) {
	if err := o.e.enterRead(); err != nil {
		return engine.Hits{}, err
	}
	defer o.e.reads.Done()
	for step := 0; ; step++ {
		var hits engine.Hits
		at, err := o.e.withIndexes(ctx, func(r *indexer) error {
			x, err := r.named(s.Type, s.Index)
			if err != nil {
				return err
			}
			if state := r.head.of(x); !state.Built {
				return unavailable(cmp.Or(o.e.buildSome(x),
					fmt.Errorf("the index of %s.%s %w, and has %d actors so far: try again soon", x.typ, x.Name, errBuilding, state.Actors)))
			}
			hits, err = x.read(o.e.st.db, &s)
			return err
		})
		if err == nil {
			return hits, o.e.wait(ctx, at)
		}
		if !errors.Is(err, errBuilding) || step == helpingSteps {
			return engine.Hits{}, err
		}
	}
}

func (r *indexer) named(typ, name string) (*index, error) {
	var names []string
	for _, x := range r.list {
		if x.typ == typ && x.Name == name {
			return x, nil
		}
		names = append(names, x.typ+"."+x.Name)
	}
	return nil, &engine.Error{Code: engine.ErrNotFound, Err: fmt.Errorf(
		"%s.%s has no index (there are: %s): declare it in the type, and start a component that hosts it", typ, name, cmp.Or(strings.Join(names, ", "), "none"))}
}

// keysOf returns the range of keys that a search selects.
func keysOf(s *engine.Search) (from, below string, err error) {
	key := func(value []byte) string {
		k, ok := scalarKey(value)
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

// read reads a page.
func (x *index) read(db *pebble.DB, s *engine.Search) (engine.Hits, error) {
	page, kind := engine.Hits{Items: []engine.Hit{}}, byte(rowsOfEntries)
	if s.Count {
		kind = rowsOfCounts
	}
	from, below, err := keysOf(s)
	if err != nil {
		return page, &engine.Error{Code: engine.ErrBadPayload, Err: err}
	}
	it, err := db.NewIter(&pebble.IterOptions{LowerBound: x.row(kind, from), UpperBound: x.row(kind, max(from, below))})
	if err != nil {
		return page, readFailed(err)
	}
	size, prefix := 0, len(x.row(kind, ""))
	for ok := it.First(); ok; ok = it.Next() {
		if n := len(page.Items); n > 0 && (n == s.Limit || n == engine.PageLimit || size > pageBytes) {
			page.Next = page.Items[n-1].Cursor
			break
		}
		key, found := it.Key()[prefix:], tally{value: bytes.Clone(it.Value())}
		if s.Count {
			found = decodeTally(found.value)
		}
		_, id, _ := keys.CutPart(key)
		size += len(found.value)
		page.Items = append(page.Items, engine.Hit{ID: string(id), Value: found.value, Count: found.n, Cursor: base64.RawURLEncoding.EncodeToString(key)})
	}
	return page, readFailed(it.Close())
}

func (e *Engine) reportIndexes(ctx context.Context) (*report.Indexes, error) {
	all := &report.Indexes{Items: []report.Index{}}
	_, err := e.withIndexes(ctx, func(r *indexer) error {
		for _, x := range r.list {
			state := r.head.of(x)
			all.Items = append(all.Items, report.Index{Type: x.typ, Cell: x.Name, Actors: state.Actors, Building: !state.Built})
		}
		return nil
	})
	return all, err
}
