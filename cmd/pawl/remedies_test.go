package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/rules/replay"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

func parkedWith(f *engine.Failure) *v1.Invocation {
	in := &v1.Invocation{Error: &v1.Problem{Detail: f.Message}}
	in.Status = engine.StatusParked
	for _, cause := range f.Causes {
		in.Error.Causes = append(in.Error.Causes, &v1.Problem{Code: engine.Code(cause.Code), Detail: cause.Message})
	}
	return in
}

func TestRemediesComeWithCommandsToPaste(t *testing.T) {
	conflict := &replay.Conflict{Step: &replay.Step{Name: "charge", Unique: "charge"}, Reason: replay.InputDiffers}
	hint := conflict.Hint(replay.Reader{Spelling: wording.SpellingOf("python"), Run: "order/a b"})
	const want = `

Likeliest fix:
  Changed the value?  Keep the old one for open runs, under pawl.patched().
  Is it a time or a random value?  Use pawl.now() or pawl.random(); this run then needs pawl runs resume.

Other options:
  - To continue with the recorded result, without running the step again:
      pawl runs resume 'order/a b' --accept recorded --dry-run
  - If the recorded input was wrong, redo the run from this step:
      pawl runs redo 'order/a b' --from charge --dry-run
  - To run the step AGAIN with the new input, without undoing the first one:
      pawl runs resume 'order/a b' --accept new --dry-run
  - If the recorded input contains the machine's time or a random value, no code can produce it again. Fix the
    code, and then use --accept recorded.

With --dry-run, a command only prints its plan. Read the plan, and then run the command without that flag.`
	if diff := cmp.Diff(want, remediesOf(parkedWith(hint.Put(replay.Parking(conflict))), "")); diff != "" {
		t.Error(diff)
	}
}
