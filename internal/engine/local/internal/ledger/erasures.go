package ledger

import (
	"context"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// ErasureMark names an erased actor or invocation.
type ErasureMark string

// InvocationMark returns the mark of an erased invocation.
func InvocationMark(id engine.ID) ErasureMark { return ErasureMark("i" + idKey(id)) }

// ActorMark returns the mark of an erased actor. It is a digest, since the id of an actor may name a person.
func ActorMark(a engine.Actor) ErasureMark {
	return ErasureMark("a" + string(digest([]byte(partsKey(a.Type, a.ID)))))
}

// Between returns the mark for only those records of m that are between two positions, both included. The runs of an id share
// their mark, and may belong to different people.
func (m ErasureMark) Between(from, to engine.Position) ErasureMark {
	return ErasureMark("s"+numberKey(uint64(from))+numberKey(uint64(to))) + m
}

// Bounds is the reverse of Between. It returns false for any other mark.
func (m ErasureMark) Bounds() (of ErasureMark, from, to engine.Position, ok bool) {
	if len(m) <= 1+2*numberSize || m[0] != 's' {
		return m, 0, 0, false
	}
	return m[1+2*numberSize:], engine.Position(firstNumber(string(m[1:]))), engine.Position(firstNumber(string(m[1+numberSize:]))), true
}

// Erasure is a mark, and the last record that the mark is for.
type Erasure struct {
	Mark ErasureMark
	UpTo engine.Position
}

// SetErasure stores a mark for the records up to a position. The position 0 removes the mark.
func (x *Changes) SetErasure(m ErasureMark, upTo engine.Position) {
	var value []byte
	if upTo != 0 {
		value = []byte(numberKey(uint64(upTo)))
	}
	x.Set(mapErased, string(m), value)
}

// Erasures yields all marks.
func (r Reader) Erasures() iter.Seq2[Erasure, error] {
	return each(context.Background(), r, mapErased, "", "", smallPage, func(c engine.Field) (Erasure, error) { return decodeErasure(c), nil })
}

func decodeErasure(c engine.Field) Erasure {
	return Erasure{ErasureMark(c.Entry), engine.Position(firstNumber(string(c.Value)))}
}

// HoldsErasures reports whether a durable field of an actor is the map of the marks. A backup leaves that map out, since
// a copy has other positions, and nothing that is erased.
func HoldsErasures(a engine.Actor, field string) bool { return a == Actor && field == mapErased }
