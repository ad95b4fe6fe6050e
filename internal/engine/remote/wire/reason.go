package wire

import (
	"encoding/json"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// ReasonOrRedoOptions is the type of Call.Reason. OpCancel has the operator's reason there. OpPlanRedo and OpRedo have
// engine.RedoOptions as JSON.
type ReasonOrRedoOptions string

// EncodeRedoOptions returns the Reason of OpPlanRedo and OpRedo.
func EncodeRedoOptions(o engine.RedoOptions) ReasonOrRedoOptions {
	text, _ := json.Marshal(o) // they have only names and flags
	return ReasonOrRedoOptions(text)
}

// RedoOptions reverses EncodeRedoOptions.
func (r ReasonOrRedoOptions) RedoOptions() (o engine.RedoOptions, err error) {
	err = json.Unmarshal([]byte(r), &o)
	return o, err
}
