package httpapi_test

import (
	"context"
	"maps"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/pawl-go/pawl"
)

func (*Box) Priority(ctx context.Context, _ pawl.None) (string, error) {
	return pawl.Label(ctx, "priority"), nil
}

func TestBaggageSetsNoPriority(t *testing.T) {
	var app *pawl.App
	do, _ := boxesIn(t, shortDir(t), func(a *pawl.App) { app = a })
	for _, baggage := range []string{"priority=high", "a=b, pri%6Frity = high;x"} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
		r.Header.Set("Baggage", baggage+",tenant=acme")
		r.Header.Set("Pawl-Priority", "high")
		var labels map[string]string
		app.Middleware(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			labels = maps.Collect(pawl.Labels(r.Context()))
		})).ServeHTTP(httptest.NewRecorder(), r)
		if labels["priority"] != "" || labels["tenant"] != "acme" {
			t.Errorf("%s gives a handler the labels %v", baggage, labels)
		}
		if got, _ := do(200, "POST", "/v1/actors/Box/a/call/Priority", "", "baggage: "+baggage); got != `""` {
			t.Errorf("%s gives a call of /v1 the priority %s", baggage, got)
		}
	}
	if got, _ := do(200, "POST", "/v1/actors/Box/a/call/Priority", "", "Pawl-Priority: high"); got != `"high"` {
		t.Errorf("the header of /v1 gives the priority %s", got)
	}
}
