package v1

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestAMonitorSeesAHoldWithoutItsPayloads(t *testing.T) {
	const secret = `"s3cret"`
	hold := &engine.Hold{Effects: []string{`the action "wire" took effect`}, Writes: []string{`the field "cents"`}, HasUndos: true}
	f := (&engine.Failure{Code: "refused", Message: "no receipt", Detail: []byte(secret)}).Holding(hold)
	doc, _ := json.Marshal(invocationOf(&engine.Info{
		Request: &engine.Request{Method: "PayOut", Payload: []byte(secret)}, Status: engine.StatusParked, Outcome: &engine.Outcome{Failure: f}, LastError: f,
	}))
	doc, err := withoutPayloads(doc)
	var in Invocation
	if err == nil {
		err = json.Unmarshal(doc, &in)
	}
	if err != nil || strings.Contains(string(doc), secret) || !reflect.DeepEqual(in.Hold, hold) || in.Advice == nil || in.Error.Causes != nil {
		t.Errorf("%s: %v", doc, err)
	}
}
