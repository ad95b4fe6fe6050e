package main

import (
	"strings"
	"testing"

	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

func TestRunsSkipEndsOnlyAParkedRun(t *testing.T) {
	shop := openMessageShop(t)
	args := func(line string) []string { return append(strings.Fields(line), "--engine", shop) }
	prints(t, v1.ExitRefused, "it is waiting", args("runs skip order/waiting")...)
	prints(t, 0, "order/parked", args("runs skip --workflow order --prefix p --dry-run")...)
	prints(t, 0, "order/parked skipped", args("runs skip order/parked")...)
	comesToPrint(t, "order/parked", args("runs ls --status canceled")...)
}
