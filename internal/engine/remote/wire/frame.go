// Package wire is the protocol between a worker and the server of its engine: frames,
// and the messages in them.
//
// A connection begins with a handshake (package handshake), in which the worker
// says a [Hello]. Then each side sends frames: a header of 21 bytes and a body, which
// is one message: a [Call], [Reply], [Event] or [Listing] as numbered fields (fields.go), any other in CBOR.
//
//	length  4 bytes, big endian: of the body
//	kind    1 byte
//	seq     8 bytes: the number of the frame in its session, from 1; 0: not numbered
//	ack     8 bytes: the newest numbered frame that the sender has taken
//
// The server's first frame is a [Welcome] or a [Refusal]. Numbered frames outlive a
// connection: unacknowledged ones are sent again over the next one, and processed once.
package wire

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"sync"

	"github.com/pawl-go/pawl/internal/sys/handshake"
)

// Protocol names this protocol and its versions in the handshake. An unknown event ends a session, and an unknown field is skipped.
// So the version rises with each op, event or field that the other side must not meet unprepared.
var Protocol = handshake.Protocol{Name: "engine", Version: 7, Oldest: 7}

// The limits of a body, in bytes: before and after the handshake.
const (
	HelloLimit = 1 << 20
	BodyLimit  = 64 << 20
)

// Kind says which message a frame holds.
type Kind uint8

// The kinds of frames. Those from Call to Listing are numbered.
const (
	KindWelcome Kind = 1 // server: Welcome
	KindRefusal Kind = 2 // server: Refusal; the connection ends
	KindBeat    Kind = 3 // both: carries an ack, and says that its sender lives; with a body, see probe.go of package remote
	KindFenced  Kind = 4 // server: Fenced; the session has ended
	KindCall    Kind = 5 // worker: Call
	KindReply   Kind = 6 // server: Reply
	KindEvent   Kind = 7 // server: Event
	KindTrace   Kind = 8 // worker: Trace
	// Outcomes that nobody waits for: see engine.Poster.
	KindPost     Kind = 9  // worker: Call of OpFinish
	KindPostUpon Kind = 10 // worker: the same; it rests on others that are not answered
	KindAnswers  Kind = 11 // server: an engine.Answer in a byte for each of the oldest not answered

	KindListing Kind = 12 // worker: Listing; the first frames of a session at another server

	// KindPart has a part of the body of the next numbered frame, which has the last part. It has no number. Only a server sends it.
	KindPart Kind = 13
)

// ErrMalformed matches the error of a frame that breaks the rules.
var ErrMalformed = errors.New("malformed frame")

// ErrUnreadable matches the error of a message with a value that cannot be read, such as a time with a year of five digits. Decode has read the
// other fields, so the receiver can fail only the call that the message belongs to. It matches ErrMalformed too.
var ErrUnreadable = fmt.Errorf("%w: a value cannot be read", ErrMalformed)

// Frame is a frame as it was read.
type Frame struct {
	Kind     Kind
	Seq, Ack uint64
	Body     []byte
}

const headerBytes = 21

// Append appends a frame to b.
func Append(b []byte, f Frame) []byte {
	b = binary.BigEndian.AppendUint32(b, uint32(len(f.Body)))
	b = append(b, byte(f.Kind))
	b = binary.BigEndian.AppendUint64(b, f.Seq)
	b = binary.BigEndian.AppendUint64(b, f.Ack)
	return append(b, f.Body...)
}

// Buffered reports whether r holds a whole frame, so that Read does not wait.
func Buffered(r *bufio.Reader) bool {
	if r.Buffered() < headerBytes {
		return false
	}
	h, _ := r.Peek(headerBytes) // these bytes are buffered
	return int64(binary.BigEndian.Uint32(h)) <= int64(r.Buffered()-headerBytes)
}

// Read reads a frame whose body has at most limit bytes. Memory is taken as
// the body comes, not as its length says. An end before the first byte is
// io.EOF.
func Read(r io.Reader, limit int) (Frame, error) { return readInto(nil, r, limit) }

// readInto is Read with room for the body.
func readInto(room []byte, r io.Reader, limit int) (Frame, error) {
	var h [headerBytes]byte
	if _, err := io.ReadFull(r, h[:]); err != nil {
		return Frame{}, err
	}
	f, n, err := header(h[:], limit)
	if err != nil {
		return Frame{}, err
	}
	const chunk = 256 << 10
	for f.Body = room[:0]; len(f.Body) < n; {
		from, more := len(f.Body), min(max(chunk, len(f.Body)), n-len(f.Body))
		f.Body = slices.Grow(f.Body, more)[:from+more]
		if _, err := io.ReadFull(r, f.Body[from:]); err != nil {
			return Frame{}, io.ErrUnexpectedEOF
		}
	}
	return f, nil
}

// Next is Read without a copy of a frame that r has buffered. The body is valid until the next use of r.
func Next(r *bufio.Reader, limit int) (Frame, error) {
	if !Buffered(r) {
		return Read(r, limit)
	}
	b, _ := r.Peek(r.Buffered()) // these bytes are buffered
	f, n, err := header(b, limit)
	if err == nil {
		f.Body = b[headerBytes:][:n:n]
		_, err = r.Discard(headerBytes + n)
	}
	return f, err
}

// bodies holds the room for frames that are larger than the buffer of a connection.
var bodies = sync.Pool{New: func() any { return new([]byte) }}

// Borrower reads the frames of one connection without allocating their bodies. It holds no memory while it waits for a frame.
type Borrower struct{ body *[]byte }

// Next is the function Next. The body is valid until the next call, and until the next use of r.
func (b *Borrower) Next(r *bufio.Reader, limit int) (Frame, error) {
	if b.body != nil {
		bodies.Put(b.body)
		b.body = nil
	}
	if _, err := r.Peek(1); err != nil {
		return Frame{}, err
	}
	if Buffered(r) {
		return Next(r, limit)
	}
	b.body = bodies.Get().(*[]byte)
	f, err := readInto(*b.body, r, limit)
	*b.body = f.Body
	return f, err
}

// Peek yields the whole frames that r has buffered, up to a malformed one, and leaves them in r. The bodies are valid
// until the next read of r.
func Peek(r *bufio.Reader) iter.Seq[Frame] {
	return func(yield func(Frame) bool) {
		b, _ := r.Peek(r.Buffered()) // these bytes are buffered
		for len(b) >= headerBytes {
			f, n, err := header(b, len(b)-headerBytes)
			if err != nil {
				return
			}
			if f.Body, b = b[headerBytes:][:n:n], b[headerBytes+n:]; !yield(f) {
				return
			}
		}
	}
}

// header returns a frame without its body, and the length of the body.
func header(h []byte, limit int) (Frame, int, error) {
	f := Frame{Kind: Kind(h[4]), Seq: binary.BigEndian.Uint64(h[5:]), Ack: binary.BigEndian.Uint64(h[13:])}
	n := binary.BigEndian.Uint32(h)
	switch {
	case f.Kind < KindWelcome || f.Kind > KindPart:
		return Frame{}, 0, fmt.Errorf("%w: kind %d", ErrMalformed, f.Kind)
	case int64(n) > int64(limit):
		return Frame{}, 0, fmt.Errorf("%w: a body of %d bytes, the limit is %d", ErrMalformed, n, limit)
	case (f.Seq != 0) != (f.Kind >= KindCall && f.Kind != KindPart):
		return Frame{}, 0, fmt.Errorf("%w: number %d on a frame of kind %d", ErrMalformed, f.Seq, f.Kind)
	}
	return f, int(n), nil
}
