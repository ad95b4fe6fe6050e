package views

import (
	"encoding/json"

	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/httpapi/view"
)

// mostReported bounds the bytes of the values in the report of a run.
const mostReported = 1 << 20

// InputAndEvents returns the JSON of all that a run has got since its last tail call. A value for which there is no room is left out.
func InputAndEvents(run *flow.Pending) []byte {
	type event struct {
		Name  string          `json:"name"`
		Key   string          `json:"key,omitempty"`
		Value json.RawMessage `json:"value,omitempty"`
	}
	var all struct {
		Input   json.RawMessage `json:"input,omitempty"`
		Events  []event         `json:"events,omitempty"`
		Omitted int             `json:"omitted,omitempty"`
	}
	room := mostReported
	fits := func(size int) bool {
		if size > room {
			all.Omitted++
			return false
		}
		room -= size
		return true
	}
	if fits(len(run.Request.Payload)) {
		all.Input = view.JSON(run.Request.Payload)
	}
	for _, o := range run.Events() {
		if fits(len(o.Name) + len(o.Key) + len(o.Value)) {
			all.Events = append(all.Events, event{o.Name, o.Key, view.JSON(o.Value)})
		}
	}
	text, _ := json.Marshal(all) // view.JSON returns valid JSON
	return text
}
