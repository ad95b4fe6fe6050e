package rehearsal

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// inheritance is what a pass has found about a run of format 42, which has results but not their order. No new step ends in such a pass.
type inheritance struct {
	lacksTrail   bool
	firstEffect  *replay.Step // the first step for which Run.MayRepeatInherited is true, or nil
	missesResult bool         // the code has not come to all results
}

// mayRepeatResult returns the judgement for code that has such a step, and misses a result.
func mayRepeatResult(step string) Judgement {
	detail := fmt.Sprintf("the code has the new step %q, and does not reach all of the run's recorded results", step)
	return Judgement{
		Forecast: Forecast{Kind: Parks, Step: step, Reason: "the code has a new step, and no longer reaches a recorded result", Detail: detail},
		Failure:  engine.Nondeterministic(detail),
		Hint: func(to replay.Reader) engine.Hint {
			return engine.Hint{
				Fixes:    []string{"If you renamed the step, declare its former name. If you added it, put it under " + to.Patched + "."},
				Remedies: []string{to.Resume("To run the new step, although it may repeat work that is already done", "--accept new")},
			}
		},
	}
}
