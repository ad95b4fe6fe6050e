package handshake

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"net"
	"time"
)

const (
	proofBytes = sha256.Size
	headBytes  = proofBytes + 4 // the first proof of a side, and the length of its text
)

// Errors of a handshake.
var (
	// ErrProtocol matches the error of a peer that speaks something else.
	ErrProtocol = errors.New("the other side speaks another protocol")
	// ErrVersion matches the error of a peer without a version in common.
	ErrVersion = errors.New("no version of the protocol in common")
	// ErrOlder matches the error of a peer whose versions are all too old. It matches ErrVersion too.
	ErrOlder = fmt.Errorf("%w: the other side runs an older release of Pawl", ErrVersion)
	// ErrSecret matches the error of a peer that does not know the secret, or that is at the other end of another TLS
	// session.
	ErrSecret = errors.New("the two sides have different secrets, or a proxy between them ends TLS")
	// ErrPlaintext matches the error of a dialler without TLS whose peer wants it.
	ErrPlaintext = errors.New("this port speaks TLS")
)

// Handshake is a handshake under way, for use by one goroutine. The dialler calls Say and then Hear, the accepting side
// Hear and then Say. They read no byte beyond the handshake.
type Handshake struct {
	conn   net.Conn
	secret []byte
	dialed bool
	common uint16    // version
	sent   hash.Hash // the bytes that both sides have sent, in order, except for the second proofs

	others []string // secrets that the accepting side takes too
}

// Greet exchanges greetings over conn; dialed says which side this one is. Greet, Say and Hear wait as long as the
// deadline of conn allows: see [Expire].
func Greet(conn net.Conn, p Protocol, secret []byte, dialed bool) (*Handshake, error) {
	ours, theirs := p.greeting(), make([]byte, greetingBytes)
	rand.Read(ours[greetingBytes-nonceBytes:]) // never fails
	if dialed {
		if _, err := conn.Write(ours); err != nil {
			return nil, fmt.Errorf("send greeting: %w", err)
		}
	}
	if _, err := io.ReadFull(conn, theirs); err != nil {
		return nil, fmt.Errorf("wait for a greeting: %w", err)
	}
	err := p.check(theirs)
	if !dialed && !errors.Is(err, errStranger) { // the other side checks the greeting too, and can report the same
		if _, err := conn.Write(ours); err != nil {
			return nil, fmt.Errorf("send greeting: %w", err)
		}
	}
	if err != nil {
		return nil, err
	}
	session, err := exported(conn)
	if err != nil {
		return nil, err
	}
	h := &Handshake{conn: conn, secret: secret, dialed: dialed, sent: sha256.New()}
	h.common = min(p.Version, binary.LittleEndian.Uint16(theirs[len(magic)+nameBytes:]))
	h.sent.Write(session)
	if dialed {
		h.sent.Write(ours)
		h.sent.Write(theirs)
	} else {
		h.sent.Write(theirs)
		h.sent.Write(ours)
	}
	return h, nil
}

// Version returns the highest version of the protocol that both sides speak.
func (h *Handshake) Version() uint16 { return h.common }

// Say sends text and the proofs that this side knows the secret.
func (h *Handshake) Say(text []byte) error {
	b := binary.LittleEndian.AppendUint32(h.proof(h.dialed), uint32(len(text)))
	b = append(b, text...)
	h.sent.Write(b)
	if _, err := h.conn.Write(append(b, h.proof(h.dialed)...)); err != nil {
		return fmt.Errorf("send proof: %w", err)
	}
	return nil
}

// Hear returns the text of the other side, once it has proved that it knows the secret. A text of more than limit bytes
// is an error that matches ErrProtocol.
func (h *Handshake) Hear(limit int) ([]byte, error) {
	head := make([]byte, headBytes)
	if _, err := io.ReadFull(h.conn, head); err != nil {
		return nil, fmt.Errorf("wait for a proof: %w", err)
	}
	n := int64(binary.LittleEndian.Uint32(head[proofBytes:]))
	if n > int64(limit) {
		return nil, fmt.Errorf("%w: its text has %d bytes, the limit is %d", ErrProtocol, n, limit)
	}
	for _, other := range h.others {
		if !hmac.Equal(head[:proofBytes], h.proof(!h.dialed)) {
			h.secret = []byte(other)
		}
	}
	h.others = nil // the first proof decides
	if !hmac.Equal(head[:proofBytes], h.proof(!h.dialed)) {
		_, _ = io.CopyN(io.Discard, h.conn, n+proofBytes) // to close with bytes unread would reset the connection, and the answer be lost
		return nil, h.refuse()
	}
	b := make([]byte, n+proofBytes)
	if _, err := io.ReadFull(h.conn, b); err != nil {
		return nil, fmt.Errorf("wait for a text: %w", err)
	}
	text, proof := b[:n], b[n:]
	h.sent.Write(head)
	h.sent.Write(text)
	if !hmac.Equal(proof, h.proof(!h.dialed)) {
		return nil, h.refuse()
	}
	return text, nil
}

// Renew replaces the secret of Greet by the present ones, unless secrets is nil. The dialler proves the first, and
// the accepting side takes any. It is called before Say and Hear.
func (h *Handshake) Renew(secrets func() []string) {
	if secrets == nil {
		return
	}
	all := secrets()
	if h.secret = []byte(all[0]); !h.dialed {
		h.others = all[1:]
	}
}

// refuse returns ErrSecret, and lets the dialler's Hear return it too.
func (h *Handshake) refuse() error {
	if !h.dialed {
		_, _ = h.conn.Write(make([]byte, headBytes)) // the connection ends either way
	}
	return ErrSecret
}

// proof returns the proof of the dialler, or of the accepting side, for all that was sent so far.
func (h *Handshake) proof(dialler bool) []byte {
	side := byte('X')
	if dialler {
		side = 'D'
	}
	mac := hmac.New(sha256.New, h.secret)
	mac.Write(h.sent.Sum([]byte{side}))
	return mac.Sum(nil)
}

// Expire lets reads from conn and writes to it fail once ctx ends. Stop prevents that; it returns false if it comes too
// late.
func Expire(ctx context.Context, conn net.Conn) (stop func() bool) {
	return context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) }) // it can only be closed already
}
