package runindex

import (
	"encoding/binary"
	"hash/fnv"
	"math"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Run has the fields by which filters select an ended run. Times are Unix nanoseconds.
type Run struct {
	ID             engine.ID
	At             engine.Position // the record of its outcome; in the index, the position of its place
	Created, Ended int64
	Group          string // has what many runs share, and is not empty. The index does not look into it
	Actor          string // the id of the actor
	Terms          []Term // a view does not return them
}

// Rules say how the entries of the ledger become runs of the index.
type Rules struct {
	// Describe returns the ended run with an id, or nil if the index should not have it. Equal entries of the ledger must give equal runs.
	Describe func(ledger.Reader, engine.ID) (*Run, error)
	// Began returns the time of the oldest record that is kept, for Run.PlaceIn. An index keeps the first result, so that no place
	// changes when records are deleted.
	Began func() int64
}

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
	rowOfHead   = 'H' // releases up to 0.8 have 'h', and other rows: see R2
	rowOfTerm   = 't'
)

// bucketID is the minute and the group in a key.
type bucketID [16]byte

// Runs that have started in different minutes have different buckets, so that a count of the starts needs no single runs. Only runs that
// have taken at least longRun minutes share a bucket.
const longRun = 2

func bucketOf(r *Run) (p bucketID) {
	minute := func(t int64) int64 { return max(0, t) / int64(time.Minute) }
	digest := fnv.New64a()
	digest.Write(append([]byte(r.Group), byte(min(minute(r.Ended)-minute(r.Created), longRun))))
	binary.BigEndian.PutUint64(p[:], uint64(math.MaxInt64-minute(r.Ended)))
	binary.BigEndian.PutUint64(p[8:], digest.Sum64())
	return p
}

func (p bucketID) key(row byte) []byte { return append([]byte{keys.Runs, row}, p[:]...) }

// rows returns the prefix of the rows of a term.
func (t Term) rows() []byte {
	return binary.BigEndian.AppendUint64([]byte{keys.Runs, rowOfTerm}, uint64(t))
}

const placeSize = 12 + idSize

// key returns the key of a run behind the prefix of a bucket or of a term. The order of the keys is that of lists.
func (p Place) key(prefix []byte) []byte {
	key := append(make([]byte, 0, len(prefix)+placeSize), prefix...)
	return appendID(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(key, ^uint64(p.At)), ^p.N), p.ID)
}

func placeIn(key []byte) Place {
	key = key[len(key)-placeSize:]
	return Place{engine.Position(^binary.BigEndian.Uint64(key)), ^binary.BigEndian.Uint32(key[8:]), idOf(key[12:])}
}

// encode returns some numbers of 8 bytes each, and a text.
func encode(text string, numbers ...int64) []byte {
	value := make([]byte, 0, 8*len(numbers)+len(text))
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

// encode returns the value of a row of r. Its text is the actor, or in the row of a term the bucketID.
func (r *Run) encode(text string) []byte { return encode(text, r.Created, r.Ended) }

func (r *Run) decode(p Place, value []byte, text *string) error {
	r.ID, r.At = p.ID, p.At
	return decode(value, text, &r.Created, &r.Ended)
}

const idSize = 16

// idOf reads an id in a key of the index or of the ledger.
func idOf(key []byte) engine.ID {
	return engine.ID{Hi: binary.BigEndian.Uint64(key), Lo: binary.BigEndian.Uint64(key[8:])}
}

func appendID(key []byte, id engine.ID) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(key, id.Hi), id.Lo)
}
