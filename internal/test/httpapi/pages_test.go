package httpapi_test

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/memory"
)

func TestPagesOfInvocationsAreBoundedByBytes(t *testing.T) {
	defer memory.Assume(128 << 20)() // a page has 2 MiB
	do := boxes(t)
	const tells = 16
	for range tells { // JSON has six bytes for each of these characters
		do(202, "POST", "/v1/actors/Box/ann/tell/Keep?delay=1h", `"`+strings.Repeat("<", 32<<10)+`"`)
	}
	for query, want := range map[string][4]int{
		"type=Box":     {11, 11, 0, 1},
		"order=oldest": {tells, 11, tells - 11, 0},
		"values=false": {tells, 0, 0, 0},
	} {
		page, _ := do(200, "GET", "/v1/invocations?"+query, "")
		var got [4]int
		for i, member := range []string{`"method"`, `"input"`, `"values_omitted"`, `"next"`} {
			got[i] = strings.Count(page, member)
		}
		if got != want {
			t.Errorf("%s: the numbers of items, inputs, omissions and cursors are %v, want %v", query, got, want)
		}
	}
}

func TestMistakesInAListOfInvocations(t *testing.T) {
	do := boxes(t)
	for _, query := range []string{"cursor=x", "cursor=0.0", "cursor=1.1_2.2", "by=changed", "values=some"} {
		if got, _ := do(400, "GET", "/v1/invocations?"+query, ""); !strings.Contains(got, `"bad_request"`) {
			t.Errorf("%s: %s", query, got)
		}
	}
	if got, _ := do(400, "POST", "/v1/invocations:cancel", `{"filter":{"by":"created"}}`); !strings.Contains(got, "would select all") {
		t.Error(got)
	}
}
