package relay

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"

	"github.com/pawl-go/pawl/internal/engine/bus"
)

// A packet is one message on the bus. It begins with its kind and the id of its stream, and ends with a MAC of all that is before:
//
//	open      kind, stream, the door's id, the dialer's node, the dialer's public key, MAC
//	segment   kind, stream, number, flags, offset, ack, data, MAC
//
// Packets of another kind are ignored, so a later release can add kinds.
const (
	kindOpen byte = iota + 1
	kindSegment
)

// The flags of a segment.
const (
	flagAgain byte = 1 << iota
	flagLast
	flagRefused // the dialer may not write the data
)

const (
	idBytes     = 12
	keyBytes    = 32
	macBytes    = 12 + 16 // a nonce and a tag
	openBytes   = 1 + 3*idBytes + keyBytes + macBytes
	headerBytes = 1 + idBytes + 8 + 1 + 8 + 8
	dataBytes   = bus.MessageBytes - headerBytes - macBytes
)

// id names a node, a door or a stream.
type id [idBytes]byte

// channel returns the address of a node on the bus.
func (i id) channel() string { return "pawl_relay_" + hex.EncodeToString(i[:]) }

// doorID returns the id of the door with a public key. An open does not show that key, so only readers of the log can make one.
func doorID(public []byte) id {
	sum := sha256.Sum256(public)
	return id(sum[:idBytes])
}

// keys sign and verify the packets of one stream. Each direction has its own key, so that a packet cannot be sent back.
type keys struct{ own, peer cipher.AEAD }

// agree returns the keys of a stream for one of its ends.
func agree(private *ecdh.PrivateKey, peer []byte, stream id, dialed bool) (k keys, err error) {
	public, err := ecdh.X25519().NewPublicKey(peer)
	if err != nil {
		return k, err
	}
	secret, err := private.ECDH(public)
	if err != nil {
		return k, err
	}
	both, err := hkdf.Key(sha256.New, secret, stream[:], "pawl relay", 2*keyBytes)
	if err != nil {
		return k, err
	}
	if k.own, k.peer = gmac(both[:keyBytes]), gmac(both[keyBytes:]); dialed {
		k.own, k.peer = k.peer, k.own
	}
	return k, nil
}

// gmac returns AES-GCM, of which packets use only the MAC. TLS has encrypted their data.
func gmac(key []byte) cipher.AEAD {
	block, _ := aes.NewCipher(key)                 // the key has a valid length
	aead, _ := cipher.NewGCMWithRandomNonce(block) // the block is of package aes
	return aead
}

// sign appends the MAC.
func (k keys) sign(p []byte) []byte { return k.own.Seal(p, nil, nil, p) }

// verifies reports whether the peer has signed a packet of at least macBytes.
func (k keys) verifies(p []byte) bool {
	_, err := k.peer.Open(nil, nil, p[len(p)-macBytes:], p[:len(p)-macBytes])
	return err == nil
}

// open asks a door for a stream.
type open struct {
	stream, door, node id
	public             []byte
}

func (o open) encode() []byte {
	p := append(make([]byte, 0, openBytes), kindOpen)
	return append(append(append(append(p, o.stream[:]...), o.door[:]...), o.node[:]...), o.public...)
}

func decodeOpen(p []byte) (o open, ok bool) {
	if len(p) != openBytes || p[0] != kindOpen {
		return o, false
	}
	return open{id(p[1:]), id(p[1+idBytes:]), id(p[1+2*idBytes:]), p[1+3*idBytes : openBytes-macBytes]}, true
}

// packet is a segment on the bus.
type packet struct {
	segment
	stream  id
	number  uint64 // rises with each packet, so that a stranger cannot repeat one
	refused bool
}

func flag(f byte, set bool) byte {
	if set {
		return f
	}
	return 0
}

func (x *packet) encode() []byte {
	p := append(append(make([]byte, 0, headerBytes+len(x.data)+macBytes), kindSegment), x.stream[:]...)
	p = append(binary.BigEndian.AppendUint64(p, x.number), flag(flagAgain, x.again)|flag(flagLast, x.last)|flag(flagRefused, x.refused))
	return append(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(p, x.offset), x.ack), x.data...)
}

func decodePacket(p []byte) (x packet, ok bool) {
	if len(p) < headerBytes+macBytes || p[0] != kindSegment {
		return x, false
	}
	x.stream, p = id(p[1:]), p[1+idBytes:len(p)-macBytes]
	x.number, x.again, x.last, x.refused = binary.BigEndian.Uint64(p), p[8]&flagAgain != 0, p[8]&flagLast != 0, p[8]&flagRefused != 0
	x.offset, x.ack, x.data = binary.BigEndian.Uint64(p[9:]), binary.BigEndian.Uint64(p[17:]), p[25:]
	return x, true
}
