package store

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// An index has no declared type, so only its values show that a search has the wrong one. A field may also hold several kinds, such as a number or
// "none", of which one is absent for now. So a search is refused only if the index lacks its kind, and it is evidently meant for another.

var kindNames = map[string]string{kindBool: "booleans", kindNumber: "numbers", kindString: "strings"}

// checkKinds returns ErrBadPayload if a value or a bound of a search cannot be compared with the values of the index.
func (s *Store) checkKinds(x *flow.Index, search *engine.Search) error {
	it, err := s.DB.NewIter(&pebble.IterOptions{LowerBound: indexRow(x, rowsOfEntries, kindBool), UpperBound: indexRow(x, rowsOfEntries, "\xff")})
	if err != nil {
		return ReadFailed(err)
	}
	first := func(prefix string) []byte {
		if row := indexRow(x, rowsOfEntries, prefix); it.SeekGE(row) && bytes.HasPrefix(it.Key(), row) {
			return bytes.Clone(it.Value())
		}
		return nil
	}
	var refusal error
	for _, value := range [][]byte{search.Value, search.From, search.Below} {
		if kind := meantKind(value, len(search.Value) == 0, first); kind != "" {
			refusal = &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf(
				"%s.%s has %s, which cannot be compared with %.80s: search with a value of the field's type", x.Type, x.Name, kindNames[kind], value)}
			break
		}
	}
	if err := it.Close(); err != nil {
		return ReadFailed(err)
	}
	return refusal
}

// meantKind returns the kind that a value should have had, or "". first returns the first value of the index whose key has a prefix.
func meantKind(value []byte, isBound bool, first func(prefix string) []byte) string {
	key, ok := ScalarKey(value)
	if !ok || key[:1] == kindNull || first(key[:1]) != nil {
		return ""
	}
	var text string
	if json.Unmarshal(value, &text) != nil { // a number or a boolean
		quoted, _ := ScalarKey(fmt.Appendf(nil, `"%s"`, bytes.TrimSpace(value)))
		if least := first(kindString); first(quoted) != nil || isBound && least != nil && bytes.ContainsAny(least[1:2], "-0123456789") {
			return kindString
		}
		return ""
	}
	unquoted, _ := ScalarKey([]byte(text))
	for _, kind := range []string{kindNumber, kindBool} {
		if (isBound || unquoted != "" && unquoted[:1] == kind) && first(kind) != nil {
			return kind
		}
	}
	return ""
}

// mixesKinds reports whether the bounds of a search have different kinds.
func mixesKinds(s *engine.Search) bool {
	from, hasFrom := ScalarKey(s.From)
	below, hasBelow := ScalarKey(s.Below)
	return hasFrom && hasBelow && from[0] != below[0]
}
