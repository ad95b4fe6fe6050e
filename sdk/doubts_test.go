//go:build packages

package sdk

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestADoubtIsNotForgotten lets a run and a method of each language try a second card after any error, with default settings. The first
// bank has charged, has answered 503, and refuses the retry. The last word of an id says what else the code does.
func TestADoubtIsNotForgotten(t *testing.T) {
	t.Parallel()
	for language, program := range map[string]func(*testing.T) []string{
		"typescript": func(*testing.T) []string { return []string{"node", "testdata/doubts.mjs"} },
		"python":     func(t *testing.T) []string { return []string{rig.Python(t), "testdata/doubts.py"} },
		"java":       func(t *testing.T) []string { return append(rig.Java(t, "testdata"), "Doubts") },
	} {
		inParallel(t, language, func(t *testing.T) {
			server := rig.Start(t, "serve", nil, rig.Pawl(t), "serve", "--data", t.TempDir(), "--listen", "127.0.0.1:0", "--durability", "process")
			w, command := wallets{T: t, engine: "http://" + strings.Fields(server.Line(" tcp="))[0], bank: newLedger(t)}, program(t)
			rig.Start(t, "worker", slices.Concat(sources(t), []string{"PAWL_ENGINE=" + w.engine, "LEDGER=" + w.bank.url}), command[0], command[1:]...).Line("hosting")
			var charges []string
			for where, start := range map[string]func(id string) []string{
				"run":    func(id string) []string { return []string{"start", "order/" + id, `"` + id + `"`, "--id-only"} },
				"method": func(id string) []string { return []string{"call", "Till/" + id, "pay", "--id-only"} },
			} {
				w.is(w.wait(w.pawl(start(where+"-undo")...)), `"amex"`)
				w.bank.await(where + "-undo/refund")
				w.is(w.wait(w.pawl(start(where+"-tested")...)), `"amex"`)

				inv := w.pawl(start(where + "-plain")...)
				w.says(w.wait(inv), "may have taken effect, but the code continues as if it had not")
				seen := regexp.MustCompile(`--seen (\w+)`).FindStringSubmatch(w.pawl("invocations", "settle", inv))
				if seen == nil {
					t.Fatalf("the %s has no action to settle", where)
				}
				w.pawl("invocations", "settle", inv, "first", "--seen", seen[1], "--value", `"visa"`)
				w.is(w.wait(inv), `"visa"`)
				for _, path := range []string{"undo/visa", "undo/amex", "undo/refund", "tested/visa", "tested/amex", "plain/visa"} {
					charges = append(charges, where+"-"+path)
				}
			}
			w.bank.has(charges...)
		})
	}
}
