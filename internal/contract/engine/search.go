package engine

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"iter"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/large"
)

// The limits of searches.
const (
	PageLimit   = 1000 // hits of a page
	FieldsLimit = 32   // durable fields that a search returns
)

// Search selects entries of an index. Its values are scalars of JSON; an empty one is no
// condition. The order is null, false, true, numbers, strings. Times of RFC 3339 are compared
// in UTC, and strings are ordered by their first 256 bytes.
//
// A search names no index. An index serves it if its equalities are the conditions and the first columns of that index, and the column of
// a range is the next one. So each index that serves a search has the same actors for it.
type Search struct {
	Type        string
	Index       string // the column of Value, From and Below
	Value       []byte
	From, Below []byte // without Value: a range, which has values of one kind if a bound is missing
	Count       bool   // a hit for each value, instead of each actor
	Cursor      string // of the hit behind which the page begins, in the direction of this search
	Limit       int    // 0: PageLimit

	Where      []Equality `cbor:",omitempty"`
	OrText     bool       `cbor:",omitempty"` // of Value, as in an Equality
	Descending bool       `cbor:",omitempty"`
	Fields     []string   `cbor:",omitempty"` // the durable fields that each hit has, by their names in the code
}

// Equality restricts a Search to the actors that have a value in a column.
type Equality struct {
	Column string
	Value  []byte
	// OrText lets a number or a bool stand for its text, if the index has only that. A URL does not tell them apart.
	OrText bool `cbor:",omitempty"`
}

// Hit is an actor that a Search has found, or a value with the number of its actors.
type Hit struct {
	ID     string          `json:"id,omitempty"`
	Value  json.RawMessage `json:"value"`
	Count  int             `json:"count,omitempty"`
	Cursor string          `json:"cursor,omitempty"`
	// Fields has a value for each of Search.Fields, of the same moment as the page. It is empty if the actor has none, and may be a reference.
	Fields [][]byte `json:"-" cbor:"fields,omitempty"`
}

// Size returns the bytes by which a hit counts towards the end of a page.
func (h *Hit) Size() int {
	size := len(h.Value)
	for _, value := range h.Fields {
		size += large.Size(value)
	}
	return size
}

// Hits is a page of hits: by the value, by the further columns of the index, and then by id.
type Hits struct {
	Items []Hit  `json:"items"`
	Next  string `json:"next,omitempty"` // the cursor of the next page; "" if there is none
}

// Place is the content of a cursor.
type Place struct {
	Order string // stands for the columns by which the hits are sorted; "" if that is only Search.Index
	Key   []byte // the keys of one Order sort as the hits do, in every shard
}

// Cursor returns the place as text that is safe in a URL.
func (p Place) Cursor() string {
	return strings.TrimSuffix(base64.RawURLEncoding.EncodeToString(p.Key)+"."+p.Order, ".")
}

// PlaceOf undoes Place.Cursor.
func PlaceOf(cursor string) (p Place, ok bool) {
	text, order, _ := strings.Cut(cursor, ".")
	key, err := base64.RawURLEncoding.DecodeString(text)
	return Place{order, key}, err == nil
}

// Finder reads the pages of searches, as Operator does.
type Finder interface {
	Find(ctx context.Context, s Search) (Hits, error)
}

// All yields the hits of all pages. An error ends them.
func (s Search) All(ctx context.Context, op Finder) iter.Seq2[Hit, error] {
	return func(yield func(Hit, error) bool) {
		for s := s; ; {
			page, err := op.Find(ctx, s)
			if err != nil {
				yield(Hit{}, err)
				return
			}
			for _, h := range page.Items {
				if !yield(h, nil) {
					return
				}
			}
			if s.Cursor = page.Next; s.Cursor == "" {
				return
			}
		}
	}
}
