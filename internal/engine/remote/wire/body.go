package wire

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	"github.com/fxamacker/cbor/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The limits of the parts of a message.
const (
	maxDepth    = 10_000  // callers of a request, and values nested in each other
	maxElements = 4 << 20 // of a list
)

var (
	errUnbalanced = errors.New("a nested message does not end where it should")
	errTooMany    = errors.New("a list is too long")
)

var encoding, decoding = modes()

func modes() (cbor.EncMode, cbor.DecMode) {
	e, err := cbor.EncOptions{Time: cbor.TimeRFC3339Nano}.EncMode()
	if err != nil {
		panic(err) // constants
	}
	d, err := cbor.DecOptions{
		MaxNestedLevels:  maxDepth,
		MaxArrayElements: maxElements,
		UTF8:             cbor.UTF8DecodeInvalid, // every byte string is legal in a name
	}.DecMode()
	if err != nil {
		panic(err) // constants
	}
	return e, d
}

// frequent is a message for which callers wait. The other messages are CBOR.
type frequent interface{ fields(*coder) }

// scratch is a coder with room for a small message.
type scratch struct {
	coder
	room [1024]byte
}

var scratches = sync.Pool{New: func() any { return new(scratch) }}

func (s *scratch) free() {
	s.coder = coder{}
	scratches.Put(s)
}

// Encode returns the body of a message. A Call, Reply, Event or Listing must be passed as a pointer.
func Encode(message any) (b []byte, err error) {
	switch m := message.(type) {
	case frequent:
		s := scratches.Get().(*scratch)
		defer s.free()
		s.b, s.next = s.room[:0], none
		m.fields(&s.coder)
		if b, err = s.b, s.err; cap(b) == len(s.room) {
			b = bytes.Clone(b)
		}
	case Call, Reply, Event, Listing:
		panic(fmt.Sprintf("encode %T: not a pointer", m))
	default:
		b, err = encoding.Marshal(m)
	}
	if err == nil && len(b) > BodyLimit {
		return nil, tooLarge(len(b), BodyLimit)
	}
	return b, err
}

// AppendMessage appends a frame whose body is a message to b. It also returns the size of the body, which a limit bounds.
func AppendMessage(b []byte, f Frame, message any, limit int) (_ []byte, size int, err error) {
	m, ok := message.(frequent)
	if !ok {
		f.Body, err = Encode(message)
		return Append(b, f), len(f.Body), err
	}
	s := scratches.Get().(*scratch)
	defer s.free()
	s.b, s.next = Append(b, f), none
	m.fields(&s.coder)
	if s.err != nil {
		return nil, 0, s.err
	}
	if size = len(s.b) - len(b) - headerBytes; size > limit {
		return nil, 0, tooLarge(size, limit)
	}
	binary.BigEndian.PutUint32(s.b[len(b):], uint32(size))
	return s.b, size, nil
}

func tooLarge(size, limit int) error {
	return &engine.Error{Code: engine.ErrTooLarge, Err: fmt.Errorf("a message of %d bytes, the limit is %d", size, limit)}
}

// Decode reads a body into the zero value that message points to. It keeps no part of b. A field that
// points to a zero value is filled in place.
func Decode(b []byte, message any) (err error) {
	if m, ok := message.(frequent); ok {
		s := scratches.Get().(*scratch)
		defer s.free()
		s.b, s.reading = b, true
		s.advance(0)
		m.fields(&s.coder)
		s.end(none)
		if err = s.err; err == nil && s.unreadable != nil {
			return fmt.Errorf("%w: %w", ErrUnreadable, s.unreadable)
		}
	} else {
		err = decoding.Unmarshal(b, message)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return nil
}
