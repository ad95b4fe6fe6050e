package httpapi_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestOffersOverREST(t *testing.T) {
	do := boxes(t)
	do(400, "POST", "/v1/actors/Box/a/offers/size", "{")
	do(204, "POST", "/v1/actors/Box/a/offers/size", "7", "Idempotency-Key: evt")
	do(204, "POST", "/v1/actors/Box/a/offers/size", "8", "Idempotency-Key: evt")
	if got, _ := do(200, "GET", "/v1/offers?type=Box", ""); !strings.Contains(got, `"name":"size","key":"evt","value":7`) || strings.Count(got, "evt") != 1 {
		t.Error(got)
	}
	if got, _ := do(200, "POST", "/v1/actors/Box/a/call/Measure", ""); got != `"7 map[]"` {
		t.Error(got)
	}
	if got, _ := do(200, "GET", "/v1/offers", ""); !strings.Contains(got, `"items":[]`) {
		t.Error(got)
	}
}

func TestOfferStartsItsRunOverREST(t *testing.T) {
	do := boxes(t)
	const more = "/v1/workflows/sum/a/offers/more"
	do(400, "POST", more, `{"input":1}`)
	do(404, "POST", "/v1/workflows/Box/a/offers/more", `{"value":2}`)
	do(204, "POST", more, `{"input":1,"value":2}`, "Idempotency-Key: first")
	if got, _ := do(200, "POST", "/v1/actors/sum/a/call/@workflow", "1"); got != "3" {
		t.Error(got)
	}
	do(204, "POST", more+"?unless_ended=true", `{"input":1,"value":2}`, "Idempotency-Key: first")
	do(404, "POST", "/v1/actors/sum/a/offers/more?unless_ended=true", "5", "Idempotency-Key: second")
}

func TestAStartWithAnotherInputHasNoOutcomeOverREST(t *testing.T) {
	do := boxes(t)
	const run = "/v1/workflows/sum/a"
	_, first := do(202, "POST", run, "1")
	do(204, "POST", run+"/offers/more", `{"input":9,"value":2}`)
	if got, _ := do(200, "GET", first.Get("Location")+"?wait=30s", ""); got != "3" {
		t.Error(got)
	}
	_, same := do(202, "POST", run, "1")
	do(200, "GET", same.Get("Location"), "")
	_, other := do(202, "POST", run, "9")
	if got, _ := do(422, "GET", other.Get("Location"), ""); !strings.Contains(got, `"key_reused"`) || !strings.Contains(got, first.Get("Pawl-Invocation")) {
		t.Error(got)
	}
	do(422, "POST", "/v1/actors/sum/a/call/@workflow", "9")
}

func TestEachManualFiringStartsItsOwnRun(t *testing.T) {
	do := boxes(t)
	const reminder = "/v1/actors/echo/a/reminders/r"
	do(204, "PUT", reminder, `{"method": "@workflow", "input": 1, "cron": "0 0 29 2 *"}`)
	first, _ := do(202, "POST", reminder+"/run", "")
	if second, _ := do(202, "POST", reminder+"/run", ""); second == first {
		t.Errorf("both firings are the run %s", first)
	}
}

func TestDelegatesOverREST(t *testing.T) {
	do, _ := boxesIn(t, shortDir(t), func(app *pawl.App) {
		pawl.RegisterWorkflow(app, "survey", func(ctx context.Context, _ pawl.None) (string, error) {
			return pawl.Delegate(ctx, "inner", pawl.Actor[*Box]("in"), (*Box).Measure, pawl.None{}).Wait(ctx)
		})
	})
	_, header := do(202, "POST", "/v1/workflows/survey/out", "")
	questionOfBox(t, do, "in")
	inv, got := "/v1/invocations/"+header.Get("Pawl-Invocation"), ""
	for !strings.Contains(got, `"progress"`) {
		got, _ = do(200, "GET", inv, "")
	}
	_, rest, ok := strings.Cut(got, `"progress":{"all":true,"total":1,"answered":0,"failed":0,"open":[{"name":"inner","delegate":"`)
	if !ok {
		t.Fatal(got)
	}
	delegate, _, _ := strings.Cut(rest, `"`)
	if got, _ := do(200, "GET", "/v1/invocations/"+delegate, ""); !strings.Contains(got, `"delegate_of":"`+inv[strings.LastIndex(inv, "/")+1:]+`","delegate_name":"inner"`) {
		t.Error(got)
	}
	do(204, "POST", "/v1/actors/Box/in/offers/size", "3")
	if got, _ := do(200, "GET", inv+"/outcome?wait=30s", ""); got != `"3 map[]"` {
		t.Error(got)
	}
}

func TestADeepValueBreaksNoList(t *testing.T) {
	do, c := boxesWithClient(t)
	nested := func(levels int) string { return strings.Repeat("[", levels) + strings.Repeat("]", levels) }
	do(413, "POST", "/v1/actors/Box/a/offers/size", nested(10_000))
	do(204, "POST", "/v1/actors/Box/a/offers/size", nested(engine.DepthLimit))
	for _, err := range c.Offers(t.Context(), engine.Actor{}, "", 0) {
		if err != nil {
			t.Error(err)
		}
	}
	do(202, "POST", "/v1/actors/Box/a/tell/Calls?delay=1h", nested(10_000))
	if got, _ := do(200, "GET", "/v1/invocations", ""); !json.Valid([]byte(got)) {
		t.Errorf("the invocations cannot be decoded: %.100s", got)
	}
}

// Allocations stand for the work, since they do not depend on the load of the machine.
func TestOffersThatDoNotFitCostLinearWork(t *testing.T) {
	do := boxes(t)
	asks(t, do, "a")
	allocations := func() float64 {
		return testing.AllocsPerRun(200, func() {
			do(204, "POST", "/v1/actors/Box/a/offers/size", `"no number"`)
			do(200, "GET", "/v1/offers?type=None", "") // waits for the sweep
		})
	}
	if first, later := allocations(), allocations(); later > 1.5*first {
		t.Errorf("each of the first offers takes %.0f allocations, and each later one %.0f", first, later)
	}
}

func TestRequestsAndCancelsOverREST(t *testing.T) {
	do := boxes(t)
	if got, _ := do(200, "POST", "/v1/workflows/sum/a/requests/more", `{"input":1,"value":2}`, "Idempotency-Key: first"); got != "3" {
		t.Error(got)
	}
	if got, _ := do(200, "POST", "/v1/actors/sum/a/requests/more", "9", "Idempotency-Key: first"); got != "3" {
		t.Error(got)
	}
	do(404, "POST", "/v1/actors/sum/a/requests/more", "5")
	do(400, "POST", "/v1/actors/Box/a/requests/size", "5")
	_, header := do(202, "POST", "/v1/actors/sum/unborn/requests/more", "5", "Prefer: wait=0")
	if got, _ := do(200, "POST", "/v1/workflows/sum/unborn/requests/more", `{"input":1,"value":0}`, "Idempotency-Key: "+header.Get("Idempotency-Key")); got != "6" {
		t.Error(got)
	}
	if got, _ := do(200, "POST", "/v1/workflows/sum/a/requests/more?next_run=true", `{"input":10,"value":2}`); got != "12" {
		t.Error(got)
	}
	if got, _ := do(200, "POST", "/v1/actors/sum/b/cancel?or_wait=true", `{"reason":"withdrawn"}`); !strings.Contains(got, `"items":[]`) {
		t.Error(got)
	}
	if got, _ := do(409, "POST", "/v1/actors/sum/b/call/@workflow", "1"); !strings.Contains(got, "withdrawn") {
		t.Error(got)
	}
}
