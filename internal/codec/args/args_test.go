package args_test

import (
	"encoding/json"
	"testing"

	"github.com/pawl-go/pawl/internal/codec/args"
)

func TestFromClients(t *testing.T) {
	for _, x := range []struct{ body, list, value string }{
		{``, `[]`, ``},
		{`[]`, `[]`, ``},
		{`[1]`, `[1]`, `1`},
		{` [ {"n":1} ] `, ` [ {"n":1} ] `, `{"n":1}`},
		{`[[1,2]]`, `[[1,2]]`, `[1,2]`},
		{`[1,"two"]`, `[1,"two"]`, `[1,"two"]`},
		{`{"n":1}`, `{"n":1}`, `{"n":1}`},
		{`{"args": [], "kwargs": {"n": 1}}`, `{"args": [], "kwargs": {"n": 1}}`, `{"n": 1}`},
		{`{"args": [7], "kwargs": {"n": 1}}`, `{"args": [7], "kwargs": {"n": 1}}`, `{"args": [7], "kwargs": {"n": 1}}`},
		{`7`, `7`, `7`},
	} {
		p := args.Mark([]byte(x.body))
		if !json.Valid(p) {
			t.Errorf("%s: the payload %q is not JSON", x.body, p)
		}
		if got := string(args.AsList(p)); got != x.list {
			t.Errorf("%s as a list: %s, want %s", x.body, got, x.list)
		}
		if got := string(args.AsValue(p)); got != x.value {
			t.Errorf("%s as a value: %s, want %s", x.body, got, x.value)
		}
	}
}

func TestFromGo(t *testing.T) {
	for _, x := range []struct{ value, list string }{
		{``, `[]`},
		{`1`, `[1]`},
		{`{"n":1}`, `[{"n":1}]`},
		{`[1,2]`, `[1,2]`},
	} {
		if got := string(args.AsList([]byte(x.value))); got != x.list {
			t.Errorf("%s as a list: %s, want %s", x.value, got, x.list)
		}
		if got := string(args.AsValue([]byte(x.value))); got != x.value {
			t.Errorf("%s as a value: %s", x.value, got)
		}
	}
}
