package report

import (
	"encoding/json"

	"github.com/pawl-go/pawl/internal/contract/view"
)

// Indexes are the indexes of all types, by type and name.
type Indexes struct {
	Items []Index `json:"items"`
}

// Index describes the index of a durable field.
type Index struct {
	Type     string `json:"type"`
	Field    string `json:"cell"`
	Actors   int    `json:"actors"` // that it has so far
	Building bool   `json:"building,omitempty"`
}

// Indexed is an indexed durable field of an actor. It has no value if it is not written, or longer than 4 KiB.
type Indexed struct {
	Key        string          `json:"key"`
	Value      json.RawMessage `json:"value,omitempty"`
	ValueLarge *view.Large     `json:"value_large,omitempty"`
}
