package gosdk

import (
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// A chain of tail calls whose failure has undone an earlier step begins anew when its caller retries.

func TestAChainThatBeginsAnewDoesNotWriteTwice(t *testing.T) {
	wire, book := wires(purseRefund.Undo()), tailCalls(annsPurse, "book")
	for name, scripts := range map[string]map[string]purseScript{
		"the step with the undo has written": {"pay": inTurn(adds(-100), wire, book)},
		"a step before it has written":       {"pay": inTurn(adds(-100), tailCalls(annsPurse, "wire")), "wire": inTurn(wire, book)},
	} {
		t.Run(name, func(t *testing.T) {
			withPurses(t, func(w *purses) {
				w.scripts = scripts
				w.scripts["book"] = untilMended(decline)
				run := purseOrder.Start(w.Context(), "1", "pay")
				w.Advance(time.Second)
				w.isMended = true
				w.Crash()
				w.Advance(time.Hour)
				w.wantBooks(-100, 0, 0)
				id := w.held("purse/ann")

				w.must(w.Admin().Resume(w.Context(), id))
				w.Crash()
				w.wantBooks(-100, 0, 0)

				w.scripts["pay"] = inTurn(wire, book) // as if the operator had repaired the state
				w.must(w.Admin().ResumeAccepting(w.Context(), w.held("purse/ann"), pawl.AcceptNew))
				_, err := run.Wait(w.Context())
				w.must(err)
				w.wantBooks(-100, 0, 100)
			})
		})
	}
}

// The second repetition skips the step that has written, and its failure makes the third one begin anew.
func TestAChainRemembersTheWritesOfSkippedSteps(t *testing.T) {
	withPurses(t, func(w *purses) {
		w.scripts["pay"] = inTurn(adds(-100), tailCalls(annsPurse, "wire"))
		w.scripts["wire"] = inTurn(untilMended(decline), wires(purseRefund.Undo()), tailCalls(annsPurse, "book"))
		w.scripts["book"] = decline
		purseOrder.Start(w.Context(), "1", "pay")
		w.Advance(time.Second)
		w.isMended = true
		w.Advance(time.Hour)
		w.wantBooks(-100, 0, 0)
		w.held("purse/ann")
	})
}

func TestAChainWithoutStandingWritesBeginsAnew(t *testing.T) {
	book := tailCalls(annsPurse, "book")
	for name, c := range map[string]struct {
		pay, book purseScript
	}{
		"only the last step writes":     {inTurn(wires(purseRefund.Undo()), book), inTurn(untilMended(decline), adds(-100))},
		"an undo takes the writes back": {inTurn(adds(-100), wires(purseRefund.Undo()), calls(bobsPurse, "", pawl.Undo(annsPurse, (*purse).Add, 100)), book), untilMended(decline)},
	} {
		t.Run(name, func(t *testing.T) {
			withPurses(t, func(w *purses) {
				w.scripts["pay"], w.scripts["book"] = c.pay, c.book
				run := purseOrder.Start(w.Context(), "1", "pay")
				w.Advance(90 * time.Second)
				w.isMended = true
				_, err := run.Wait(w.Context())
				w.must(err)
				w.wantBooks(-100, 0, 100)
			})
		})
	}
}
