package v1_test

import (
	"context"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

func (b *Box) Survey(ctx context.Context, _ pawl.None) (string, error) {
	return pawl.OnAll(ctx, []*pawl.Question[string]{pawl.Delegate(ctx, "inner", pawl.Actor[*Box]("in"), (*Box).Measure, pawl.None{})}, (*Box).Surveyed)
}

func (b *Box) Surveyed(_ context.Context, sizes []pawl.Result[string]) (string, error) {
	return sizes[0].Get()
}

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

func TestDelegatesOverREST(t *testing.T) {
	do := boxes(t)
	_, header := do(202, "POST", "/v1/actors/Box/out/tell/Survey", "")
	do(200, "POST", "/v1/actors/Box/out/call/Calls", "") // runs after it
	inv := strings.TrimSuffix(header.Get("Location"), "/outcome")
	got, _ := do(200, "GET", inv, "")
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
