package backup

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"time"
)

// mostRecord bounds a record that is read: the journal's own limit is lower.
const mostRecord = 1 << 30

// failureMark stands in the place of a length, before the text of the sender's error.
const failureMark, longestCause = mostRecord + 1, 4 << 10

// Patience is how long the receiver of a stream may read nothing.
const Patience = 5 * time.Minute

// ErrCut says that a stream of records has no end.
var ErrCut = errors.New("the stream of the copy was cut off")

// appendRecord appends a record behind its length. An empty one stands for the end.
func appendRecord(b, record []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(record))), record...)
}

// readRecord reads a record into buf, if that is large enough; io.EOF at the end of r.
func readRecord(r *bufio.Reader, buf []byte) ([]byte, error) {
	n, err := binary.ReadUvarint(r)
	if err != nil {
		return nil, err
	}
	if n == failureMark {
		cause, _ := io.ReadAll(io.LimitReader(r, longestCause)) // the sender cuts the stream off behind it
		return nil, errors.New(string(cause))
	}
	if n > mostRecord {
		return nil, fmt.Errorf("read record: it has %d bytes, over %d", n, mostRecord)
	}
	for buf = buf[:0]; uint64(len(buf)) < n; { // step by step: the length may be a lie
		from := len(buf)
		buf = slices.Grow(buf, int(min(n-uint64(from), 1<<20)))
		buf = buf[:min(n, uint64(cap(buf)))]
		if _, err := io.ReadFull(r, buf[from:]); err != nil {
			return nil, fmt.Errorf("read record: %w", ErrCut)
		}
	}
	return buf, nil
}

// Sender writes a copy to a stream.
type Sender struct{ w *bufio.Writer }

// NewSender makes a Sender that writes to w.
func NewSender(w io.Writer) *Sender { return &Sender{bufio.NewWriterSize(w, 64<<10)} }

// Send writes a record, which must not be empty.
func (s *Sender) Send(record []byte) error {
	var n [binary.MaxVarintLen64]byte
	if _, err := s.w.Write(binary.AppendUvarint(n[:0], uint64(len(record)))); err != nil {
		return err
	}
	_, err := s.w.Write(record)
	return err
}

// End tells the receiver that the copy is whole.
func (s *Sender) End() error { return errors.Join(s.w.WriteByte(0), s.w.Flush()) }

// Fail tells the receiver why the stream will have no end.
func (s *Sender) Fail(cause error) error {
	_, err := s.w.Write(append(binary.AppendUvarint(nil, failureMark), cause.Error()...))
	return errors.Join(err, s.w.Flush())
}

// Receive yields the records of a stream. A record is valid until the next one. A stream
// that was not ended yields ErrCut.
func Receive(r io.Reader) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		b := bufio.NewReaderSize(r, 64<<10)
		var record []byte
		var err error
		for {
			if record, err = readRecord(b, record); err != nil {
				yield(nil, fmt.Errorf("%w: %w", ErrCut, err))
				return
			}
			if len(record) == 0 || !yield(record, nil) {
				return
			}
		}
	}
}
