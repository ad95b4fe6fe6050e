package pawl

import (
	"context"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// pageSize is the number of recorded entries that an iteration reads at once. Its first page is
// smaller, since many iterations end early.
const pageSize, firstPageSize = 128, 16

// entries reads a map as a method sees it: the recorded entries under all names of the map,
// with the pending changes on top. It gets the pending changes anew at each step, so that an
// iteration sees changes of later entries.
type entries struct {
	inst    *instance
	try     *dispatch.Attempt
	names   []string // current name and former ones
	overlay func() *overlay.Map
	passed  int // hidden entries that the current step has skipped
}

// get returns the encoded value of one entry.
func (e *entries) get(ctx context.Context, key string) ([]byte, bool, error) {
	if value, exists, hides := e.overlay().Get(key); hides {
		return value, exists, nil
	}
	for _, name := range e.names {
		value, ok, err := e.try.Lookup(ctx, engine.Key{Cell: name, Entry: key, InMap: true})
		if ok || err != nil {
			return value, ok, err
		}
	}
	return nil, false, nil
}

// all iterates over the entries, sorted by key, and begins with the first key that is not less
// than from.
func (e *entries) all(ctx context.Context, from string) iter.Seq2[engine.Cell, error] {
	return func(yield func(engine.Cell, error) bool) {
		pages := make([]page, len(e.names))
		for {
			if err := e.try.Check(); err != nil {
				yield(engine.Cell{}, err)
				return
			}
			cell, ok, err := e.next(ctx, pages, from)
			if err != nil {
				yield(engine.Cell{}, err)
				return
			}
			if !ok || !yield(cell, nil) {
				return
			}
			from = cell.Entry + "\x00"
		}
	}
}

// next returns the first entry whose key is not less than from.
func (e *entries) next(ctx context.Context, pages []page, from string) (engine.Cell, bool, error) {
	first, ok, err := e.recorded(ctx, pages, from)
	if err != nil {
		return first, false, err
	}
	for key, value := range e.overlay().Puts(from) {
		if !ok || key < first.Entry {
			first, ok = engine.Cell{Key: engine.Key{Entry: key}, Value: value}, true
		}
		break
	}
	return first, ok, nil
}

// recorded returns the first recorded entry whose key is not less than from and that no pending
// change hides. If it has skipped a page of hidden entries, it marks the range as empty for the
// next iteration.
func (e *entries) recorded(ctx context.Context, pages []page, from string) (first engine.Cell, ok bool, err error) {
	o := e.overlay()
	begin, more := o.Below(from)
	if !more {
		return first, false, nil
	}
	e.passed = 0
	for n, name := range e.names {
		cell, found, err := pages[n].next(ctx, e, name, begin)
		if err != nil {
			return first, false, err
		}
		if found && (!ok || cell.Entry < first.Entry) {
			first, ok = cell, true
		}
	}
	if e.passed >= pageSize {
		end := overlay.End
		if ok {
			end = first.Entry
		}
		o.Void(begin, end)
	}
	return first, ok, nil
}

// page holds some of the recorded entries under one name.
type page struct {
	cells   []engine.Cell
	last    bool // whether these are the last entries
	read    bool
	version uint32
}

// next returns the first recorded entry whose key is not less than from and that no pending
// change hides.
func (p *page) next(ctx context.Context, e *entries, name, from string) (engine.Cell, bool, error) {
	if p.version != e.inst.version {
		*p = page{version: e.inst.version} // state was recorded or discarded since
	}
	o, more := e.overlay(), true
	for more {
		for len(p.cells) > 0 && p.cells[0].Entry < from {
			p.cells = p.cells[1:]
		}
		switch {
		case len(p.cells) == 0 && p.read && p.last:
			return engine.Cell{}, false, nil
		case len(p.cells) == 0:
			size := firstPageSize
			if p.read {
				size = pageSize
			}
			cells, err := e.try.Scan(ctx, name, from, size)
			if err != nil {
				return engine.Cell{}, false, err
			}
			p.cells, p.read, p.last = cells, true, len(cells) < size
			continue
		}
		if _, _, hides := o.Get(p.cells[0].Entry); !hides {
			return p.cells[0], true, nil
		}
		e.passed++
		from, more = o.Below(p.cells[0].Entry + "\x00")
	}
	return engine.Cell{}, false, nil
}
