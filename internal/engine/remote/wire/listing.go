package wire

import "github.com/pawl-go/pawl/internal/contract/engine"

// Listing is the first message of a session to another server than its last one.
type Listing struct {
	Actors []engine.ListedActor
	More   bool // another part follows; only the last has the fields below

	Waits    []engine.ListedWait
	Suspects []Suspect
	Permits  []HeldPermit
	// Again holds the numbers of the frames that follow, which an earlier server may have
	// taken. The frames after those are counted on from Last.
	Again []uint64
	Last  uint64
}

// HeldPermit is a permit that an earlier server has granted, with its number.
type HeldPermit struct {
	N      uint64
	Permit engine.Permit
}

// Suspect is an actor whose OpRecalled is among the frames that are sent again. The outcomes
// that were posted upon others before it must not count.
type Suspect struct {
	Actor   engine.Actor `cbor:"1,keyasint"`
	Refused bool         `cbor:"2,keyasint,omitempty"` // an outcome was refused; else the state was changed
}

// A listing names every live actor, and all callers wait while it is read.
func (m *Listing) fields(c *coder) {
	repeated(c, 1, &m.Actors, func(c *coder, m *engine.ListedActor) {
		nested(c, 1, &m.Actor, actor)
		number(c, 2, &m.Token)
		c.flag(3, &m.Paused)
		rareList(c, 4, &m.Requests)
	})
	c.flag(2, &m.More)
	rareList(c, 3, &m.Waits)
	rareList(c, 4, &m.Suspects)
	rareList(c, 5, &m.Again)
	number(c, 6, &m.Last)
	rareList(c, 7, &m.Permits)
}
