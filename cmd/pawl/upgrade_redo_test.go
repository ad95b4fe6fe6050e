//go:build systems

package main

import (
	"testing"

	v1 "github.com/pawl-go/pawl/internal/httpapi/v1"
	"github.com/pawl-go/pawl/internal/testkit/rig"
)

// TestRedoOfFailuresOf08 redoes the orders of testdata/cards that release 0.8 has failed. Its records lack the source of a failure.
func TestRedoOfFailuresOf08(t *testing.T) {
	t.Parallel()
	const release08, source, asks = "cda0bb5d", "./cmd/pawl/testdata/cards", ""
	stories := []struct {
		id                        string
		withWorker, withoutWorker string // the card that pays after a redo without choices
	}{
		{"passed", "A", "A"},
		{"wrapped", "A", "A"},
		{"sentinel", asks, "A"},
		{"passed-uncoded", "A", asks},
		{"fallback", "B", "B"},
		{"fallback-uncoded", "B", asks},
		{"fallback-same-code", "B", asks},
	}
	older, olderWorker, worker := rig.Released(t, release08), rig.BuildReleased(t, release08, source), rig.Build(t, source)
	for name, hasWorker := range map[string]bool{"with a worker": true, "without a worker": false} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir() + "/data"
			server, url := serveWith(t, older, "--data", dir)
			host := func(program, state string) *rig.Process {
				p := rig.Start(t, "worker", nil, program, url, state)
				p.Line("orders are hosted")
				return p
			}
			args := func(words ...string) []string { return append(words, "--app", "orders", "--engine", url) }
			broken := host(olderWorker, "broken")
			var runs []string
			for _, s := range stories {
				prints(t, v1.ExitDone, "", args("start", "order/"+s.id, `"`+s.id+`"`)...)
				runs = append(runs, "order/"+s.id)
			}
			listsRuns(t, older, url, "failed,parked", runs) // an error without a code leaves its run to an operator
			broken.Kill()
			terminate(server)

			if _, url = serveWith(t, "pawl", "--data", dir); hasWorker {
				host(worker, "mended")
			}
			payers := map[string]string{}
			for _, s := range stories {
				card := map[bool]string{true: s.withWorker, false: s.withoutWorker}[hasWorker]
				if redo := args("runs", "redo", "order/"+s.id, "--yes"); card == asks {
					prints(t, v1.ExitUsage, "--keep 'charge#1' or --repeat 'charge#1'", redo...)
				} else {
					prints(t, v1.ExitDone, "is redone", redo...)
					payers[s.id] = card
				}
			}
			if !hasWorker {
				host(worker, "mended")
			}
			for id, card := range payers {
				comesToPrint(t, "paid by "+card, args("runs", "show", "order/"+id)...)
			}
		})
	}
}
