package wire

import (
	"encoding/binary"
	"fmt"
)

// Limits of an identity.
const (
	MaxIdentity = 2048 // bytes, also of a reception
	MaxLanes    = 64   // of one side
)

// LinkID identifies a link; the dialling node chooses it at random. Zero means no link.
type LinkID [16]byte

// Identity identifies a node, and the stream that is being dialled. D sends it, and
// X sends it in its answer.
type Identity struct {
	Node        string
	Incarnation uint64
	Addr        string // address at which the node can be dialled; empty: it cannot
	Observer    bool   // the node is no member
	Target      string // the node that D dials; empty: any
	Link        LinkID
	Stream      uint16 // 0: the control stream; k: lane k-1
	Lanes       uint16 // on which the sender sends
	LastLink    LinkID // the last link with this peer that was up
	Received    uint64 // messages taken from LastLink; for a lane, from it in Link
	Dial        uint64 // number of this dial of the node or lane, from 1
}

// AppendIdentity appends an identity.
func AppendIdentity(dst []byte, id Identity) []byte {
	dst = appendName(dst, id.Node)
	dst = binary.LittleEndian.AppendUint64(dst, id.Incarnation)
	dst = appendName(dst, id.Addr)
	var flags byte
	if id.Observer {
		flags = 1
	}
	dst = appendName(append(dst, flags), id.Target)
	dst = append(dst, id.Link[:]...)
	dst = binary.LittleEndian.AppendUint16(dst, id.Stream)
	dst = binary.LittleEndian.AppendUint16(dst, id.Lanes)
	dst = append(dst, id.LastLink[:]...)
	dst = binary.LittleEndian.AppendUint64(dst, id.Received)
	return binary.LittleEndian.AppendUint64(dst, id.Dial)
}

func (r *reader) identity() Identity {
	id := Identity{
		Node: string(r.name()), Incarnation: r.u64(), Addr: string(r.name()), Observer: r.u8()&1 != 0,
		Target: string(r.name()), Link: r.link(), Stream: r.u16(), Lanes: r.u16(), LastLink: r.link(), Received: r.u64(),
		Dial: r.u64(),
	}
	if id.Node == "" || id.Lanes == 0 || id.Lanes > MaxLanes {
		r.bad = true
	}
	return id
}

func (r *reader) link() (id LinkID) {
	copy(id[:], r.take(len(id)))
	return id
}

// ParseIdentity reads an identity. Further bytes are of a newer version, and ignored.
func ParseIdentity(b []byte) (Identity, error) {
	r := reader{b: b}
	id := r.identity()
	if r.bad {
		return Identity{}, ErrMalformed
	}
	return id, nil
}

// Verdict is X's decision on D's connection.
type Verdict uint8

// The verdicts.
const (
	Welcome      Verdict = 0
	Crossed      Verdict = 1 // X's own connection to D is kept
	Stale        Verdict = 2 // X knows a newer incarnation of D
	WrongNode    Verdict = 3 // X is not the node that D dials
	SameName     Verdict = 4 // D has X's name
	Leaving      Verdict = 5 // X accepts no more links
	NoSuchLink   Verdict = 6 // a lane of a link that X does not have
	Unauthorized Verdict = 7 // D's certificate is not for its name
	Excluded     Verdict = 8 // X does not accept D as a member
)

var verdicts = [...]string{
	"welcome", "the other node's own connection is kept", "it knows a newer incarnation of this node",
	"another node listens at this address", "it has this node's name", "it is leaving", "it does not know the link",
	"the certificate is not for the node's name", "it does not accept this node into the mesh",
}

func (v Verdict) String() string {
	if int(v) < len(verdicts) {
		return verdicts[v]
	}
	return fmt.Sprintf("refused (code %d of a newer version)", uint8(v))
}

// Reception is X's answer.
type Reception struct {
	Verdict  Verdict
	Known    uint64 // with Stale: the incarnation X knows
	Identity Identity
}

// AppendReception appends an answer.
func AppendReception(dst []byte, a Reception) []byte {
	dst = append(dst, byte(a.Verdict))
	dst = binary.LittleEndian.AppendUint64(dst, a.Known)
	return AppendIdentity(dst, a.Identity)
}

// ParseReception reads an answer.
func ParseReception(b []byte) (Reception, error) {
	r := reader{b: b}
	a := Reception{Verdict: Verdict(r.u8()), Known: r.u64(), Identity: r.identity()}
	if r.bad {
		return Reception{}, ErrMalformed
	}
	return a, nil
}
