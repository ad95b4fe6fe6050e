package dispatch

import "github.com/pawl-go/pawl/internal/contract/engine"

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

// sizeClass is a size in one byte, since there may be a million actors. It doubles with every fourth class.
type sizeClass uint8

func (s sizeClass) bytes() int64 { return int64(idleOverhead*(4+int(s%4))/4) << (s / 4) }

// noteState notes the size of the fields that an instance has loaded, or of its writes. The largest counts, since writes mostly replace
// older values. Worker.mu is held.
func (a *actor) noteState(bytes int) {
	for !a.isIdle() && (a.size+1).bytes() <= idleOverhead+stateWeight*int64(bytes) {
		a.size++
	}
}

// noteStateOf is noteState without Worker.mu, which a small state does not need.
func (c *Worker) noteStateOf(a *actor, bytes int) {
	if stateWeight*bytes >= idleOverhead/4 {
		c.mu.Lock()
		defer c.mu.Unlock()
		a.noteState(bytes)
	}
}

func bytesOfFields(fields []engine.Field) (bytes int) {
	for i := range fields {
		bytes += len(fields[i].Value)
	}
	return bytes
}

func bytesOfWrites(writes []engine.Write) (bytes int) {
	for i := range writes {
		bytes += len(writes[i].Value)
	}
	return bytes
}

// countIdle adds an actor to the idle ones (by = 1), or takes it away (by = -1). Worker.mu is held, as for typeToShrink.
func (k *hosted) countIdle(a *actor, by int) {
	bytes := int64(by) * a.size.bytes()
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
