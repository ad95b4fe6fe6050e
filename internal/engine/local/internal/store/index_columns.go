package store

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// columnsOf returns the values of the sorted columns of an actor, or nil if the index lacks it. It gets the values of flow.Index.Reads.
func columnsOf(x *flow.Index, fields [][]byte) (columns [][]byte) {
	if !slices.ContainsFunc(fields, isStored) {
		return nil
	}
	next := func(c engine.Column) []byte {
		own := fields[:len(c.Fields)]
		fields = fields[len(own):]
		if i := slices.IndexFunc(own, isStored); i >= 0 {
			return own[i]
		}
		if isStored(c.Unset) {
			return c.Unset
		}
		return []byte("null")
	}
	for _, c := range x.Sorted() {
		value := next(c)
		if _, ok := ScalarKey(value); !ok {
			return nil
		}
		columns = append(columns, value)
	}
	for _, c := range x.Conditions() {
		if !sameScalar(next(c), c.Equals) {
			return nil
		}
	}
	return columns
}

func isStored(value []byte) bool { return len(value) > 0 }
