package dispatch

import (
	"math"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The idle actors of a worker share a part of the budget of memory (decision 243). When they outgrow it, the type whose idle actors
// take the most loses its oldest.

const (
	// idleOverhead is the size of an idle actor without state, with its entry in an engine of the same process.
	idleOverhead = 1 << 10
	// stateWeight multiplies the size of durable fields, which an instance has both encoded and decoded.
	stateWeight = 2
)

// idleRoom is the memory of the idle actors. Worker.mu guards it.
type idleRoom struct {
	size, used int64
	isClearing bool // the sweeper frees an eighth of the room, or each further actor would wake it, and cost a message
}

func (r *idleRoom) isFull() bool { return r.used > r.size }

func (r *idleRoom) isOverrun() bool { return r.used > r.size+r.size/8 }

// noteState notes the size of the fields that an instance has loaded, or of its writes. The largest counts, since writes mostly replace
// older values. The actor is not idle.
func (a *actor) noteState(bytes int) {
	if size := uint32(min(bytes, math.MaxInt32)); size > a.stateBytes.Load() {
		a.stateBytes.Store(size)
	}
}

func (a *actor) noteLoaded(fields []engine.Field) {
	bytes := 0
	for i := range fields {
		bytes += len(fields[i].Value)
	}
	a.noteState(bytes)
}

func (a *actor) noteWritten(writes []engine.Write) {
	bytes := 0
	for i := range writes {
		bytes += len(writes[i].Value)
	}
	a.noteState(bytes)
}

// countIdle adds an actor to the idle ones (by = 1), or takes it away (by = -1). Worker.mu is held, as for typeToShrink.
func (k *hosted) countIdle(a *actor, by int) {
	if by > 0 { // a late write must not change the size with which the actor leaves
		a.idleKiB = uint16(min((idleOverhead+stateWeight*int64(a.stateBytes.Load())+512)>>10, math.MaxUint16))
	}
	bytes := int64(by) * int64(a.idleKiB) << 10
	k.idle, k.idleBytes, k.idleRoom.used = k.idle+by, k.idleBytes+bytes, k.idleRoom.used+bytes
}

// typeToShrink returns the type that has to give up idle actors for lack of memory, or nil.
func (c *Worker) typeToShrink() (largest *hosted) {
	r := &c.mu.idleRoom
	if r.isClearing = r.isFull() || r.isClearing && r.used > r.cleared(); !r.isClearing {
		return nil
	}
	for _, k := range c.types {
		if largest == nil || k.idleBytes > largest.idleBytes {
			largest = k
		}
	}
	return largest
}

// cleared is the use at which the clearing ends.
func (r *idleRoom) cleared() int64 { return r.size - r.size/8 }
