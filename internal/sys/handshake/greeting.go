package handshake

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
)

// FirstByte begins every connection. Neither HTTP nor TLS begins with it, so that they can share a port.
const FirstByte = 0

const (
	magic         = "\x00pawl"
	nameBytes     = 8
	nonceBytes    = 32
	greetingBytes = len(magic) + nameBytes + 4 + nonceBytes
)

// errStranger is the error of a peer whose first bytes are no greeting.
var errStranger = fmt.Errorf("%w: it is not a Pawl process", ErrProtocol)

// Protocol names the protocol that the two sides speak after the handshake, in the newest version
// that both speak.
type Protocol struct {
	Name    string // 1 to 8 bytes
	Version uint16 // the newest that this side speaks
	Oldest  uint16 // the oldest
}

// wantsTLS is the protocol in the answer of a port that accepts TLS only.
var wantsTLS = Protocol{Name: "TLS"}

// greeting returns a greeting whose nonce is zero.
func (p Protocol) greeting() []byte {
	b := make([]byte, greetingBytes)
	copy(b, magic)
	copy(b[len(magic):][:nameBytes], p.Name)
	versions := b[len(magic)+nameBytes:]
	binary.LittleEndian.PutUint16(versions, p.Version)
	binary.LittleEndian.PutUint16(versions[2:], p.Oldest)
	return b
}

// check returns an error unless the other side, whose greeting it is, speaks the protocol in a common version.
func (p Protocol) check(greeting []byte) error {
	rest, ok := bytes.CutPrefix(greeting, []byte(magic))
	if !ok {
		return errStranger
	}
	name := string(bytes.TrimRight(rest[:nameBytes], "\x00"))
	version, oldest := binary.LittleEndian.Uint16(rest[nameBytes:]), binary.LittleEndian.Uint16(rest[nameBytes+2:])
	switch {
	case name == wantsTLS.Name:
		return ErrPlaintext
	case name != p.Name:
		return fmt.Errorf("%w: %q, not %q", ErrProtocol, name, p.Name)
	case version < p.Oldest:
		return fmt.Errorf("%w, which speaks %d to %d, and this one %d to %d: back up, stop all processes of the older release, and start them with this one",
			ErrOlder, oldest, version, p.Oldest, p.Version)
	case oldest > p.Version:
		return fmt.Errorf("%w: the other side speaks %d to %d, this one %d to %d: bring both to the same release", ErrVersion, oldest, version, p.Oldest, p.Version)
	}
	return nil
}

// RefusePlaintext answers a dialler without TLS at a port that accepts TLS only. Its Greet returns ErrPlaintext.
func RefusePlaintext(w io.Writer) error {
	_, err := w.Write(wantsTLS.greeting())
	return err
}

// Peek returns the name of the protocol in the greeting that r begins with, and consumes nothing. The name is empty
// if the first byte is not that of a greeting.
func Peek(r *bufio.Reader) (string, error) {
	b, err := r.Peek(1)
	if err != nil || b[0] != FirstByte {
		return "", err
	}
	if b, err = r.Peek(len(magic) + nameBytes); err != nil {
		return "", err
	}
	return string(bytes.TrimRight(b[len(magic):], "\x00")), nil
}
