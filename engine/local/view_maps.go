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
	"github.com/pawl-go/pawl/internal/ordered"
	"github.com/pawl-go/pawl/internal/overlay"
)

// Maps implements engine.Operator.
func (o operator) Maps(_ context.Context, a engine.Actor) ([]string, error) {
	return o.e.maps(a, math.MaxInt)
}

// maps lists up to limit maps of an actor that have entries.
func (e *Engine) maps(a engine.Actor, limit int) (found []string, err error) {
	names, err := e.mapNames(a)
	for _, name := range names {
		entries, err := e.scan(a, name, "", 1)
		if err != nil {
			return nil, err
		}
		if len(entries) == 0 {
			continue
		}
		if found = append(found, name); len(found) == limit {
			break
		}
	}
	return found, err
}

// mapNames lists the maps of which the changes of an actor or the store say something. The
// changes come first: a map that a checkpoint writes meanwhile is found in the store then.
func (e *Engine) mapNames(a engine.Actor) (names []string, err error) {
	layers, err := e.changedMaps(a)
	if err != nil {
		return nil, err
	}
	defer e.reads.Done()
	for i := range layers {
		for name := range layers[i].From("") {
			names = append(names, name)
		}
	}
	if names, err = e.st.mapNames(names, a); err != nil {
		return nil, err
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// changedMaps takes the maps in the changes of an actor, of which only the names may be
// read. It keeps the store open, until reads.Done.
func (e *Engine) changedMaps(a engine.Actor) (layers []ordered.Map[*overlay.Map], err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.reading(); err != nil {
		return nil, err
	}
	if x := e.settled(a); x != nil {
		for c := x.changes; c != nil; c = c.under {
			layers = append(layers, c.maps.Snapshot())
		}
	}
	return layers, nil
}

// mapNames appends the names of an actor's maps that the store knows.
func (s *store) mapNames(names []string, a engine.Actor) (_ []string, err error) {
	actor := keys.Actor(a)
	all := append(slices.Clip(actor), keys.Map)
	it, err := s.db.NewIter(&pebble.IterOptions{LowerBound: all, UpperBound: keys.After(all)})
	if err != nil {
		return nil, readFailed(err)
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	for ok := it.First(); ok; {
		k, whole := keys.CutCell(it.Key()[len(actor):])
		if !whole {
			return nil, readFailed(record.ErrBad)
		}
		names = append(names, k.Cell)
		k.Entry = ""
		ok = it.SeekGE(keys.After(keys.AppendPrefix(slices.Clip(actor), &k)))
	}
	return names, readFailed(it.Error())
}
