package replay

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The message of a failure reaches logs, notices, the output of a check and the role monitor. Only viewers and operators can read its
// detail. So the message of a conflict names the step and the field, and the detail has the values.

// differingValues is that detail. It is stored, and /v1 shows it as the data of the error.
type differingValues struct {
	Difference string `json:"difference"`
}

// shownResultBytes bounds a result in that detail. An operator decides by it, so it is longer than the excerpt of an input.
const shownResultBytes = 1000

// Values says what differs, with the beginnings of both values. It is empty if the conflict is about no value, or if the
// application's codec may hide the values.
func (c *Conflict) Values() string {
	if c.result != nil {
		return fmt.Sprintf("the step %q returned %s after %v started", c.other, excerptOf(c.result, shownResultBytes), c.Step)
	}
	if c.Step == nil || c.hasEncodedValues() {
		return ""
	}
	present, recorded := cmp.Or(c.Input.Excerpt, "null"), cmp.Or(c.Step.Input.Excerpt, "null")
	switch c.Reason {
	case InputDiffers:
		return fmt.Sprintf("%v has the input %s, and is recorded with the input %s%s", c.Step, present, recorded, inBrackets(c.place.withValues))
	case SubjectDiffers:
		return fmt.Sprintf("%v has the subject %s, and was asked with the subject %s%s", c.Step, present, shown(c.Step.subject), inBrackets(c.place.withValues))
	case OwnerCameLate:
		return fmt.Sprintf("%v is recorded with the input %s", c.Step, recorded)
	case PromptDiffers:
		return fmt.Sprintf("the run of an agent has the prompt %s, and the record has the prompt %s", present, recorded)
	}
	return ""
}

func (c *Conflict) hasEncodedValues() bool {
	return c.Input.encoded != nil || c.Step.Input.encoded != nil || c.Step.decodedSubject != nil
}

// Parking returns the failure with which an error of this package, or any other reason, parks a run.
func Parking(why error) *engine.Failure {
	f := engine.Fail(engine.ErrBadState, why.Error())
	if c, ok := errors.AsType[*Conflict](why); ok {
		f.Reason = engine.ReasonNondeterministic
		if f.Detail = DetailWith(c.Values()); c.Reason == AskedEarlier {
			f = engine.FlagOldAnswer.Put(f.Asking([]string{c.Step.Unique}))
		}
	}
	return f
}

// DetailWith returns the engine.Failure.Detail for a text with values, or nil for an empty text.
func DetailWith(values string) []byte {
	if values == "" {
		return nil
	}
	detail, _ := json.Marshal(differingValues{values}) // a text always encodes
	return detail
}

// ValuesIn reverses DetailWith. It returns "" for any other detail.
func ValuesIn(detail []byte) string {
	var d differingValues
	_ = json.Unmarshal(detail, &d) // other details have no such text
	return d.Difference
}

// place says where two inputs differ. It is empty if they differ as a whole.
type place struct{ named, withValues string }

// placeOf returns a place whose description has no value.
func placeOf(text string) place { return place{text, text} }

func inBrackets(text string) string {
	if text == "" {
		return ""
	}
	return " (" + text + ")"
}
