package export

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/packs"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
)

// A copy has each chunk of a large value as a record with its frame, wherever the engine keeps that frame. The oldest come first, so
// two copies share all records but those at the ends.

func (x *exporter) noteMentions(record []byte) {
	for _, id := range large.ChunksIn(record) {
		x.mentioned[id] = true
	}
}

// chunks copies the chunks of the checkpoint that have not changed since, and then the newer chunks. It leaves out those to which
// the copy does not refer, since they may be erased.
func (x *exporter) chunks(m *Moment) {
	rest := &exporter{w: x.w, give: func(record []byte) error { x.noteMentions(record); return nil }}
	rest.flow(m.f)
	isNeeded := func(key engine.Key) (bool, error) {
		id, err := ledger.ChunkIn(key.Entry)
		if x.mentioned[id] || err != nil {
			return true, err
		}
		return store.HasOwner(m.snap, id)
	}
	for e, err := range store.Chunks(m.snap) {
		if x.fail(err); x.err != nil {
			return
		}
		if key := e.InLedger(); !m.hasChanged(key) {
			x.chunk(key, e.Value, e.Damage, isNeeded)
		}
	}
	if a := m.f.Actors.Get(ledger.Actor); a != nil && a.Changes != nil {
		for _, w := range a.Changes.Writes() {
			if w.Op == engine.Put && ledger.IsOfChunks(w.Field) {
				x.chunk(w.Key, w.Value, nil, isNeeded)
			}
		}
	}
}

// chunk copies an entry of either map. A chunk in a pack has an entry in both, and that of the pack's list counts.
func (x *exporter) chunk(key engine.Key, entry []byte, damage *storefs.Damage, isNeeded func(engine.Key) (bool, error)) {
	place, isPacked := packs.PlaceIn(entry)
	if x.err != nil || isPacked && key.Field == ledger.ChunksMap {
		return
	}
	if needed, err := isNeeded(key); !needed || err != nil {
		x.fail(err)
		return
	}
	id, err := ledger.ChunkIn(key.Entry)
	if isPacked {
		entry, err = x.packs.Read(place)
		damage = storefs.DamageIn(err)
	}
	if damage != nil {
		x.noteLoss(engine.Key{Field: ledger.ChunksMap, Entry: string(id[:]), InMap: true}, damage)
		return
	}
	var changes ledger.Changes
	changes.SetChunk(id, nil, entry)
	x.fail(err)
	x.w.Booked(&changes.BookedOp)
	x.next()
}
