package report

import (
	"encoding/json"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
)

// Indexes are the indexes of all types, by type and name.
type Indexes struct {
	Items []Index `json:"items"`
}

// Index describes an index.
type Index struct {
	Type     string           `json:"type"`
	Name     string           `json:"name"`            // all of its fields and conditions
	Field    string           `json:"cell"`            // the first durable field by which it is sorted
	Then     []string         `json:"then,omitempty"`  // the further ones
	Where    []IndexCondition `json:"where,omitempty"` // which each of its actors meets
	Actors   int              `json:"actors"`          // that it has so far
	Building bool             `json:"building,omitempty"`
}

// IndexCondition says that a durable field has a value.
type IndexCondition struct {
	Field string          `json:"field"`
	Value json.RawMessage `json:"equals"`
}

// IndexOf describes the index of a declaration.
func IndexOf(typ string, d engine.Index, actors int, isBuilding bool) Index {
	x := Index{Type: typ, Name: d.String(), Field: d.Name, Actors: actors, Building: isBuilding}
	for _, c := range d.More {
		if len(c.Equals) == 0 {
			x.Then = append(x.Then, c.Name)
		} else {
			x.Where = append(x.Where, IndexCondition{c.Name, c.Equals})
		}
	}
	return x
}

// Indexed is an indexed durable field of an actor. It has no value if it is not written, or longer than 4 KiB.
type Indexed struct {
	Key        string          `json:"key"`
	Value      json.RawMessage `json:"value,omitempty"`
	ValueLarge *view.Large     `json:"value_large,omitempty"`
}
