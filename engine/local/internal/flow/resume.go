package flow

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/edition"
	"github.com/pawl-go/pawl/internal/replay"
)

// The resume of a parked run of edition 2 continues: it renews the steps that have no answer, and no refusal. If a bug parks the run again
// where it was, a refusal may be the cause, and the next resume renews those that are not final, as each resume does in edition 1.

// resumedAt is the id of the note that has the place of a run at its last resume.
var resumedAt = engine.Derive("resumed at")

// place returns a digest of the tries that p has on record.
func (p *Pending) place() string {
	var sum uint64
	for i := range p.Keeps {
		if k := &p.Keeps[i]; k.kind != keptRead {
			sum += k.ID.Hi ^ k.ID.Lo
		}
	}
	return fmt.Sprint(sum)
}

// continues reports whether a resume of p renews no refusal.
func (p *Pending) continues() bool {
	if p.Status != Parked || p.End == nil || !p.Edition().Has(edition.StopIsPause) || !p.hasTrail() {
		return false
	}
	return !p.stopsAgain(p.End.Outcome.Failure)
}

// stopsAgain reports whether a bug parks p where its last resume has found it.
func (p *Pending) stopsAgain(why *engine.Failure) bool {
	last := p.KeptOf(resumedAt)
	return last != nil && p.mayBeParkedByRefusal(why) && string(last.Outcome.Value) == p.place()
}

// WarningOfRenewals adds to the reason for which p is parked that its next resume repeats refused steps, if that is so.
func (p *Pending) WarningOfRenewals(why *engine.Failure) *engine.Failure {
	if !p.stopsAgain(why) {
		return why
	}
	warned := *why
	first, rest, _ := strings.Cut(why.Message, "\n")
	warned.Message = strings.TrimSpace(first + ". A resume has not helped, so the next resume also repeats refused steps: read its plan first\n" + rest)
	return &warned
}

// hasOpenRefusal reports whether stay has a refusal that is not final, which a second resume would renew.
func (p *Pending) hasOpenRefusal(stay []engine.ID) bool {
	final := engine.SetOf(p.finalRefusals())
	return slices.ContainsFunc(stay, func(id engine.ID) bool {
		k := p.KeptOf(id)
		if k.kind == keptJoin && k.succeeded() {
			_, hasRefusal := p.unansweredIn(k)
			return hasRefusal && !final[id] && !k.renewed
		}
		return k.kind != keptJoin && !final[id] && !k.again
	})
}

func (p *Pending) mayBeParkedByRefusal(why *engine.Failure) bool {
	isUnanswered := func(k Kept) bool { return k.doubt && k.Outcome == nil && k.failing != nil }
	return !why.AwaitsRelease() && !why.PassesParked() && why.Undeclared() == nil && !slices.ContainsFunc(p.Keeps, isUnanswered)
}

// StayAtResume returns the entries that an operator's resume does not renew.
func (p *Pending) StayAtResume() []engine.ID {
	if p.continues() || p.Status == Parked && p.End != nil && p.End.Outcome.Failure.RenewsNothing() {
		return p.stayToContinue()
	}
	return p.finalRefusals()
}

func (p *Pending) stayToContinue() []engine.ID {
	final, blocking := engine.SetOf(p.finalRefusals()), p.blockingRefusals()
	return slices.DeleteFunc(p.Unrenewed(), func(id engine.ID) bool {
		switch k := p.KeptOf(id); {
		case final[id]:
			return false
		case blocking[id], p.isUnanswered(k, p.End.Outcome.Failure):
			return true
		case k.kind == keptJoin && k.succeeded():
			unanswered, _ := p.unansweredIn(k)
			return unanswered != nil
		default:
			return !k.failed() || k.doubt && !p.End.Outcome.Failure.AwaitsRelease() || p.isNoAnswer(k.Outcome.Failure)
		}
	})
}

// blockingRefusals returns the refusals that may keep the replay of a parked run from its recorded steps: those of added steps.
func (p *Pending) blockingRefusals() map[engine.ID]bool {
	why := p.End.Outcome.Failure
	if _, differs := why.DiffersAt(); !differs && why.Undeclared() == nil {
		return nil
	}
	return engine.SetOf(p.Trail().RefusalsInPlace())
}

// isNoAnswer reports whether the error of a step is a part of the stop of p: the step is parked itself, or p has passed on its bug.
func (p *Pending) isNoAnswer(f *engine.Failure) bool {
	if _, hasPlainLink := f.ParkedCalls(); f.PassesParked() {
		return !hasPlainLink
	}
	why := p.End.Outcome.Failure
	return f.Is(engine.CodeUndeclared) || replay.StopsRun(f) || !why.AwaitsRelease() && !isRefusal(f) && carries(why, f)
}

// isRefusal reports whether the application has decided on an error.
func isRefusal(f *engine.Failure) bool {
	isOther := func(cause *engine.Failure) bool { return cause.Kind != engine.FailureApp || cause.Code == "" }
	return f.Kind == engine.FailureApp && (f.Code != "" || !slices.ContainsFunc(f.Causes, isOther))
}

// unansweredIn returns the delegates of a join whose errors are no answers, and whether the join has other errors.
func (p *Pending) unansweredIn(join *Kept) (names []string, hasOthers bool) {
	answers, _ := engine.DecodeAnswers(join.Outcome.Value) // the engine has encoded them
	for _, a := range answers {
		if a.Failure != nil && p.isNoAnswer(a.Failure) {
			names = append(names, a.Name)
		} else if a.Failure != nil {
			hasOthers = true
		}
	}
	return names, hasOthers
}

// renewedOnly returns the id of the note that lists the delegates for which a join is renewed. Without the note these are all failed ones.
func renewedOnly(join engine.ID) engine.ID { return engine.Derive("renewed only", join.String()) }

// KeepsError reports whether such a note leaves a delegate out.
func (p *Pending) KeepsError(join engine.ID, delegate string) bool {
	var names []string
	k := p.KeptOf(renewedOnly(join))
	return k != nil && json.Unmarshal(k.Outcome.Value, &names) == nil && !slices.Contains(names, delegate)
}

// resumeNotes returns the notes of a resume that keeps some entries.
func (p *Pending) resumeNotes(stay []engine.ID) (notes []engine.Result) {
	if !p.continues() {
		return nil
	}
	stays, blocking := engine.SetOf(stay), p.blockingRefusals()
	if p.mayBeParkedByRefusal(p.End.Outcome.Failure) && p.hasOpenRefusal(stay) {
		notes = append(notes, engine.Result{ID: resumedAt, Outcome: engine.Outcome{Value: []byte(p.place())}})
	}
	for i := range p.Keeps {
		if k := &p.Keeps[i]; k.kind == keptJoin && k.succeeded() && !k.renewed && !stays[k.ID] && !blocking[k.ID] {
			if names, hasOthers := p.unansweredIn(k); hasOthers {
				list, _ := json.Marshal(names) // texts always encode
				notes = append(notes, engine.Result{ID: renewedOnly(k.ID), Outcome: engine.Outcome{Value: list}})
			}
		}
	}
	return notes
}

// WriteResumeNotes adds those notes to the record of the resume.
func (f *Flow) WriteResumeNotes(w *record.Encoder, p *Pending, stay []engine.ID) {
	for _, note := range p.resumeNotes(stay) {
		w.Progress(record.OpWorkflow, record.NoteOp(p.Request.ID, &note, f.Now()))
	}
}

// stayAtRejoin is StayAtResume for a call that rejoins its caller. An operator may have settled its actions.
func (p *Pending) stayAtRejoin() []engine.ID {
	stay := p.StayAtResume()
	if p.Status == Parked && (!p.mayBeParkedByRefusal(p.End.Outcome.Failure) || p.hasSettlement()) {
		stay = p.stayToContinue()
	}
	return slices.DeleteFunc(stay, func(id engine.ID) bool {
		k := p.KeptOf(id)
		return k.failed() && k.Outcome.Failure.Message == notHappened
	})
}
