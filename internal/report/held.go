package report

import (
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A method is *held* if it has stopped after an effect or at an action that needs a fix, or if its code cannot read a value. It is parked, but keeps its actor and its caller, so no later request has passed it.

// HoldOf returns nil unless an invocation with a status and an error, which may be nil, is a held method.
func HoldOf(status engine.Status, f *engine.Failure) *engine.Hold {
	if status != engine.StatusParked {
		return nil
	}
	return f.Hold()
}

const causeOfHold = "The method stopped after an effect, so it holds its actor: later requests and its caller wait."

func adviseHeld(r *engine.Request, f *engine.Failure) *Advice {
	if h := f.Hold(); h.IsUnreadable {
		return adviseUnreadable(h)
	}
	if f.Hold().AwaitsFix {
		return &Advice{
			Act: Resume, Cause: "An action of the method needs a change of the code, so the method holds its actor: later requests and its caller wait.",
			Text: "Deploy a fix, and the method continues by itself. If the action has taken effect and must not run again, settle it first.",
		}
	}
	var a *Advice
	switch key, callee := f.AgingKey(), f.UnsettledCall(); {
	case callee != "" && callee != r.ID.String():
		a = &Advice{Act: Settle, Callee: callee, Cause: "A method that it called has an action in doubt.", Text: "Settle the call " + callee + ", or resume the method if that call has ended."}
	case f.RejectionOf(nil) != "":
		a = adviseRejected()
	case f.IsFor(engine.ReasonOpenDoubt):
		a = adviseOpenDoubt(f)
	case engine.FlagUnconfirmed.IsOn(f):
		a = adviseUnconfirmed()
	case engine.FlagUnrecorded.IsOn(f):
		a = adviseUnrecorded()
	case key != nil && !time.Now().Before(key.Until):
		a = adviseAgedKey(key)
	case f.Hold().BeginsAnew:
		a = &Advice{
			Act: Choose, Cause: "Its caller has retried a chain of tail calls, whose earlier steps would write a second time.",
			Text: "Repair the state unless those steps may write twice, and then resume with --accept new. Or skip the call.",
		}
	case f.Hold().Differs:
		a = &Advice{
			Act: Choose, Cause: "It ran again, and did not repeat a recorded effect with the same input.",
			Text: "Deploy code that matches the record, and the method continues by itself. Otherwise continue with the recorded result, or let the effect stand and do the step again.",
		}
	case f.InDoubt():
		a = &Advice{
			Act: Resume, Cause: "An action failed, but may still have taken effect.",
			Text: "Fix the cause, and resume the method: the action keeps its idempotency key. Or ask the provider what happened, and settle the action.",
		}
	default:
		a = &Advice{Act: Resume, Text: "Deploy a fix, and the method continues by itself. If the cause has passed, resume it. Otherwise end it, and keep or give up its writes."}
	}
	a.Cause = strings.TrimSpace(causeOfHold + " " + a.Cause)
	return a
}

func adviseUnreadable(h *engine.Hold) *Advice {
	a := &Advice{
		Act: Resume, Cause: "No running release can read a value of the request or its actor, so the actor waits.",
		Text: "Deploy a release that can, or declare the rename or the removal. The actor then continues by itself.",
	}
	if h.Lost != nil {
		a.Text += " To lose the values instead, resume with --accept loss."
	}
	return a
}

// Way is a way in which an operator can deal with a held method.
type Way uint8

// The ways.
const (
	RunAgain     Way = iota // a plain resume
	KeepWrites              // engine.AcceptWrites
	KeepRecorded            // engine.AcceptRecorded
	DoAnew                  // engine.AcceptNew
	LoseFields              // engine.AcceptLoss
	GiveUp                  // a skip, a forced cancel, or an error as the answer
	SetValue                // a value as the answer
	AskToEnd                // a cancel without force
)

// WayOfResume returns the way of a resume with a decision, which may be empty.
func WayOfResume(a engine.Acceptance) Way {
	return map[engine.Acceptance]Way{engine.AcceptWrites: KeepWrites, engine.AcceptRecorded: KeepRecorded, engine.AcceptNew: DoAnew, engine.AcceptLoss: LoseFields}[a]
}

// Plan says in sentences what a way does to a held method, its effects, its writes and its undos. The command line and the console both show it.
func Plan(h *engine.Hold, way Way) []string {
	if h.IsUnreadable && (h.Effects == nil || way == LoseFields) {
		return planOfUnreadable(h, way)
	}
	if way == AskToEnd {
		return []string{"A cancel does not end it, since that would leave it half done. Resume it, end it with its writes, or skip it."}
	}
	const again = "It runs again with its recorded results"
	course, writes, undos := again+", and repeats no recorded effect.", "Recorded if it succeeds: ", "Its undos run only if it ends with an error."
	switch {
	case way == KeepWrites:
		course, writes, undos = again+". If it fails again, its caller gets that error.", "Kept, even if it fails: ", "If it fails, its undos run."
	case way == GiveUp:
		course, writes, undos = "It ends with an error, and does not run again.", "Given up: ", "Its undos run."
	case way == SetValue:
		course, writes, undos = "It ends with your result, and does not run again.", "Given up: ", "Its undos do not run."
	case h.BeginsAnew && way == DoAnew:
		course = "Its chain of tail calls begins again at the first step, and records the writes and tells of each step again."
	case h.BeginsAnew:
		course = "It stops again before its first step."
	case way == KeepRecorded && h.Differs:
		course = again + ". A step with another input gets its recorded result, and an effect that the code does not reach stays."
	case way == DoAnew && h.Differs:
		course = again + ". A step with another input is done again with a new key, and the recorded effect stays too."
	}
	plan := []string{course}
	if len(h.Effects) > 0 {
		plan = append(plan, "Effects that stay: "+strings.Join(h.Effects, "; ")+".")
	}
	if len(h.Writes) > 0 {
		plan = append(plan, writes+strings.Join(h.Writes, ", ")+".")
	} else {
		plan = append(plan, "Its last attempt had written nothing when it stopped.")
	}
	if !h.HasUndos {
		undos = "It has no undos."
	}
	return append(plan, undos)
}

// planOfUnreadable is Plan for a method that has stopped before a value which its code cannot read.
func planOfUnreadable(h *engine.Hold, way Way) []string {
	switch way {
	case LoseFields:
		return []string{"It runs on code that lacks some fields.", "Lost for good, in this request and its actor: " + strings.Join(h.Lost, ", ") + "."}
	case GiveUp, SetValue, AskToEnd:
		return []string{"It ends, and does not run. The state of its actor stays as it is, so the next request may stop too."}
	default:
		return []string{"It runs again, and stops again unless a release can read the value."}
	}
}
