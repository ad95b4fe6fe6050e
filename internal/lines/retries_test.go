package lines

import (
	"testing"

	"github.com/pawl-go/pawl/internal/dispatch"
	"github.com/pawl-go/pawl/internal/testkit/fields"
)

func TestBackoffHasEachFieldOfThePolicy(t *testing.T) {
	fields.Copied(t, func(b Backoff) dispatch.Backoff { return b.policy() }, "On") // the SDK selects the errors
}
