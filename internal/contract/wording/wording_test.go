package wording_test

import (
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
)

func TestNames(t *testing.T) {
	for method, want := range map[string][3]string{
		"Ship":                {"Ship", "a.Ship", "a/17.Ship"},
		"undo":                {"undo", "a.undo", "a/17.undo"},
		engine.WorkflowMethod: {"workflow", "a", "a/17"},
		engine.UndoMethod:     {"undo", "a", "a"},
	} {
		if got := [3]string{wording.Method(method), wording.Code("a", method), wording.Call("a", "17", method)}; got != want {
			t.Errorf("%s has the names %q; want %q", method, got, want)
		}
	}
}

func TestPlain(t *testing.T) {
	for text, want := range map[string]string{
		"canceled (order/17.@workflow, invocation 1)": "canceled (order/17, invocation 1)",
		"no component has refund.@undo":               "no component has refund",
		`the last step is "ship/1.@workflow"`:         `the last step is "ship/1.@workflow"`,
		`the last step is "ship/1.@workflow#2"`:       `the last step is "ship/1.@workflow#2"`,
		"ann.@workflows.example":                      "ann.@workflows.example",
	} {
		if got := wording.Plain(text); got != want {
			t.Errorf("got %q; want %q", got, want)
		}
	}
}

func TestLogger(t *testing.T) {
	var out strings.Builder
	log := wording.Logger(slog.New(slog.NewTextHandler(&out, nil))).With("component", "c")
	logs := func(want, message string, args ...any) {
		t.Helper()
		out.Reset()
		if log.Warn(message, args...); !strings.HasSuffix(out.String(), want+"\n") {
			t.Errorf("got %s; want the end %s", out.String(), want)
		}
	}
	logs(`msg="no component has order" component=c actor=order/a/b workflow=order tries=2`,
		"no component has order.@workflow", "actor", engine.Actor{Type: "order", ID: "a/b"}, "method", engine.WorkflowMethod, "tries", 2)
	logs(`actor=refund/1 undo=refund error="parked (order/17)"`, "", "actor", "refund/1", "method", engine.UndoMethod, "error", errors.New("parked (order/17.@workflow)"))
	logs("actor=Order/17 method=Ship", "", "actor", "Order/17", "method", "Ship")
}
