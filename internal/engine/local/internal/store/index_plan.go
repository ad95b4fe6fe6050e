package store

import (
	"cmp"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
)

// Plan says how an index serves a search: its first columns have fixed values, and the next one has a value or a range.
type Plan struct {
	Index *flow.Index
	Order string // see engine.Place

	search *engine.Search
	fixed  []engine.Equality
	value  engine.Equality // of the next column; without a value for a range
}

// CheckSearch returns ErrBadPayload for a search that no index could serve.
func CheckSearch(s *engine.Search) error {
	values, columns := [][]byte{s.Value, s.From, s.Below}, []string{s.Index}
	for _, w := range s.Where {
		switch {
		case len(columns) == engine.ColumnLimit:
			return badSearch("a search names more than %d fields, which no index has", engine.ColumnLimit)
		case slices.Contains(columns, w.Column):
			return badSearch("a search names the field %s twice: remove one", w.Column)
		case len(w.Value) == 0:
			return badSearch("a search has no value for the field %s", w.Column)
		}
		values, columns = append(values, w.Value), append(columns, w.Column)
	}
	for _, value := range values {
		if _, ok := ScalarKey(value); !ok && len(value) > 0 {
			return badSearch("%.80s is not a string, a number, a bool or null", value)
		}
	}
	place, isText := engine.PlaceOf(s.Cursor)
	switch _, _, isKey := keys.CutPart(place.Key); {
	case s.Cursor != "" && (!isText || !isKey):
		return badSearch("the cursor %.80q does not come from an index", s.Cursor)
	case len(s.Fields) > engine.FieldsLimit:
		return badSearch("a search returns at most %d fields, and this one names %d", engine.FieldsLimit, len(s.Fields))
	case len(s.Fields) > 0 && s.Count:
		return badSearch("a count returns no fields: leave them out")
	}
	return nil
}

func badSearch(format string, args ...any) error {
	return &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf(format, args...)}
}

// PlanOf returns the plan of a search that CheckSearch accepts, or nil if the index does not serve it.
func PlanOf(x *flow.Index, s *engine.Search) *Plan {
	left := slices.Clone(s.Where)
	if len(s.Value) > 0 {
		left = append(left, engine.Equality{Column: s.Index, Value: s.Value, OrText: s.OrText})
	}
	take := func(column string) (w engine.Equality, ok bool) {
		i := slices.IndexFunc(left, func(w engine.Equality) bool { return w.Column == column })
		if i >= 0 {
			w = left[i]
			left = slices.Delete(left, i, i+1)
		}
		return w, i >= 0
	}
	for _, c := range x.Conditions() {
		if w, ok := take(c.Name); !ok || !sameScalar(w.Value, c.Equals) && !sameScalar(asText(w), c.Equals) {
			return nil
		}
	}
	p, sorted := &Plan{Index: x, search: s}, x.Sorted()
	for _, c := range sorted {
		w, ok := take(c.Name)
		if !ok {
			break
		}
		p.fixed = append(p.fixed, w)
	}
	switch n := len(p.fixed); {
	case x.Type != s.Type || len(left) > 0:
		return nil
	case len(s.Value) > 0 && n > 0:
		p.fixed, p.value = p.fixed[:n-1], p.fixed[n-1]
	case len(s.Value) == 0 && n < len(sorted) && sorted[n].Name == s.Index:
		p.value.Column = s.Index
	default:
		return nil
	}
	p.Order = orderOf(p.sorted(), s.Index)
	return p
}

// sorted returns the columns by which the hits are sorted. A cursor has their keys.
func (p *Plan) sorted() []engine.Column {
	columns := p.Index.Sorted()[len(p.fixed):]
	if p.search.Count {
		return columns[:1]
	}
	return columns
}

// ComparePlans puts the plan first that sorts by fewer columns. Each shard comes to the same order.
func ComparePlans(p, q *Plan) int {
	return cmp.Or(cmp.Compare(len(p.sorted()), len(q.sorted())), strings.Compare(p.Order, q.Order))
}

func orderOf(columns []engine.Column, searched string) string {
	if len(columns) == 1 && columns[0].Name == searched {
		return ""
	}
	var names []byte
	for _, c := range columns {
		names = keys.AppendPart(names, c.Name)
	}
	return strconv.FormatUint(uint64(crc32.ChecksumIEEE(names)), 36)
}

// bounds returns the range of the keys behind those of the fixed columns.
func (p *Plan) bounds(value []byte) (from, below string) {
	s := p.search
	from, hasFrom := ScalarKey(s.From)
	below, hasBelow := ScalarKey(s.Below)
	switch {
	case len(value) > 0:
		from, _ = ScalarKey(value)
		below = string(keys.After([]byte(from)))
	case hasFrom && hasBelow:
	case hasFrom:
		below = string(keys.After([]byte(from[:1])))
	case hasBelow:
		from = below[:1]
	default:
		below = "\xff"
	}
	switch place, _ := engine.PlaceOf(s.Cursor); {
	case s.Cursor == "":
	case s.Descending:
		below = min(below, string(place.Key))
	default:
		from = max(from, string(place.Key)+"\x00")
	}
	return from, max(from, below)
}

func sameScalar(a, b []byte) bool {
	x, isScalar := ScalarKey(a)
	y, _ := ScalarKey(b)
	return isScalar && x == y
}

// asText returns the string for which the value of an equality may stand, or nil.
func asText(w engine.Equality) []byte {
	if key, _ := ScalarKey(w.Value); !w.OrText || !strings.HasPrefix(key, kindNumber) && !strings.HasPrefix(key, kindBool) {
		return nil
	}
	text, _ := json.Marshal(string(w.Value)) // a string always encodes
	return text
}
