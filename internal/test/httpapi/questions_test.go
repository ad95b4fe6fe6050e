package httpapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

func (b *Box) Measure(ctx context.Context, _ pawl.None) (string, error) {
	size, err := pawl.Ask[int](ctx, "size", "in cm").Wait(ctx)
	return fmt.Sprint(size, maps.Collect(pawl.Labels(ctx))), err
}

// asks makes a box ask, and returns the paths of its question and its invocation.
func asks(t *testing.T, do func(int, string, string, string, ...string) (string, http.Header), box string) (question, invocation string) {
	t.Helper()
	do(202, "POST", "/v1/actors/Box/"+box+"/tell/Measure", "", "traceparent: 00-1-2-01", "baggage: tenant=a%20b")
	return questionOfBox(t, do, box)
}

// questionOfBox is asks for a box that will ask.
func questionOfBox(t *testing.T, do func(int, string, string, string, ...string) (string, http.Header), box string) (question, invocation string) {
	t.Helper()
	var p v1.Page[v1.Question]
	for len(p.Items) == 0 {
		text, _ := do(200, "GET", "/v1/questions?type=Box&id="+box, "")
		if err := json.Unmarshal([]byte(text), &p); err != nil {
			t.Fatal(text, err)
		}
	}
	return "/v1/questions/" + p.Items[0].ID, "/v1/invocations/" + p.Items[0].Invocation
}

func TestQuestionsOverREST(t *testing.T) {
	do := boxes(t)
	q, inv := asks(t, do, "a")
	do(404, "GET", "/v1/questions/0-0", "")
	do(404, "POST", "/v1/actors/Box//answers/size", "7")
	do(400, "POST", q+"/answer", `"seven"`)
	do(204, "POST", q+"/answer", "7")
	do(204, "POST", q+"/answer", "7\n")
	do(409, "POST", q+"/answer", "8")
	do(404, "GET", q, "")
	if got, _ := do(200, "GET", inv+"/outcome?wait=30s", ""); got != `"7 map[tenant:a b traceparent:00-1-2-01]"` {
		t.Error(got)
	}
	if got, _ := do(200, "GET", inv, ""); !strings.Contains(got, `"method":"Measure"`) {
		t.Error(got)
	}
	if got, _ := do(200, "GET", inv+"/story", ""); !regexp.MustCompile(`"answers":\[\{"name":"size",[^}]*"value":7`).MatchString(got) {
		t.Errorf("the story lacks the answer: %s", got)
	}
}
