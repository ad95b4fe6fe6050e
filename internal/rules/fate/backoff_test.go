package fate

import (
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/fields"
)

func TestEachFieldComesFromTheActionOrTheDefault(t *testing.T) {
	fields.Copied(t, func(own Backoff) Backoff { return own.Under(Backoff{}) })
	fields.Copied(t, Backoff{}.Under)
}
