package gosdk

import (
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

const chainIsStopped = "its step on purse/ann took effect, but its step on purse/bob failed"

func TestAnEndByForceAfterAnEffectIsReported(t *testing.T) {
	withPurses(t, func(w *purses) {
		payment := w.start(inTurn(adds(-100), wires(), hangs))
		w.Advance(time.Second)
		id, _ := engine.ParseID(payment.ID())
		w.must(probe.Worker(w.host.App()).Session().Operator().Cancel(w.Context(), id, "stuck", true))
		w.wantReports(`the action "wire" took effect`)
	})
}

func TestARefusalAfterATailCallIsReportedUntilARepetitionSucceeds(t *testing.T) {
	withPurses(t, func(w *purses) {
		w.scripts["pay"], w.scripts["credit"] = inTurn(adds(-100), tailCalls(bobsPurse, "credit")), inTurn(untilMended(decline), adds(100))
		run := purseOrder.Start(w.Context(), "1", "pay")
		w.Advance(90 * time.Second)
		w.wantReports(chainIsStopped) // two repetitions have failed
		w.Crash()
		w.wantReports(chainIsStopped)
		w.isMended = true
		_, err := run.Wait(w.Context())
		w.must(err)
		w.wantBooks(-100, 100, 0)
		w.wantReports()
	})
}

func TestABugAfterATailCallIsHeld(t *testing.T) {
	withPurses(t, func(w *purses) {
		w.scripts["credit"] = inTurn(untilMended(hasBug), adds(100))
		w.start(inTurn(adds(-100), tailCalls(bobsPurse, "credit")))
		id := w.held("tail call")
		w.isMended = true
		w.must(w.Admin().Resume(w.Context(), id))
		w.wantBooks(-100, 100, 0)
	})
}
