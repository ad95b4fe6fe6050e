package engine_test

import (
	"errors"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func FuzzParseSavedRun(f *testing.F) {
	const run = `{"pawl_run":1,"workflow":"order","id":"YQ==","step":1`
	for _, seed := range []string{"", "null", `{"pawl_run":2}`, run + "}", run + `,"calls":[{}]}`, run + `,"calls":[{"Result":{"Failure":{"Causes":[null]}}}]}`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		saved, err := engine.ParseSavedRun(file)
		if errors.Is(err, engine.ErrBadPayload) {
			return
		}
		if r := saved.Delivery().Request; !r.IsRun() || r.Actor.Check() != nil {
			t.Errorf("the request is %+v", r)
		}
		for _, call := range saved.Calls {
			if failure := call.Result.Failure; failure != nil && !failure.Doubted().InDoubt() {
				t.Errorf("the failure is %+v", failure)
			}
		}
	})
}

// Releases 0.7 to 0.10 saved a run with the member edition.
func TestASavedRunWithAnEditionIsRead(t *testing.T) {
	saved, err := engine.ParseSavedRun([]byte(`{"pawl_run":1,"workflow":"order","id":"YQ==","step":1,"made":[],"edition":2}`))
	if err != nil || saved.Actor() != (engine.Actor{Type: "order", ID: "a"}) {
		t.Errorf("got %+v, %v", saved, err)
	}
}
