package leadertest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/report"
)

// AwaitFaults waits until pawl problems lists faults with exactly these causes, and the gauge counts them. It returns their texts.
func AwaitFaults(t testing.TB, app *pawl.App, causes ...string) (texts string) {
	t.Helper()
	console := app.Console(pawl.WithLogin(func(*http.Request) (string, string) { return "ann", "viewer" }))
	get := func(path string) string {
		w := httptest.NewRecorder()
		console.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://localhost"+path, nil))
		return w.Body.String()
	}
	for began := time.Now(); ; time.Sleep(20 * poll) {
		var problems report.Problems
		answer := get("/v1/problems")
		err := json.Unmarshal([]byte(answer), &problems)
		isListed := err == nil && slices.EqualFunc(problems.Faults, causes, func(f report.Fault, cause string) bool { return f.Cause == cause })
		if isListed && strings.Contains(get("/metrics"), fmt.Sprintf("\npawl_engine_faults %d\n", len(causes))) {
			for _, f := range problems.Faults {
				texts += f.Text() + "\n"
			}
			return texts
		}
		if time.Since(began) > patience {
			t.Fatalf("gave up waiting for the faults %q: %.2000s", causes, answer)
		}
	}
}
