package engine

import (
	"context"
	"encoding/json"
	"iter"
)

// The limits of indexes.
const (
	IndexLimit = 8    // indexes of a type
	PageLimit  = 1000 // hits of a page
)

// Index declares that the actors of a type can be found by a value of their state, if that is
// a scalar of JSON. An engine keeps the index from the join of a worker that declares it,
// until a worker joins with the type while no living one declares it.
type Index struct {
	Name   string
	Fields []string `json:"Cells"` // an actor's value is that of the first of these durable fields that it has
}

// Search selects entries of an index. Its values are scalars of JSON; an empty one is no
// condition. The order is null, false, true, numbers, strings. Times of RFC 3339 are compared
// in UTC, and strings are ordered by their first 256 bytes.
type Search struct {
	Type, Index string
	Value       []byte
	From, Below []byte // without Value: a range, which has values of one kind if a bound is missing
	Count       bool   // a hit for each value, instead of each actor
	Cursor      string // of the hit behind which the page begins
	Limit       int    // 0: PageLimit
}

// Hit is an actor that a Search has found, or a value with the number of its actors.
type Hit struct {
	ID     string          `json:"id,omitempty"`
	Value  json.RawMessage `json:"value"`
	Count  int             `json:"count,omitempty"`
	Cursor string          `json:"cursor,omitempty"`
}

// Hits is a page of hits, by value and then by id.
type Hits struct {
	Items []Hit  `json:"items"`
	Next  string `json:"next,omitempty"` // the cursor of the next page; "" if there is none
}

// All yields the hits of all pages. An error ends them.
func (s Search) All(ctx context.Context, op Operator) iter.Seq2[Hit, error] {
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
