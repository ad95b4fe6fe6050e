package main

import (
	"strings"
	"testing"
)

// An id comes from a customer, who must not be able to make one id look like another.
func TestCommandsShowInvisibleCharactersAsEscapes(t *testing.T) {
	const hidden = "\u202e\u200b\u200f\u2060\ufeff\u2028\U000e0041"
	const id, shown = "ann" + hidden, `ann\u202e\u200b\u200f\u2060\ufeff\u2028\U000e0041`
	p := openPayrolls(t, freshEngine(t), expiring)
	p.start(id, wages{Wires: 1, Calls: 1})
	p.reaches(`(?s)(parked.*){2}`, "problems")
	run, actor := "payroll/"+id, "Paymaster/"+id+"0"
	all := ""
	for _, args := range [][]string{
		{"problems"},
		{"waits"},
		{"runs", "ls"},
		{"runs", "show", run},
		{"runs", "settle", "--status", "parked"},
		{"runs", "settle", run},
		{"invocations", "ls"},
		{"invocations", "history", run},
		{"events"},
		{"actors", "ls", "Paymaster"},
		{"actors", "history", actor},
		{"actors", "pause", actor},
		{"ps"},
		{"actors", "unpause", actor},
		{"state", "set", actor, "note", `"` + id + `"`},
		{"state", "ls", actor},
		{"runs", "show", run + "x"},
		{"runs", "redo", run, "--dry-run"},
		{"runs", "resume", run},
		{"runs", "cancel", run, "--yes"},
		{"audit"},
		{"actors", "purge", actor, "--yes"},
		{"actors", "erase", run, "--yes"},
	} {
		out, _ := command(t, append(args, "--engine", p.url)...)
		if all += out; strings.ContainsAny(out, hidden) || strings.Contains(out, "there is no command") {
			t.Errorf("pawl %+q prints %+q", args, out)
		}
	}
	if !strings.Contains(all, "payroll/"+shown) {
		t.Errorf("no command shows the id:\n%s", all)
	}
}
