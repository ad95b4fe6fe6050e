package httpapi_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// Hope waits for an answer, and returns the message of a cancel in its place.
func (b *Box) Hope(ctx context.Context, _ pawl.None) (string, error) {
	answer, err := pawl.Ask[string](ctx, "word", nil).Wait(ctx)
	if errors.Is(err, pawl.ErrCanceled) {
		return err.Error(), nil
	}
	return answer, err
}

func TestSoftCancelsCanBeCaught(t *testing.T) {
	t.Parallel()
	do := boxes(t)
	hope := func(box string) (id string) {
		_, h := do(202, "POST", "/v1/actors/Box/"+box+"/tell/Hope", "")
		id = h.Get(v1.HeaderInvocation)
		for text := ""; !strings.Contains(text, id); {
			text, _ = do(200, "GET", "/v1/questions?type=Box&id="+box, "")
		}
		return id
	}
	caught := func(id, reason string) {
		t.Helper()
		if got, _ := do(200, "GET", "/v1/invocations/"+id+"/outcome?wait=30s", ""); !strings.Contains(got, reason) {
			t.Errorf("the outcome is %s, want the reason %q", got, reason)
		}
	}

	id := hope("a")
	do(400, "POST", "/v1/invocations/"+id+"/cancel", `{"soft": true, "force": true}`)
	do(0, "POST", "/v1/invocations/"+id+"/cancel", `{"soft": true, "reason": "by id"}`)
	caught(id, "by id")
	do(200, "POST", "/v1/invocations/"+id+"/cancel", `{"soft": true}`) // has ended
	do(404, "POST", "/v1/invocations/0-0/cancel", `{"soft": true}`)

	id = hope("b")
	do(200, "POST", "/v1/invocations:cancel", `{"filter": {"id": "b"}, "soft": true, "reason": "by filter"}`)
	caught(id, "by filter")

	id = hope("c")
	if got, _ := do(200, "POST", "/v1/actors/Box/c/cancel", `{"reason": "by actor"}`); !strings.Contains(got, id) {
		t.Errorf("the answer %s lacks %s", got, id)
	}
	caught(id, "by actor")
	if got, _ := do(200, "POST", "/v1/actors/Box/c/cancel", ""); got != `{"items":[]}` {
		t.Error(got)
	}
}

func TestDeadlinesOverREST(t *testing.T) {
	t.Parallel()
	do := boxes(t)
	do(204, "POST", "/v1/actors/Box/a/pause", "")
	for within, status := range map[string]int{"0": 409, "-1s": 409, "soon": 400, "-": 400} {
		do(status, "POST", "/v1/actors/Box/a/call/Add?within="+within, "1")
	}
	do(409, "POST", "/v1/actors/Box/a/call/Add?within=10ms", "1")
	do(409, "POST", "/v1/invocations", `{"type": "Box", "id": "a", "method": "Add", "input": 1, "within": "10ms"}`)
	_, h := do(202, "POST", "/v1/actors/Box/a/tell/Add?within=1h", "1")
	if got, _ := do(200, "GET", "/v1/invocations/"+h.Get(v1.HeaderInvocation), ""); !strings.Contains(got, `"deadline":`) {
		t.Error(got)
	}
}
