package report

import (
	"encoding/json"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/view"
)

// MostValue is the size of the largest value that a report has, in bytes. A report may have thousands of them.
const MostValue = 4 << 10

// Short is view.Show for a report. It copies the value, which may be part of a large record.
func Short(value []byte) (json.RawMessage, *view.Large) {
	shown, longer := view.Show(value, MostValue)
	return slices.Clone(shown), longer
}

// ShortResult is Short for the types that have the size and the head as their own fields. Omitted is the size of a value that the
// history lacks.
func ShortResult(value []byte, omitted int) (_ json.RawMessage, size int, head string) {
	switch shown, longer := Short(value); {
	case longer != nil:
		return nil, longer.Size, longer.Head
	case shown != nil:
		return shown, 0, ""
	}
	return nil, omitted, ""
}

// Recorded is a value as the engine has it, which may be a reference.
type Recorded struct {
	Value     []byte `json:"value,omitempty"`
	IsUnknown bool   `json:"unknown,omitempty"`
	IsDropped bool   `json:"dropped,omitempty"` // the history has only its size
	// MayHaveParts is true if the engine may have composed the value of others, which may be references.
	MayHaveParts bool `json:"parts,omitempty"`
}
