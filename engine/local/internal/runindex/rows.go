package runindex

import (
	"encoding/binary"
	"hash/fnv"
	"math"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/keys"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// Run has the fields by which filters select an ended run. Times are Unix nanoseconds.
type Run struct {
	ID             engine.ID
	At             engine.Position // the record of its outcome
	Created, Ended int64
	// Group has what many runs share, and Text the rest. The index does not look into either.
	Group, Text string
	// Terms has the texts by which View.Each finds the run without reading others. View.Each does not return them.
	Terms []string
}

// Describe returns the ended run with an id, or nil if the index should not have it. Equal entries of the ledger must give equal runs.
type Describe func(ledger.Reader, engine.ID) (*Run, error)

// Bucket sums up the runs of one group that have ended in one minute. Its spans do not shrink when runs are deleted.
type Bucket struct {
	Group              string
	Count              int
	At, Created, Ended Span
}

// Span has the lowest and the highest of some values.
type Span struct{ First, Last int64 }

func (s *Span) widen(by Span) { s.First, s.Last = min(s.First, by.First), max(s.Last, by.Last) }

func (b *Bucket) add(r *Run) {
	b.merge(&Bucket{r.Group, 1, Span{int64(r.At), int64(r.At)}, Span{r.Created, r.Created}, Span{r.Ended, r.Ended}})
}

func (b *Bucket) merge(x *Bucket) {
	switch {
	case b.Count == 0:
		*b = *x
	case x.Count > 0:
		b.Count += x.Count
		b.At.widen(x.At)
		b.Created.widen(x.Created)
		b.Ended.widen(x.Ended)
	}
}

// The second byte of a key.
const (
	rowOfBucket = 'b'
	rowOfRun    = 'e'
	rowOfHead   = 'h'
	rowOfTerm   = 't'
)

// place is the minute and the group in a key.
type place [16]byte

// Runs that have started in different minutes have different buckets, so that a count of the starts needs no single runs. Only runs that
// have taken at least longRun minutes share a bucket.
const longRun = 2

func placeOf(r *Run) (p place) {
	minute := func(t int64) int64 { return max(0, t) / int64(time.Minute) }
	digest := fnv.New64a()
	digest.Write(append([]byte(r.Group), byte(min(minute(r.Ended)-minute(r.Created), longRun))))
	binary.BigEndian.PutUint64(p[:], uint64(math.MaxInt64-minute(r.Ended)))
	binary.BigEndian.PutUint64(p[8:], digest.Sum64())
	return p
}

func (p place) key(row byte) []byte { return append([]byte{keys.Runs, row}, p[:]...) }

// keyOfRun returns the key of a run behind the prefix runRows, or behind that of a term.
func (p place) keyOfRun(prefix []byte, id engine.ID) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(slices.Concat(prefix, p[:]), id.Hi), id.Lo)
}

var runRows = []byte{keys.Runs, rowOfRun}

func termRows(term string) []byte {
	digest := fnv.New64a()
	digest.Write([]byte(term))
	return digest.Sum([]byte{keys.Runs, rowOfTerm})
}

// encode returns some numbers of 8 bytes each, and a text.
func encode(text string, numbers ...int64) (value []byte) {
	for _, n := range numbers {
		value = binary.BigEndian.AppendUint64(value, uint64(n))
	}
	return append(value, text...)
}

func decode(value []byte, text *string, numbers ...*int64) error {
	if len(value) < 8*len(numbers) {
		return record.ErrBad
	}
	for i, n := range numbers {
		*n = int64(binary.BigEndian.Uint64(value[8*i:]))
	}
	*text = string(value[8*len(numbers):])
	return nil
}

func (b *Bucket) encode() []byte {
	return encode(b.Group, int64(b.Count), b.At.First, b.At.Last, b.Created.First, b.Created.Last, b.Ended.First, b.Ended.Last)
}

func (b *Bucket) decode(value []byte) error {
	var count int64
	err := decode(value, &b.Group, &count, &b.At.First, &b.At.Last, &b.Created.First, &b.Created.Last, &b.Ended.First, &b.Ended.Last)
	b.Count = int(count)
	return err
}

func (r *Run) encode() []byte { return encode(r.Text, int64(r.At), r.Created, r.Ended) }

// decode fills all fields but Group and Terms.
func (r *Run) decode(key, value []byte) error {
	var at int64
	err := decode(value, &r.Text, &at, &r.Created, &r.Ended)
	r.ID, r.At = idOf(key[len(key)-idSize:]), engine.Position(at)
	return err
}

const idSize = 16

// idOf reads an id in a key of the index or of the ledger.
func idOf(key []byte) engine.ID {
	return engine.ID{Hi: binary.BigEndian.Uint64(key), Lo: binary.BigEndian.Uint64(key[8:])}
}
