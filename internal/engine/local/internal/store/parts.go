package store

import (
	"cmp"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// readParts implements flow.Parts.Saved.
func readParts(r pebble.Reader, from, end string) (parts [][]byte, _ error) {
	prefix := slices.Clip(keys.AppendPrefix(keys.Actor(ledger.Actor), &ledger.PartsMap))
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: append(prefix, from...), UpperBound: append(prefix, end...)})
	if err != nil {
		return nil, ReadFailed(err)
	}
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		var part []byte
		part, err = Value(it)
		parts = append(parts, part)
	}
	return parts, cmp.Or(ReadFailed(it.Close()), err)
}
