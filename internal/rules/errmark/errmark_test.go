package errmark

import (
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestNoErrorOfTheApplicationIsAMark(t *testing.T) {
	for _, m := range all {
		for _, code := range []string{"", "registered"} {
			wrapper := new(engine.Failure).Because(Escaped(&engine.Failure{Code: code, Message: string(m)}))
			if m.IsOn(wrapper) || !m.IsOn(m.Put(wrapper)) {
				t.Errorf("the error %q with the code %q is confused with the mark", m, code)
			}
		}
	}
}
