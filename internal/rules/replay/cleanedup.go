package replay

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/wording"
)

// CleanedUp says that a run would continue without something that its clean-up may have taken back.
type CleanedUp struct {
	CleanUp *Step
	// Steps has the names about which an operator is asked.
	Steps []string
	next  string // describes the step to which the code has come
	// MayBeAdded is true if no error is known to have led to the clean-up, so that another release may fit.
	MayBeAdded bool
	// isDeclarable is true if the run would go back by itself once its code declares all steps, so that the message can offer that.
	isDeclarable bool
	Spelling     *wording.Spelling // nil if the language is unknown; the driver sets it
}

func (c *CleanedUp) Error() string {
	if name := c.CleanUp.NameInQuestion(); c.CleanUp.Kind == Delegate && slices.Equal(c.Steps, []string{name}) {
		return fmt.Sprintf("the run has cleaned up with %v, and would continue with %s as if it had not. Resume the run with --repeat for %q, "+
			"so that it takes its locks again, and cleans up once more", c.CleanUp, c.next, name)
	}
	text := fmt.Sprintf("the run has cleaned up with %v, and would continue with %s as if it had not. Resume the run with --repeat for each step that "+
		"the clean-up undoes, such as a lock, and with --keep for the others: %q", c.CleanUp, c.next, c.Steps)
	if words := cmp.Or(c.Spelling, wording.SpellingOf("")); c.isDeclarable {
		text += ". Or declare those steps with " + words.RepeatStep + " or " + words.KeepStep + ", and resume the run"
	} else if c.MayBeAdded {
		text += ". If you added the step, put it under " + words.Patched + " instead"
	}
	return text
}
