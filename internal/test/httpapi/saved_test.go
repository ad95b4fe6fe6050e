package httpapi_test

import (
	"strings"
	"testing"
)

func TestBodiesAsEditorsSaveThem(t *testing.T) {
	do := boxes(t)
	do(200, "POST", "/v1/actors/Box/a/call/Add", "\ufeff5")
	if sum, _ := do(200, "POST", "/v1/actors/Box/a/call/Add", "\xff\xfe1\x000\x00\r\x00\n\x00"); sum != "15" {
		t.Errorf("the sum is %s", sum)
	}
	for _, path := range []string{"/v1/actors/Box/a/call/Add", "/v1/invocations"} {
		if says, _ := do(400, "POST", path, "{\n  type: 1}"); !strings.Contains(says, "line 2, column 3") {
			t.Error(says)
		}
	}
}
