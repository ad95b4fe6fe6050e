package program_test

import (
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestUnknownFields runs programs whose code lacks a stored field: plain ones, with a bank, with releases, and on shards whose
// leaders fail. It takes the flags of TestPrograms.
func TestUnknownFields(t *testing.T) {
	random := func(seed uint64) *program.Program {
		kinds := []func(uint64) *program.Program{program.Random, randomBooks, randomReleases}
		return program.WithUnknownFields(kinds[seed%3](seed))
	}
	n, clusters, onShards := *programs/5, uint64(*sharded/4), 0
	if testing.Short() {
		n, clusters = n/4, clusters/2
	}
	c := runAll(t, n, random, program.Record)
	for s := *from; s < *from+clusters && *seed == 0; s++ {
		r := program.Record(t, program.WithUnknownFields(program.WithShards(program.RandomLeaders(s), 3)))
		if onShards += r.FieldReports; r.Err != nil {
			t.Errorf("seed %d fails on shards: %v\n%s", s, r.Err, r.Log)
		}
	}
	if *seed == 0 && (c.fieldReports < c.programs/2 || onShards == 0 && clusters > 1) {
		t.Errorf("%d programs have left only %d reports, and those on shards %d", c.programs, c.fieldReports, onShards)
	}
}
