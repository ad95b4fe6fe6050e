package program_test

import (
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestRareForecasts runs programs whose runs go back, and whose unchanged code must then continue, in a rehearsal too.
func TestRareForecasts(t *testing.T) {
	for name, p := range map[string]*program.Program{
		"a redo begins within an unwound clean-up": program.WithFinallys(withEverything(program.RandomWorkflows(1246))),
		"a renewed child needs a further try":      program.WithFinallys(withEverything(program.RandomWorkflows(3048))),
		"a wait for all has a renewed question":    program.RandomWorkflows(169),
		"a renewed child waits behind a refusal":   program.WithFinallys(withEverything(program.RandomWorkflows(279))),
	} {
		if r := program.Record(t, p); r.Err != nil {
			t.Errorf("%s: %v", name, r.Err)
		}
	}
}
