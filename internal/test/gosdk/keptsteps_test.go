package gosdk

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// playPatched runs a script of kept actions. In "old|new" a patch chooses between two lists with commas, once the log has its bug. The
// code reads the result of "screen", and "ship" is refused until the log says otherwise.
func (o *outsideLog) playPatched(ctx context.Context, script string) (string, error) {
	var released bool
	o.change(func() { released = o.bug })
	for step := range strings.FieldsSeq(script) {
		names, modern, hasPatch := strings.Cut(step, "|")
		if hasPatch && released && pawl.Patched(ctx, step) {
			names = modern
		}
		for name := range strings.SplitSeq(names, ",") {
			declared := pawl.KeepStep
			if name == "quote" || name == "screen" {
				declared = pawl.RepeatStep
			}
			if got, err := pawl.ActOn(ctx, name, o.request, name, declared); err != nil || name == "screen" && got != name {
				return "", err
			}
		}
	}
	return "done", nil
}

// redoUnderPatches lets a run fail at its shipment, releases the patches, and redoes the run from its quote.
func redoUnderPatches(w *pawltest.World, script string) (*outsideLog, *pawl.Future[string]) {
	o := &outsideLog{refusals: map[string]int{"ship": 1}}
	w.Host(func(app *pawl.App) { pawl.RegisterWorkflow(app, scripted, o.playPatched) })
	run := scripted.Start(w.Context(), "a", script)
	w.Advance(time.Hour)
	o.change(func() { o.bug = true })
	wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), "quote", nil))
	return o, run
}

func TestAPatchAfterARedoReplacesNoKeptStep(t *testing.T) {
	t.Parallel()
	for script, effects := range map[string]string{
		"quote pay|newpay ship":             "quote pay quote ship",
		"quote,pay|quote,newpay ship":       "quote pay quote ship",
		"quote pay|screen,newpay ship":      "quote pay quote ship",
		"quote|quote,discount mail ship":    "quote mail quote discount ship",
		"quote|newquote pay|newpay ship":    "quote pay newquote ship",
		"quote mail pay|newpay ship|parcel": "quote mail pay quote parcel",
	} {
		pawltest.Run(t, func(w *pawltest.World) {
			o, _ := redoUnderPatches(w, script)
			wantScriptDone(w)
			o.want(w, effects, 0)
		})
	}
}

// No dry pass gets past the screening, with or without the patch.
func TestARedoneRunAsksBeforeAStepThatMayReplaceAKeptStep(t *testing.T) {
	t.Parallel()
	for accept, effects := range map[pawl.Acceptance]string{
		pawl.AcceptRecorded: "quote screen pay quote screen ship",
		pawl.AcceptNew:      "quote screen pay quote screen newpay ship",
	} {
		pawltest.Run(t, func(w *pawltest.World) {
			o, run := redoUnderPatches(w, "quote screen,pay|screen,newpay ship")
			wantParkedFor(w, run, `the action "pay" ran before a redo, which kept it. The new step "newpay" may do the same work`)
			o.want(w, "quote screen pay quote screen", 1)
			wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), accept))
			wantScriptDone(w)
			o.want(w, effects, map[pawl.Acceptance]int{pawl.AcceptNew: 1}[accept])
		})
	}
}
