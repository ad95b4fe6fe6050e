package httpapi_test

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

func TestARequestOrAStartThatDoesNotFitGetsTheReason(t *testing.T) {
	do, _ := boxesIn(t, shortDir(t), func(*pawl.App) {})
	rejected := func(method, path, body, reason string, headers ...string) {
		t.Helper()
		if got, _ := do(400, method, path, body, headers...); !strings.Contains(got, `"bad_payload"`) || !strings.Contains(got, reason) {
			t.Errorf("%s: %s", path, got)
		}
	}
	do(202, "POST", "/v1/workflows/sum/a", `"one"`)
	rejected("GET", "/v1/invocations/sum%2Fa/outcome?wait=30s", "", "the run did not start")
	do(202, "POST", "/v1/workflows/sum/empty", `""`)
	rejected("GET", "/v1/invocations/sum%2Fempty/outcome?wait=30s", "", "the run did not start")
	if got, _ := do(202, "POST", "/v1/workflows/sum/empty", "0"); !strings.Contains(got, `"began":true`) {
		t.Errorf("another empty input does not replace the run: %s", got)
	}
	rejected("POST", "/v1/workflows/sum/b/requests/more", `{"input":"one","value":2}`, "the run did not start")
	do(202, "POST", "/v1/workflows/sum/a", "1")
	rejected("POST", "/v1/actors/sum/a/requests/more", `"two"`, "want an integer", "Idempotency-Key: k")
	if got, _ := do(200, "POST", "/v1/actors/sum/a/requests/more", "2", "Idempotency-Key: k"); got != "3" {
		t.Error(got)
	}
}
