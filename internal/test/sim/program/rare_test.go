package program_test

import (
	"fmt"
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestRareSeedsOfMakeSim runs programs that only make sim reaches, each of which has shown a fault in going back.
// To see one, run its test with the seed: -run '^TestBooks$' -seed 1328 -v.
func TestRareSeedsOfMakeSim(t *testing.T) {
	if testing.Short() {
		t.Skip("further random programs")
	}
	for _, c := range []struct {
		test   string
		random func(uint64) *program.Program
		run    runner
		seeds  []uint64
	}{
		{"TestBooks", randomBooks, program.Record, []uint64{366, 1328, 2032, 6160, 6658, 7694, 8702}},
		{"TestReleases", randomReleases, program.Record, []uint64{194, 340, 343, 510, 561, 779, 1125, 1293, 1570, 2056, 2774}}, // without WithRollBacks
		{"TestReleases", randomRollBacks, program.Record, []uint64{539, 844, 2142}},
		{"TestLives", randomLives, program.Record, []uint64{117, 1255, 2289, 2562, 2621, 2876, 2882, 4016, 4020, 4930}},
		{"TestLapses", randomLapses, program.Record, []uint64{52, 489, 598}},
		{"TestRequests", randomOrders, program.Record, []uint64{404}},
		{"TestTurns", untendedTurns, program.Record, []uint64{277, 435, 553, 637}},
		{"TestTurns", unpagedTurns, program.Record, []uint64{23, 555}},
		{"TestTwins", randomTwins, program.RunTwins, []uint64{896, 3760, 3886, 3970, 4226}},
	} {
		for _, seed := range c.seeds {
			t.Run(fmt.Sprintf("%s-%d", c.test, seed), func(t *testing.T) {
				if r := c.run(t, c.random(seed)); r.Err != nil {
					t.Error(r.Err)
				}
			})
		}
	}
}

func unpagedTurns(seed uint64) *program.Program {
	p := untendedTurns(seed)
	p.Pages = false
	return p
}

func withBriefKeep(p *program.Program) *program.Program {
	p.BriefKeep = true
	return p
}

// withUsualTypes makes all types of a program patient and not opaque, as the cases of some rare seeds need.
func withUsualTypes(p *program.Program) *program.Program {
	for i := range p.Types {
		p.Types[i].Opaque, p.Types[i].Impatient = false, false
	}
	return p
}

// TestRareSeedsOfUsualTypes runs further programs that only make sim reaches, each of which has the case of its name.
func TestRareSeedsOfUsualTypes(t *testing.T) {
	for name, c := range map[string]struct {
		program *program.Program
		run     runner
	}{
		"a renewed call has the name of a clean-up":     {randomBooks(4404), program.Record},
		"a component dies inside a lock":                {randomLives(266), program.Record},
		"a firing waits behind its run":                 {randomTwins(114), program.RunTwins},
		"a cancel follows such a firing":                {randomTwins(3770), program.RunTwins},
		"a report is the last work of the twins":        {randomTwins(4752), program.RunTwins},
		"a patch leads to other work with a kept name":  {program.WithCanaries(randomRollBacks(2846)), program.Record},
		"a redo serves an event after its not_found":    {randomNextRuns(442), program.Record},
		"the probe of a schedule outlasts a deadline":   {randomTurns(863), program.Record},
		"a failed method with a call is repeated":       {program.Random(7638), program.Record},
		"a redo passes a second card before a patch":    {randomReads(961), program.Record},
		"an operator repeats a cleanup that is a call":  {randomBooks(7578), program.Record},
		"a request waits for an event that is reported": {program.RandomDeskLives(2), program.Record},
		"a cancel overtakes a park":                     {randomBooks(8706), program.Record},
		"a canceled run skips a sleep as a late step":   {randomReads(1577), program.Record},
		"a validation follows a step that has moved up": {randomReads(411), program.Record},
		"a client asks for a delegate that is parked":   {randomReads(772), program.Record},
		"an operator redoes a firing that has expired":  {randomTurns(305), program.Record},
		"a redone run asks for a run that has lapsed":   {withBriefKeep(randomNextRuns(502)), program.Record},
		"a kept answer follows a final refusal":         {program.WithCanaries(randomRollBacks(2409)), program.Record},
		"a rollback follows the stop at an old answer":  {program.WithCanaries(randomRollBacks(2725)), program.Record},
		"a resumed firing fails on the host it is on":   {randomMeters(59), program.Record},
	} {
		if r := c.run(t, withUsualTypes(c.program)); r.Err != nil {
			t.Errorf("%s: %v", name, r.Err)
		}
	}
}
