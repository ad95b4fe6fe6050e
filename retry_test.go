package pawl

import (
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/fields"
)

func TestBackoffHasEachFieldOfThePolicy(t *testing.T) {
	fields.Copied(t, Backoff.policy, "On", "Patient") // each action is patient, and no method is
	if (Backoff{}).On(func(error) bool { return true }).policy().On == nil {
		t.Error("the policy has lost On")
	}
}
