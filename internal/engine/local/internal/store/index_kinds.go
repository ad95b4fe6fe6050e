package store

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// An index has no declared type, so only its values show that a search has the wrong one. A field may also hold several kinds, such as a number or
// "none", of which one is absent for now. So a search is refused only if the index lacks its kind, and it is evidently meant for another.

var kindNames = map[string]string{kindBool: "booleans", kindNumber: "numbers", kindString: "strings"}

// checkKinds returns ErrBadPayload if a value or a bound of the search cannot be compared with the values of its column. Prefixes has
// the keys of the columns before each one.
func (f *finding) checkKinds(prefixes []string) error {
	for column, w := range slices.Concat(f.fixed, []engine.Equality{f.value}) {
		first := func(prefix string) []byte { return valueIn(f.first(prefixes[column]+prefix), column) }
		values := [][]byte{f.meant(prefixes[column], w)}
		if len(w.Value) == 0 {
			values = [][]byte{f.search.From, f.search.Below}
		}
		for _, value := range values {
			if kind := meantKind(value, len(w.Value) == 0, first); kind != "" {
				return badSearch("%s.%s has %s, which cannot be compared with %.80s: search with a value of the field's type", f.Index.Type, w.Column, kindNames[kind], value)
			}
		}
	}
	return nil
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
