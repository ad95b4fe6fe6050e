package repair

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The resume of a parked run continues: it renews the steps that have no answer, and no refusal. If a bug parks the run again
// where it was, a refusal may be the cause, and the next resume renews those that are not final.

func (r *Record) stayAtResume() []engine.ID {
	if r.continues() || r.isParked() && r.Why.RenewsNothing() {
		return r.stayToContinue()
	}
	return r.FinalRefusals()
}

// continues reports whether a resume renews no refusal.
func (r *Record) continues() bool {
	isPaused := r.isParked() && r.hasTrail()
	return isPaused && !r.stopsAgain(r.Why)
}

// isRenewable reports whether a resume changes a result that is not in Plan.Stay.
func (k *Result) isRenewable() bool {
	hasOpenAttempt := k.Doubt || k.Failing
	return k.failed() || hasOpenAttempt || k.Kind == OfJoin
}

func (r *Record) stayToContinue() []engine.ID {
	blocking := r.blockingRefusals()
	return r.selectResults(func(k *Result) bool {
		return k.isRenewable() && (r.isAnswer(k, blocking) || r.isFinal(k))
	})
}

// isAnswer reports whether a parked run can continue with a renewable result as it is.
func (r *Record) isAnswer(k *Result, blocking map[engine.ID]bool) bool {
	switch {
	case blocking[k.ID], r.isUndeclaredError(k, r.Why):
		return false
	case k.hasAnswers():
		stopped, _ := r.stoppedIn(k)
		return stopped == nil
	case !k.failed(), k.Doubt && !r.Why.AwaitsRelease():
		return false
	}
	return !r.isPartOfStop(k.ID, k.Failure())
}

// stayAtRejoin differs from stayAtResume in that an operator may have settled the actions of the call.
func (r *Record) stayAtRejoin() []engine.ID {
	stay := r.stayAtResume()
	if r.isParked() && (!r.mayBeParkedByRefusal(r.Why) || r.HasSettlement) {
		stay = r.stayToContinue()
	}
	return slices.DeleteFunc(stay, func(id engine.ID) bool { return r.result(id).NotHappened })
}

func (r *Record) stayOnRelease() []engine.ID {
	renewed := engine.SetOf(r.TriedOnRelease(r.Why))
	return r.selectResults(func(k *Result) bool { return k.isRenewable() && !renewed[k.ID] })
}

// TriedOnRelease returns the actions that a new release tries again by itself if the run is parked for a reason: those with an undeclared
// error that no effect has followed.
func (r *Record) TriedOnRelease(why *engine.Failure) []engine.ID {
	if !why.ParksRun() {
		return nil
	}
	return r.selectResults(func(k *Result) bool { return k.is(OfAction) && r.isUndeclaredError(k, why) && !r.isFinal(k) })
}

// resumedAt is the id of the note that has the place of a run at its last resume.
var resumedAt = engine.Derive("resumed at")

// place returns a digest of the attempts that are on record.
func (r *Record) place() string {
	var sum uint64
	for i := range r.Results {
		if k := &r.Results[i]; k.Kind != OfRead {
			sum += k.ID.Hi ^ k.ID.Lo
		}
	}
	return fmt.Sprint(sum)
}

// stopsAgain reports whether a bug parks the run where its last resume has found it.
func (r *Record) stopsAgain(why *engine.Failure) bool {
	last := r.result(resumedAt)
	return last != nil && r.mayBeParkedByRefusal(why) && string(last.Outcome.Value) == r.place()
}

// Advise completes the reason for which a run is about to be parked, if a plain resume would not help, or would repeat refused steps.
func (r *Record) Advise(why *engine.Failure) *engine.Failure {
	if why = r.askAboutStalls(why); !r.stopsAgain(why) {
		return why
	}
	warned := *engine.Hint{}.Put(why) // its fix was a plain resume
	first, rest, _ := strings.Cut(why.Message, "\n")
	warned.Message = strings.TrimSpace(first + ". A resume did not help, so the next resume also repeats the steps that failed with declared errors: read its plan first\n" + rest)
	return &warned
}

// isOpenRefusal reports whether a second resume would renew a result that the first resume keeps.
func (r *Record) isOpenRefusal(id engine.ID) bool {
	k := r.result(id)
	hasRefusal := k.Kind != OfJoin
	if k.hasAnswers() {
		_, hasRefusal = r.stoppedIn(k)
	}
	return hasRefusal && !k.Renewed && !r.isFinal(k)
}

// RenewedOnly returns the id of the note with the JSON list of the delegates for which a join is renewed. Without the note these are all failed ones.
func RenewedOnly(join engine.ID) engine.ID { return engine.Derive("renewed only", join.String()) }

// resumeNotes returns the notes of a resume that keeps some results.
func (r *Record) resumeNotes(stay []engine.ID) (notes []engine.Result) {
	if !r.continues() {
		return nil
	}
	if r.mayBeParkedByRefusal(r.Why) && slices.ContainsFunc(stay, r.isOpenRefusal) {
		notes = append(notes, engine.Result{ID: resumedAt, Outcome: engine.Outcome{Value: []byte(r.place())}})
	}
	stays, blocking := engine.SetOf(stay), r.blockingRefusals()
	isRenewedJoin := func(k *Result) bool { return k.hasAnswers() && !k.Renewed && !stays[k.ID] }
	for _, join := range r.selectResults(isRenewedJoin) {
		if names, hasRefusal := r.stoppedIn(r.result(join)); hasRefusal && !blocking[join] {
			list, _ := json.Marshal(names) // texts always encode
			notes = append(notes, engine.Result{ID: RenewedOnly(join), Outcome: engine.Outcome{Value: list}})
		}
	}
	return notes
}
