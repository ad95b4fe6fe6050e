package engine

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
	"sync/atomic"
)

// Series draws the ids of one session. It is identified by 64 random bits, so that two
// series draw different ids, even in copies of a data directory or in unrelated ones:
// of 1,000 series that begin together, two are equal in one of 4e13 cases; of ten
// million, in one of 370,000. All methods are safe for concurrent use.
type Series struct {
	first ID // the id before the first
	n     atomic.Uint64
}

// NewSeries returns a new series. Random is [Options.Random].
func NewSeries(random func() uint64) *Series { return &Series{first: drawnID(random(), 0)} }

// Next draws an id.
func (s *Series) Next() ID { return ID{Hi: s.first.Hi, Lo: s.first.Lo + s.n.Add(1)<<seriesBits} }

// drawnID returns the id with number n of a series.
func drawnID(series, n uint64) ID {
	return ID{Hi: drawn | series>>seriesBits, Lo: n<<seriesBits | series&(1<<seriesBits-1)}
}

// Random returns 64 random bits of the operating system. A generator in the process
// would be copied with a virtual machine, and repeat its numbers.
func Random() uint64 {
	var b [8]byte
	_, _ = rand.Read(b[:]) // never fails
	return binary.BigEndian.Uint64(b[:])
}

// Origin identifies the data of one application. It is drawn when the data are created,
// and is the same in every copy of them. Ids that another application could derive from
// the same parts, for example from an idempotency key, are derived with it: so a key
// matches its first request in a copy, and does not match that of another application.
// Data created by an earlier version have the origin 0.
type Origin uint64

// Derive is [Derive], for this origin.
func (o Origin) Derive(purpose string, parts ...string) ID {
	var room [192]byte
	b := appendPart(room[:0], purpose)
	for _, p := range parts {
		b = appendPart(b, p)
	}
	if o != 0 {
		var origin [8]byte
		b = appendPart(b, binary.BigEndian.AppendUint64(origin[:0], uint64(o)))
	}
	return hashOf(b)
}

// keyBits are the bits of ID.Lo that depend on an idempotency key alone. They let an operator
// find an invocation by its key, also after a tail call has taken it to another actor.
const keyBits = 1<<48 - 1

// KeyID returns the id of the request to an actor with an idempotency key. The same key gives
// different ids for different actors, so only the log of that actor has to know it.
func (o Origin) KeyID(a Actor, key string) ID {
	id := o.Derive("key", a.Type, a.ID, key)
	id.Lo = id.Lo&^keyBits | o.Derive("key", key).Lo&keyBits
	return id
}

// HasKey reports whether id is the [Origin.KeyID] of the key for some actor. It errs for one in
// 2^48 other derived ids.
func (o Origin) HasKey(id ID, key string) bool {
	return id.Derived() && id.Lo&keyBits == o.Derive("key", key).Lo&keyBits
}

// ErrOtherData is matched when a worker refuses an engine, since its origin is not the one that the worker has known.
var ErrOtherData = errors.New("the engine has different data than this process worked with before")
