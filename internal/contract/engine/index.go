package engine

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// The limits of indexes.
const (
	IndexLimit  = 8 // indexes of a type
	ColumnLimit = 8 // columns of an index
)

// Index declares that the actors of a type can be found by values of their state. It is a list of columns: those by which it is sorted,
// and then its conditions. The first column is spelled out, since most indexes have no other.
//
// An actor is in the index if it has stored at least one of the columns, each column has a scalar of JSON, and the conditions hold.
// An engine keeps the index from the join of a worker that declares it, until a worker joins with the type while no living one declares it.
//
// An index has no name but its columns. So a changed declaration is another index, and two releases that run side by side each have their own.
type Index struct {
	Name   string
	Fields []string `json:"Cells"`
	Unset  []byte   `cbor:",omitempty"`
	More   []Column `cbor:",omitempty"`
}

// Column is a durable field in an index.
type Column struct {
	Name   string   // by which a search names it
	Fields []string // an actor's value is that of the first of these durable fields that it has
	Unset  []byte   // the value of an actor that has none of them; empty: null
	Equals []byte   // not empty: the column is a condition, and the index has only the actors with this value
}

// newIndex returns the index with some columns.
func newIndex(columns []Column) (Index, error) {
	var sorted, conditions []Column
	for i, c := range columns {
		switch value := bytes.TrimSpace(c.Equals); {
		case slices.ContainsFunc(columns[:i], func(earlier Column) bool { return earlier.Name == c.Name }):
			return Index{}, fmt.Errorf("an index names the field %s twice: remove one", c.Name)
		case len(value) == 0:
			sorted = append(sorted, c)
		case !json.Valid(value) || value[0] == '{' || value[0] == '[':
			return Index{}, fmt.Errorf("the condition of an index compares %s with %.80s: use a string, a number, a bool or null", c.Name, value)
		default:
			conditions = append(conditions, c)
		}
	}
	switch {
	case len(sorted) == 0:
		return Index{}, errors.New("an index has no field to sort by: name at least one besides its conditions")
	case len(columns) > ColumnLimit:
		return Index{}, fmt.Errorf("an index has %d fields, and the limit is %d, with those of its conditions", len(columns), ColumnLimit)
	case len(columns) == 1:
		return Index{Name: sorted[0].Name, Fields: sorted[0].Fields}, nil
	}
	slices.SortFunc(conditions, func(a, b Column) int { return strings.Compare(a.Name, b.Name) })
	return Index{sorted[0].Name, sorted[0].Fields, sorted[0].Unset, slices.Concat(sorted[1:], conditions)}, nil
}

// AddIndex appends the index with some columns to those of a type. Its errors are in the words of a declaration.
func AddIndex(list []Index, columns ...Column) ([]Index, error) {
	x, err := newIndex(columns)
	switch {
	case err != nil:
		return list, err
	case slices.ContainsFunc(list, x.HasColumnsOf):
		return list, nil
	case len(list) == IndexLimit:
		return list, fmt.Errorf("a type has at most %d indexes", IndexLimit)
	}
	return append(list, x), nil
}

// Columns returns all columns.
func (x Index) Columns() []Column {
	return append([]Column{{Name: x.Name, Fields: x.Fields, Unset: x.Unset}}, x.More...)
}

// HasColumnsOf reports whether two declarations are of one index: they answer the same searches.
func (x Index) HasColumnsOf(y Index) bool {
	return x.Name == y.Name && slices.EqualFunc(x.More, y.More, func(a, b Column) bool { return a.Name == b.Name && bytes.Equal(a.Equals, b.Equals) })
}

// String returns the columns, as in: seller,ends where status="open".
func (x Index) String() string {
	text, word := x.Name, " where "
	for _, c := range x.More {
		if len(c.Equals) == 0 {
			text += "," + c.Name
		} else {
			text, word = text+word+c.Name+"="+string(c.Equals), " and "
		}
	}
	return text
}
