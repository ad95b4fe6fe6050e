package lines

import (
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/fields"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

func TestBackoffHasEachFieldOfThePolicy(t *testing.T) {
	fields.Copied(t, func(b Backoff) dispatch.Backoff { return b.policy() }, "On") // the SDK selects the errors
}
