package instance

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
	inst    *Instance
	attempt *dispatch.Attempt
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
		value, ok, err := e.attempt.Lookup(ctx, engine.Key{Field: name, Entry: key, InMap: true})
		if ok || err != nil {
			return value, ok, err
		}
	}
	return nil, false, nil
}

// all iterates over the entries, sorted by key, and begins with the first key that is not less
// than from.
func (e *entries) all(ctx context.Context, from string) iter.Seq2[engine.Field, error] {
	return func(yield func(engine.Field, error) bool) {
		for field, err := range e.keys(ctx, from) {
			if err == nil {
				field.Value, err = e.attempt.Fetch(field.Value)
			}
			if !yield(field, err) || err != nil {
				return
			}
		}
	}
}

// keys is all, but does not read large values.
func (e *entries) keys(ctx context.Context, from string) iter.Seq2[engine.Field, error] {
	return func(yield func(engine.Field, error) bool) {
		pages := make([]page, len(e.names))
		for {
			if err := e.attempt.Check(); err != nil {
				yield(engine.Field{}, err)
				return
			}
			field, ok, err := e.next(ctx, pages, from)
			if err != nil {
				yield(engine.Field{}, err)
				return
			}
			if !ok || !yield(field, nil) {
				return
			}
			from = field.Entry + "\x00"
		}
	}
}

// next returns the first entry whose key is not less than from.
func (e *entries) next(ctx context.Context, pages []page, from string) (engine.Field, bool, error) {
	first, ok, err := e.recorded(ctx, pages, from)
	if err != nil {
		return first, false, err
	}
	for key, value := range e.overlay().Puts(from) {
		if !ok || key < first.Entry {
			first, ok = engine.Field{Key: engine.Key{Entry: key}, Value: value}, true
		}
		break
	}
	return first, ok, nil
}

// recorded returns the first recorded entry whose key is not less than from and that no pending
// change hides. If it has skipped a page of hidden entries, it marks the range as empty for the
// next iteration.
func (e *entries) recorded(ctx context.Context, pages []page, from string) (first engine.Field, ok bool, err error) {
	o := e.overlay()
	begin, more := o.Below(from)
	if !more {
		return first, false, nil
	}
	e.passed = 0
	for n, name := range e.names {
		field, found, err := pages[n].next(ctx, e, name, begin)
		if err != nil {
			return first, false, err
		}
		if found && (!ok || field.Entry < first.Entry) {
			first, ok = field, true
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
	fields  []engine.Field
	last    bool // whether these are the last entries
	read    bool
	version uint32
}

// next returns the first recorded entry whose key is not less than from and that no pending
// change hides.
func (p *page) next(ctx context.Context, e *entries, name, from string) (engine.Field, bool, error) {
	if p.version != e.inst.version {
		*p = page{version: e.inst.version} // state was recorded or discarded since
	}
	o, more := e.overlay(), true
	for more {
		for len(p.fields) > 0 && p.fields[0].Entry < from {
			p.fields = p.fields[1:]
		}
		switch {
		case len(p.fields) == 0 && p.read && p.last:
			return engine.Field{}, false, nil
		case len(p.fields) == 0:
			size := firstPageSize
			if p.read {
				size = pageSize
			}
			fields, err := e.attempt.ScanLazily(ctx, name, from, size)
			if err != nil {
				return engine.Field{}, false, err
			}
			p.fields, p.read, p.last = fields, true, len(fields) < size
			continue
		}
		if _, _, hides := o.Get(p.fields[0].Entry); !hides {
			return p.fields[0], true, nil
		}
		e.passed++
		from, more = o.Below(p.fields[0].Entry + "\x00")
	}
	return engine.Field{}, false, nil
}
