package runindex

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"iter"
	"math"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Place is where a run stands in lists: an engine.Cursor, and the id, since several runs may have one cursor.
type Place struct {
	At engine.Position
	N  uint32
	ID engine.ID
}

// Top is before the places of all runs.
var Top = Place{At: math.MaxUint64}

// Behind returns the place from which a list continues behind a cursor, which may be zero.
func Behind(c engine.Cursor) Place {
	if c.IsZero() {
		return Top
	}
	return Place{c.At, c.N, engine.ID{Hi: math.MaxUint64, Lo: math.MaxUint64}}
}

// Cursor returns p without its id.
func (p Place) Cursor() engine.Cursor { return engine.Cursor{At: p.At, N: p.N} }

// Next returns the first place after that of a run.
func (p Place) Next() Place {
	if p.ID.Lo++; p.ID.Lo == 0 {
		p.ID.Hi++
	}
	return p
}

func (p Place) compare(q Place) int {
	if p.At != q.At {
		return cmp.Compare(q.At, p.At)
	}
	return cmp.Or(cmp.Compare(q.N, p.N), p.ID.Compare(q.ID))
}

// FirstPosition is that of the first record of any journal.
const FirstPosition engine.Position = 1 << 32

// NumberBits is the number of bits of Place.N of an ended run.
const NumberBits = 23

// PlaceIn returns the place of r beside a journal that began at a time, and has a newest record. An outcome outside these bounds may
// be from another journal, before a restore. The second of its end then serves as a position before FirstPosition.
func (r *Run) PlaceIn(began int64, newest engine.Position) Place {
	p := r.place()
	if r.At == 0 || r.At > newest || r.Ended < began {
		p.At = min(engine.Position(max(1, r.Ended/1e9)), FirstPosition-1)
	}
	return p
}

func (r *Run) place() Place { return Place{r.At, uint32(r.ID.Hi) >> (32 - NumberBits), r.ID} }

// Term is the digest of a label.
type Term uint64

// TermOf returns the term of a label. The digest is cryptographic, since counts rely on it alone, and an application's users may choose labels.
func TermOf(key, value string) Term {
	b := binary.AppendUvarint(make([]byte, 0, 128), uint64(len(key)))
	sum := sha256.Sum256(append(append(b, key...), value...))
	return Term(binary.BigEndian.Uint64(sum[:]))
}

// common yields the places that several sorted lists share, from a place on. Seek returns the first place of a list from a place on.
// Each list skips to the place that the one before it has found, so the shortest list bounds the work.
func common(lists int, from Place, seek func(list int, from Place) (Place, bool)) iter.Seq[Place] {
	return func(yield func(Place) bool) {
		for list, agreed := 0, 0; ; list = (list + 1) % lists {
			found, ok := seek(list, from)
			if !ok {
				return
			}
			if found != from {
				from, agreed = found, 0
			}
			if agreed++; agreed < lists {
				continue
			}
			if !yield(from) {
				return
			}
			from, agreed = from.Next(), 0
		}
	}
}
