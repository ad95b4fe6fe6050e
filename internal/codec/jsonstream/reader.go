package jsonstream

import (
	"bufio"
	"errors"
	"io"
)

// ErrInvalid is matched by the errors of a Reader that do not come from its source.
var ErrInvalid = errors.New("invalid JSON")

type invalid struct{ error }

func (invalid) Is(target error) bool { return target == ErrInvalid }

// Reader passes on the bytes of a source that its Scanner has accepted. It returns io.EOF at the end of a complete text. With
// Members it also returns io.EOF at each stop of the Scanner, and continues at the next call.
type Reader struct {
	Scanner
	source  *bufio.Reader
	isAtEnd bool
	stops   bool // the next call returns io.EOF for a stop
}

// NewReader returns a Reader with a zero Scanner.
func NewReader(source io.Reader) *Reader {
	return &Reader{source: bufio.NewReaderSize(source, 32<<10)}
}

// IsAtEnd reports whether the source has ended.
func (r *Reader) IsAtEnd() bool { return r.isAtEnd }

// Read implements io.Reader.
func (r *Reader) Read(p []byte) (kept int, _ error) {
	for kept == 0 && len(p) > 0 {
		if r.stops {
			r.stops = false
			return 0, io.EOF
		}
		if _, err := r.source.Peek(1); err != nil {
			return 0, r.end(err)
		}
		next, _ := r.source.Peek(min(len(p), r.source.Buffered())) // these bytes are there
		was := r.inMember
		n, used, err := r.Scan(next)
		if err != nil {
			return 0, invalid{err}
		}
		kept, r.stops = copy(p, next[:n]), r.inMember != was
		_, _ = r.source.Discard(used) // likewise
	}
	return kept, nil
}

func (r *Reader) end(err error) error {
	if r.isAtEnd = errors.Is(err, io.EOF); r.isAtEnd {
		if err := r.End(); err != nil {
			return invalid{err}
		}
	}
	return err
}
