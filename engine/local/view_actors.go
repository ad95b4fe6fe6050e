package local

import (
	"context"
	"errors"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/keys"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// Types implements engine.Operator.
func (o operator) Types(context.Context) (types []string, err error) {
	if err := o.e.enterRead(); err != nil {
		return nil, err
	}
	defer o.e.reads.Done()
	set := o.e.typesInMemory()
	if err := o.e.st.types(set); err != nil {
		return nil, err
	}
	for _, cell := range []string{mapQueued, mapDelayed, mapReminders} {
		stored, err := o.e.partsBooked(cell, "", "", math.MaxInt)
		if err != nil {
			return nil, err
		}
		for _, t := range stored {
			set[t] = true
		}
	}
	delete(set, ledger.Type)
	for t := range set {
		types = append(types, t)
	}
	slices.Sort(types)
	return types, nil
}

func (e *Engine) typesInMemory() map[string]bool {
	set := map[string]bool{}
	e.walking.Lock()
	defer e.walking.Unlock()
	e.mu.Lock()
	defer e.mu.Unlock()
	for t := range e.mu.f.placement.hosts {
		set[t] = true
	}
	var last *string
	for a := range e.mu.f.actors.All {
		if a.typ != last && a.known() {
			set[*a.typ], last = true, a.typ
		}
		e.rest()
	}
	for a := range e.mu.f.reminders.of {
		set[a.Type] = true
		e.rest()
	}
	for a := range e.mu.f.beside {
		set[a.Type] = true
		e.rest()
	}
	return set
}

// types adds the types that the store knows.
func (s *store) types(set map[string]bool) (err error) {
	it, err := s.db.NewIter(&pebble.IterOptions{LowerBound: []byte{keys.State}, UpperBound: []byte{keys.State + 1}})
	if err != nil {
		return readFailed(err)
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	for ok := it.First(); ok; {
		t, _, whole := keys.CutPart(it.Key()[1:])
		if !whole {
			return readFailed(record.ErrBad)
		}
		set[t] = true
		ok = it.SeekGE(keys.After(keys.AppendPart([]byte{keys.State}, t)))
	}
	return readFailed(it.Error())
}

// Actors implements engine.Operator.
func (o operator) Actors(ctx context.Context, typ, from string, limit int) (_ []engine.Actor, err error) {
	if limit <= 0 {
		return nil, nil
	}
	if err := o.e.enterRead(); err != nil {
		return nil, err
	}
	defer o.e.reads.Done()
	var list []engine.Actor
	for {
		ids, err := o.e.actorsFrom(typ, from, limit)
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			if err := ctx.Err(); err != nil {
				return nil, err
			}
			a := engine.Actor{Type: typ, ID: id}
			exists, err := o.e.exists(a)
			if err != nil {
				return nil, err
			}
			if exists {
				if list = append(list, a); len(list) == limit {
					return list, nil
				}
			}
		}
		if len(ids) < limit {
			return list, nil
		}
		from = ids[len(ids)-1] + "\x00"
	}
}

// actorsFrom lists the first ids of actors of a type that may have state or requests.
func (e *Engine) actorsFrom(typ, from string, limit int) ([]string, error) {
	ids := e.actorsInMemory(typ, from, limit)
	more, err := e.st.actors(typ, from, limit)
	if err != nil {
		return nil, err
	}
	queued, err := e.partsBooked(mapQueued, partsKey(typ), from, limit)
	return least(slices.Concat(ids, more, queued), limit), err
}

// least gives the first so many ids, each once.
func least(ids []string, limit int) []string {
	slices.Sort(ids)
	ids = slices.Compact(ids)
	return ids[:min(len(ids), limit)]
}

// actorsInMemory is actorsFrom for actors that may not be in the store.
func (e *Engine) actorsInMemory(typ, from string, limit int) (ids []string) {
	e.walking.Lock()
	defer e.walking.Unlock()
	e.mu.Lock()
	defer e.mu.Unlock()
	end := "" // if set, so many are before it
	for a := range e.mu.f.actors.All {
		if *a.typ == typ && a.id >= from && (end == "" || a.id < end) && a.known() {
			ids = append(ids, a.id)
		}
		if len(ids)/2 >= limit {
			e.mu.Unlock()
			if ids = least(ids, limit); len(ids) == limit {
				end = ids[limit-1]
			}
			e.mu.Lock()
		}
		e.rest()
	}
	return ids
}

// actors lists the ids of actors of a type that the store knows.
func (s *store) actors(typ, from string, limit int) (ids []string, err error) {
	prefix := keys.AppendPart([]byte{keys.State}, typ)
	it, err := s.db.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: keys.After(prefix)})
	if err != nil {
		return nil, readFailed(err)
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	for ok := it.SeekGE(keys.AppendPart(slices.Clip(prefix), from)); ok && len(ids) < limit; {
		id, _, whole := keys.CutPart(it.Key()[len(prefix):])
		if !whole {
			return nil, readFailed(record.ErrBad)
		}
		ids = append(ids, id)
		ok = it.SeekGE(keys.After(keys.AppendPart(slices.Clip(prefix), id)))
	}
	return ids, readFailed(it.Error())
}

// exists reports whether an actor has requests or state.
func (e *Engine) exists(id engine.Actor) (bool, error) {
	if e.busy(id) {
		return true, nil
	}
	cells, err := e.read(id, engine.Key{}, "", 1)
	if err != nil || len(cells) > 0 {
		return len(cells) > 0, err
	}
	if maps, err := e.maps(id, 1); err != nil || len(maps) > 0 {
		return len(maps) > 0, err
	}
	queued, err := e.scanBooked(mapQueued, actorPrefix(id), "", 1)
	return len(queued) > 0, err
}

// busy reports whether an actor has requests.
func (e *Engine) busy(id engine.Actor) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	a := e.mu.f.actors.Get(id)
	return a != nil && a.line.Len() > 0
}
