package local

import (
	"maps"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/packs"
)

// The store knows the owners of each chunk as of the last checkpoint. All data of the engine follow from the store and the later records,
// so any further owner has its reference from one of those records. The sweep therefore spares the chunks that such a record mentions,
// and those that a reader or a writer is using. The model in internal/spec/chunks has the rules.

// chunkUses has the chunks that are in use, and the packs that may have unused space. The engine's mutex guards it.
type chunkUses struct {
	uses map[large.ID]*chunkUse
	worn map[packs.Pack]bool

	// Taken and saved are the markers of the last checkpoint that has begun, and of the last that is complete.
	taken, saved engine.Position
	mentioned    []large.ID // by the records behind taken
}

type chunkUse struct {
	pins     int
	last     time.Time       // at which a pin has ended
	recorded engine.Position // the last record that has mentioned or written the chunk
	listed   engine.Position // the record at which the chunk was last added to chunkUses.mentioned

	exists   atomic.Bool   // is true once the ledger is known to have the chunk
	changing chan struct{} // has one slot: see changeChunk
}

// useOf returns the entry for a chunk. mu is held.
func (e *Engine) useOf(id large.ID) *chunkUse {
	x := &e.mu.chunks
	if x.uses[id] == nil {
		if x.uses == nil {
			x.uses = map[large.ID]*chunkUse{}
		}
		x.uses[id] = &chunkUse{changing: make(chan struct{}, 1)}
		signal(e.chunksChanged)
	}
	return x.uses[id]
}

// pin keeps the sweep from some chunks, until unpin and for large.Lease afterwards.
func (e *Engine) pin(ids ...large.ID) (uses []*chunkUse, _ error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.usable(); err != nil {
		return nil, err
	}
	for _, id := range ids {
		use := e.useOf(id)
		use.pins++
		uses = append(uses, use)
	}
	return uses, nil
}

func (e *Engine) unpin(uses []*chunkUse) {
	if uses == nil {
		return
	}
	now := time.Now()
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, use := range uses {
		use.pins, use.last = use.pins-1, now
	}
}

// noteMentions notes the references in the parts of a record. mu is held, or the engine is being opened.
func (e *Engine) noteMentions(at engine.Position, parts ...[]byte) {
	x := &e.mu.chunks
	for _, part := range parts {
		for _, id := range large.ChunksIn(part) {
			use := e.useOf(id)
			if use.recorded = at; use.listed <= x.taken {
				use.listed, x.mentioned = at, append(x.mentioned, id)
			}
		}
	}
	if e.saver.bytes == 0 && e.st.HasChunks() { // the record may end an owner
		signal(e.chunksChanged)
	}
}

// forgetIdle removes the uses that are over. A sweep that has read the store before a checkpoint still needs the mentions that this
// checkpoint has saved, so while the engine sweeps, only the beginning of a sweep calls it.
func (x *chunkUses) forgetIdle() {
	now := time.Now()
	maps.DeleteFunc(x.uses, func(_ large.ID, use *chunkUse) bool {
		return use.pins == 0 && use.recorded <= x.saved && now.Sub(use.last) >= large.Lease
	})
}

// noteWorn notes that the entry of a chunk, which may be nil, is replaced.
func (x *chunkUses) noteWorn(old []byte) {
	if place, isPacked := packs.PlaceIn(old); isPacked {
		x.review(place.Pack)
	}
}

// review asks the next sweep to look at a pack.
func (x *chunkUses) review(p packs.Pack) {
	if x.worn == nil {
		x.worn = map[packs.Pack]bool{}
	}
	x.worn[p] = true
}

// chunksOf returns the chunks of the references among the values of some effects and an outcome, which may be nil.
func chunksOf(ef *engine.Effects, o *engine.Outcome) (ids []large.ID) {
	add := func(value []byte) {
		if r, is := large.Parse(value); is {
			ids = append(ids, r.Chunks...)
		}
	}
	addRequest := func(r *engine.Request) {
		if r == nil {
			return
		}
		if add(r.Payload); r.Delegation != nil && r.Delegation.Undo != nil {
			add(r.Delegation.Undo.Payload)
		}
	}
	for i := range ef.Writes {
		add(ef.Writes[i].Value)
	}
	for i := range ef.Reminders {
		add(ef.Reminders[i].Payload)
	}
	for _, r := range ef.Requests {
		addRequest(r)
	}
	for i := range ef.Offers {
		if add(ef.Offers[i].Value); ef.Offers[i].NextRun != nil {
			add(ef.Offers[i].NextRun.Input)
		}
	}
	if g := ef.Progress; g != nil {
		addRequest(g.Undo)
		for i := range g.Results {
			add(g.Results[i].Outcome.Value)
		}
		for i := range g.Adoptions {
			addRequest(g.Adoptions[i].Undo)
		}
	}
	if o != nil {
		add(o.Value)
		addRequest(o.Tail)
	}
	return ids
}

// pinChunksOf pins the chunks to which a record is about to refer, and returns an error if one is gone. The caller calls unpin.
func (e *Engine) pinChunksOf(ef *engine.Effects, o *engine.Outcome) ([]*chunkUse, error) {
	ids := chunksOf(ef, o)
	if ids == nil {
		return nil, nil
	}
	return e.pinExisting(ids)
}
