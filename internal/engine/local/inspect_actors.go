package local

import (
	"context"
	"math"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/sys/ordered"
)

// Types implements engine.Operator.
func (o operator) Types(context.Context) (types []string, err error) {
	if err := o.e.enterRead(); err != nil {
		return nil, err
	}
	defer o.e.reads.Done()
	set := o.e.typesInMemory()
	if err := o.e.st.Types(set); err != nil {
		return nil, err
	}
	stored, err := o.e.ledger.BacklogTypes()
	if err != nil {
		return nil, err
	}
	for _, t := range stored {
		set[t] = true
	}
	delete(set, ledger.Actor.Type)
	delete(set, audit.Type)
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
	defer e.mu.endRead()
	for t := range e.mu.flow.Placement.Hosts {
		set[t] = true
	}
	var last *string
	for a := range e.mu.flow.Actors.All {
		if a.Type != last && a.Known() {
			set[*a.Type], last = true, a.Type
		}
		e.shareMutex()
	}
	for a := range e.mu.flow.Reminders.ByActor {
		set[a.Type] = true
		e.shareMutex()
	}
	for a := range e.mu.flow.Beside {
		set[a.Type] = true
		e.shareMutex()
	}
	return set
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
				list = append(list, a)
				if len(list) == limit {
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
	more, err := e.st.Actors(typ, from, limit)
	if err != nil {
		return nil, err
	}
	queued, err := e.ledger.QueuedActors(typ, from, limit)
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
	defer e.mu.endRead()
	end := "" // if set, so many are before it
	for a := range e.mu.flow.Actors.All {
		if *a.Type == typ && a.ID >= from && (end == "" || a.ID < end) && a.Known() {
			ids = append(ids, a.ID)
		}
		if len(ids)/2 >= limit {
			e.mu.without(func() {
				ids = least(ids, limit)
				if len(ids) == limit {
					end = ids[limit-1]
				}
			})
		}
		e.shareMutex()
	}
	return ids
}

// exists reports whether an actor has requests or state.
func (e *Engine) exists(id engine.Actor) (bool, error) {
	if e.busy(id) {
		return true, nil
	}
	fields, err := e.read(id, engine.Key{}, "", 1)
	if err != nil || len(fields) > 0 {
		return len(fields) > 0, err
	}
	if maps, err := e.maps(id, 1); err != nil || len(maps) > 0 {
		return len(maps) > 0, err
	}
	queued, err := e.ledger.Queued(ledger.QueuedFor(id, 0), 1)
	return len(queued) > 0, err
}

// busy reports whether an actor has requests.
func (e *Engine) busy(id engine.Actor) bool {
	e.mu.Lock()
	defer e.mu.endRead()
	a := e.mu.flow.Actors.Get(id)
	return a != nil && a.Line.Len() > 0
}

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
		found = append(found, name)
		if len(found) == limit {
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
	if names, err = e.st.MapNames(names, a); err != nil {
		return nil, err
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// changedMaps takes the maps in the changes of an actor, of which only the names may be
// read. It keeps the store open, until reads.Done.
func (e *Engine) changedMaps(a engine.Actor) (layers []ordered.Map[*overlay.Map], err error) {
	e.mu.Lock()
	defer e.mu.endRead()
	x := e.settled(a)
	if err := e.reading(); err != nil {
		return nil, err
	}
	if x != nil {
		for c := x.Changes; c != nil; c = c.Under {
			layers = append(layers, c.Maps.Snapshot())
		}
	}
	return layers, nil
}

// indexedFields returns the first durable field of each index, for some actors of a type.
func (e *Engine) indexedFields(typ string, ids [][]byte) ([][]report.Indexed, error) {
	var indexes []*flow.Index
	e.mu.read(func() { indexes = slices.Clone(e.mu.flow.Indexes.ByType[typ]) })
	slices.SortStableFunc(indexes, func(a, b *flow.Index) int { return strings.Compare(a.Name, b.Name) })
	indexes = slices.CompactFunc(indexes, func(a, b *flow.Index) bool { return a.Name == b.Name })
	all := make([][]report.Indexed, len(ids))
	for i, id := range ids {
		for _, x := range indexes {
			field := report.Indexed{Key: x.Name}
			for _, name := range x.Fields { // the present name, and then former ones
				value, found, err := e.lookup(engine.Actor{Type: typ, ID: string(id)}, engine.Key{Field: name})
				if err != nil {
					return nil, err
				}
				field.Value, field.ValueLarge = report.Short(value)
				if found {
					break
				}
			}
			all[i] = append(all[i], field)
		}
	}
	return all, nil
}

// These methods implement views.Data.

func (s source) Fields(a engine.Actor) ([]engine.Field, error) { return s.e.load(a) }
func (s source) MapNames(a engine.Actor) ([]string, error)     { return s.e.mapNames(a) }

func (s source) ActorsFrom(typ, from string, limit int) ([]string, error) {
	return s.e.actorsFrom(typ, from, limit)
}

func (s source) Entries(a engine.Actor, name, from string, limit int) ([]engine.Field, error) {
	return s.e.scan(a, name, from, limit)
}

func (s source) EachStored(ctx context.Context, visit func(row []byte) error) error {
	return forEach(s.e.ledger.Rows(ctx), visit)
}

func (s source) EachInMemory(visit func(*engine.Request, []*engine.Request)) {
	s.e.mu.Lock()
	defer s.e.mu.endRead()
	for p := range s.e.requests {
		r, undos := p.Request, p.Undos()
		s.e.mu.without(func() { visit(r, undos) })
	}
}

func (s source) EachReminder(typ string, visit func(*engine.Reminder)) error {
	for it, err := range s.e.storedReminders(engine.Actor{Type: typ}) {
		if err != nil {
			return err
		}
		visit(&it.Reminder.Reminder)
	}
	s.e.mu.Lock()
	defer s.e.mu.endRead()
	for a, byName := range s.e.mu.flow.Reminders.ByActor {
		s.e.shareMutex()
		if a.Type != typ {
			continue
		}
		for _, r := range byName {
			now := r.Reminder
			s.e.mu.without(func() { visit(&now) })
		}
	}
	return nil
}
