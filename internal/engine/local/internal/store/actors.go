package store

import (
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Types adds the types that the store knows.
func (s *Store) Types(set map[string]bool) (err error) {
	it, err := s.DB.NewIter(&pebble.IterOptions{LowerBound: []byte{keys.State}, UpperBound: []byte{keys.State + 1}})
	if err != nil {
		return ReadFailed(err)
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	for ok := it.First(); ok; {
		t, _, whole := keys.CutPart(it.Key()[1:])
		if !whole {
			return ReadFailed(record.ErrBad)
		}
		set[t] = true
		ok = it.SeekGE(keys.After(keys.AppendPart([]byte{keys.State}, t)))
	}
	return ReadFailed(it.Error())
}

// Actors lists the ids of actors of a type that the store knows.
func (s *Store) Actors(typ, from string, limit int) (ids []string, err error) {
	prefix := keys.AppendPart([]byte{keys.State}, typ)
	it, err := s.DB.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: keys.After(prefix)})
	if err != nil {
		return nil, ReadFailed(err)
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	for ok := it.SeekGE(keys.AppendPart(slices.Clip(prefix), from)); ok && len(ids) < limit; {
		id, _, whole := keys.CutPart(it.Key()[len(prefix):])
		if !whole {
			return nil, ReadFailed(record.ErrBad)
		}
		ids = append(ids, id)
		ok = it.SeekGE(keys.After(keys.AppendPart(slices.Clip(prefix), id)))
	}
	return ids, ReadFailed(it.Error())
}

// MapNames appends the names of an actor's maps that the store knows.
func (s *Store) MapNames(names []string, a engine.Actor) (_ []string, err error) {
	actor := keys.Actor(a)
	all := append(slices.Clip(actor), keys.Map)
	it, err := s.DB.NewIter(&pebble.IterOptions{LowerBound: all, UpperBound: keys.After(all)})
	if err != nil {
		return nil, ReadFailed(err)
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	for ok := it.First(); ok; {
		k, whole := keys.CutField(it.Key()[len(actor):])
		if !whole {
			return nil, ReadFailed(record.ErrBad)
		}
		names = append(names, k.Field)
		k.Entry = ""
		ok = it.SeekGE(keys.After(keys.AppendPrefix(slices.Clip(actor), &k)))
	}
	return names, ReadFailed(it.Error())
}
