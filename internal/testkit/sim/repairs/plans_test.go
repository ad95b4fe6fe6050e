package repairs

import (
	"context"
	"flag"
	"fmt"
	"testing"

	"github.com/pawl-go/pawl/engine"
)

var (
	programs = flag.Int("programs", 20, "how many programs to run")
	from     = flag.Uint64("from", 1, "the seed of the first of them")
)

func TestPlans(t *testing.T) {
	t.Parallel()
	acts := map[string]int{}
	for seed := *from; seed < *from+uint64(*programs); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			for _, act := range live(t, seed, randomProgram(seed), (*life).repairOrCancel) {
				acts[act]++
			}
		})
	}
	t.Logf("%d programs have needed these acts: %v", *programs, acts)
}

// repairOrCancel cancels every sixth order that is parked after a few repairs.
func (l *life) repairOrCancel() {
	for range l.random.IntN(3) {
		l.repairOne()
	}
	if in := l.info(l.id); l.random.IntN(6) != 0 || in.Status != engine.StatusParked || !in.GivenUp || in.Outcome.Failure.AcceptPlan() != nil {
		l.repairAll()
		return
	}
	l.cancel()
}

func (l *life) cancel() {
	l.note("the operator cancels the order")
	l.acts = append(l.acts, "cancel")
	l.partner.with(func() { l.partner.hasFailed = true })
	l.must(l.operator().Cancel(context.Background(), l.id, "", false))
	l.wait()
	for i := 0; i < mostRepairs && l.partner.harm == nil && !l.info(l.id).Status.Over(); i++ { // a bug keeps the code from its clean-up
		l.repairOne()
	}
	if l.info(l.id).Status == engine.StatusDone { // the corrected code has had no step left that the cancel could end
		l.judge(engine.StatusDone)
	} else {
		l.judge(engine.StatusCanceled)
	}
}
