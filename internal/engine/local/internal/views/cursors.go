package views

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/runindex"
)

// Several invocations may have one place: a restored one and a new one, or ended runs with similar ids. A list has them in the
// order of their ids. A page may end between them, so the N of a cursor that leaves the engine also has a mark from the id:
//
//	1 bit: as in the place, where it is set for an open invocation | 23 bits: the rest of the place's N | 8 bits: the mark
const (
	openBit  = 1 << 31
	markBits = 31 - runindex.NumberBits
	// leastMark leaves room for the further invocations of a place whose ids give the same mark.
	leastMark = 32
)

// cursors turns the places of one list into cursors.
type cursors struct {
	behind        engine.Cursor // of the query
	place, cursor engine.Cursor // of the last invocation
}

func placeOf(c engine.Cursor) engine.Cursor {
	return engine.Cursor{At: c.At, N: c.N&openBit | c.N&^openBit>>markBits}
}

// start returns the place behind which the list has to be read. So the list begins with all invocations at the place of the query's cursor.
func (c *cursors) start() engine.Cursor {
	place := placeOf(c.behind)
	if !c.behind.IsZero() {
		place.N++
	}
	return place
}

// assign replaces the place of the list's next invocation with its cursor. It returns false if an earlier page had that invocation.
func (c *cursors) assign(in *engine.Info) bool {
	place, mark := in.Cursor, max(leastMark, uint32(^in.Request.ID.Hi<<1>>(64-markBits))) // the first bit is the same for all runs
	if in.Cursor.N = place.N&openBit | place.N<<markBits | mark; place == c.place {
		in.Cursor.N = min(in.Cursor.N, c.cursor.N-1)
	}
	c.place, c.cursor = place, in.Cursor
	return c.behind.IsZero() || place != placeOf(c.behind) || in.Cursor.Behind(c.behind)
}

// comesBefore reports whether x is before y in a list.
func comesBefore(x, y *engine.Info) bool {
	return y.Cursor.Behind(x.Cursor) || x.Cursor == y.Cursor && x.Request.ID.Compare(y.Request.ID) < 0
}
