package remote

import (
	"bytes"
	"fmt"
	"math"
	"net"
	"slices"

	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// The state of an actor may grow over many records, so a worker must be able to read more than one frame holds. The server therefore sends a
// large message in parts. Each part has its own deadline, so a slow network does not make the message look like silence either.

const (
	partBytes   = 2 << 20
	joinedLimit = math.MaxInt32 // bounds all parts of a message
)

// putParts sends some earlier frames, and all parts of a body but the last. It returns the frame f with that last part.
func (s *stream) putParts(c net.Conn, earlier []byte, f wire.Frame, body []byte) ([]byte, error) {
	b := bytes.Clone(earlier) // the body follows them in memory
	for ; len(body) > partBytes; b, body = b[:0], body[partBytes:] {
		b = wire.Append(b, wire.Frame{Kind: wire.KindPart, Ack: f.Ack, Body: body[:partBytes]})
		if err := s.put(c, b); err != nil {
			return nil, err
		}
	}
	f.Body = body
	return wire.Append(b, f), nil
}

// parts has the parts that a connection has brought since its last numbered frame.
type parts struct {
	list [][]byte
	size int
}

func (p *parts) add(part []byte) error {
	if len(part) > joinedLimit-p.size {
		return fmt.Errorf("%w: a message of more than %d bytes", wire.ErrMalformed, joinedLimit)
	}
	p.list, p.size = append(p.list, bytes.Clone(part)), p.size+len(part)
	return nil
}

// join returns a numbered frame with its whole body.
func (p *parts) join(f wire.Frame) wire.Frame {
	if p.list != nil {
		f.Body = slices.Concat(append(p.list, f.Body)...)
		*p = parts{}
	}
	return f
}
