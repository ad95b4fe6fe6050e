package wire

import (
	"reflect"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestASourceWithoutStepsIsNotUnknown(t *testing.T) {
	unknown := &engine.Failure{Message: "declined"}
	for _, sent := range []*engine.Failure{unknown, unknown.From(), unknown.From(engine.Derive("charge"))} {
		var got *engine.Failure
		b, err := encoding.Marshal(sent)
		if err != nil || decoding.Unmarshal(b, &got) != nil || !reflect.DeepEqual(got, sent) {
			t.Errorf("%+v arrives as %+v, %v", sent, got, err)
		}
	}
}
