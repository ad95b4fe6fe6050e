package repair

import (
	"reflect"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// Status says whether an invocation has stopped.
type Status uint8

// The statuses.
const (
	Open Status = iota
	Parked
	Failed
	Succeeded
)

// Record has the facts about the present step of one invocation. Its methods decode the trail once, when they first need it. So the fields
// must not change after the first call, and a Record is not safe for concurrent use.
type Record struct {
	Request *engine.Request
	// Origin gives the questions their ids. Only a Redo and its forecast look at those.
	Origin engine.Origin

	Status Status
	// Why is the reason for which the invocation is parked, or has failed.
	Why *engine.Failure
	// Ended is false for a failed tell that waits for an operator, and true for any other invocation with an outcome.
	Ended          bool
	MissedDeadline bool
	// IsEnding is true if a cancel or an operator's outcome is under way.
	IsEnding bool
	// IsCanceledForGood is true for a delegate that a cancel has ended, and that its parent cannot resume, as after a clean-up.
	IsCanceledForGood bool

	// Results are in the order of their first attempts. The pages of the trail are among them.
	Results []Result
	Undos   []Undo
	Calls   []Call

	// HasDiffered is true if a replay has differed on some release.
	HasDiffered   bool
	HasSettlement bool
	// HoldsAtMostOnce is true if such an action may have happened, also in a callee or before a tail call.
	HoldsAtMostOnce bool
	// HasPatientHost is true if code with a patient policy is up for the invocation.
	HasPatientHost bool

	derived
}

// derived has what follows from the fields of a Record. Each part is nil until it is needed.
type derived struct {
	results   map[uint64]*Result // by the ID.Hi that all attempts share
	calls     map[uint64]Call    // likewise
	undos     map[engine.ID]Undo // by what they take back
	delegates map[string]*delegate
	trail     *replay.Run
	steps     []Step
	final     map[engine.ID]bool
}

// Kind says what a Result belongs to.
type Kind uint8

// The kinds.
const (
	OfCall Kind = iota
	OfAction
	OfQuestion
	OfJoin // also of a closed question
	OfRead // also each hidden note
	OfSend
	OfSleep
	OfDelegates // the note with the names of a join's delegates
)

// Result is the recorded state of a step's newest attempt, or a note.
type Result struct {
	ID   engine.ID
	Name string
	// Outcome is nil while the step is open.
	Outcome *engine.Outcome
	// When is the time of an answer in Unix nanoseconds. It is 0 for a join that the end of its run has closed.
	When int64
	Kind Kind

	// Stands is true if the step may have an effect, and Doubt if an attempt has had no answer.
	Stands, Doubt bool
	// Failing is true for an action without an outcome whose last attempt has failed.
	Failing bool
	// Renewed is true for an error or a join that is renewed, and to which the code has not come again.
	Renewed bool
	// AtMostOnce is true for such an action, and for a call that has begun one.
	AtMostOnce bool
	// UndoDropped is true if the code has dropped the undo of the step.
	UndoDropped bool
	// NotHappened is true if an operator has settled the action in that way.
	NotHappened bool
}

// Failure returns the error of a result, or nil. Like the other methods, it accepts a nil result.
func (k *Result) Failure() *engine.Failure {
	if !k.hasEnded() {
		return nil
	}
	return k.Outcome.Failure
}

func (k *Result) hasEnded() bool { return k != nil && k.Outcome != nil }

func (k *Result) failed() bool { return k.Failure() != nil }

func (k *Result) succeeded() bool { return k.hasEnded() && k.Outcome.Failure == nil }

func (k *Result) is(kinds ...Kind) bool { return k != nil && slices.Contains(kinds, k.Kind) }

// hasAnswers reports whether k is a join with the outcomes of its delegates.
func (k *Result) hasAnswers() bool { return k.is(OfJoin) && k.succeeded() }

// Undo is the recorded undo of a step.
type Undo struct {
	*engine.Request
	// Sent is true if the end of the run has sent the undo.
	Sent bool
}

// Call describes the effects and the parked callees of a call with Once.
type Call struct {
	Key   engine.ID
	Entry rewind.Entry
	// Parked has the calls at or below this call that are or were parked.
	Parked []ParkedCall
}

// ParkedCall is such a call. HasResult is true if it has continued alone, and has left its result for the caller.
type ParkedCall struct {
	ID        engine.ID
	HasResult bool
}

// indexBy returns a map with an element for each item.
func indexBy[T, V any, K comparable](items []T, element func(*T) (K, V)) map[K]V {
	index := make(map[K]V, len(items))
	for i := range items {
		key, value := element(&items[i])
		index[key] = value
	}
	return index
}

// result returns a result by the id of any of its attempts, or nil.
func (r *Record) result(id engine.ID) *Result {
	if r.results == nil {
		r.results = indexBy(r.Results, func(k *Result) (uint64, *Result) { return k.ID.Hi, k })
	}
	return r.results[id.Hi]
}

// call returns the zero Call if nothing is known.
func (r *Record) call(id engine.ID) Call {
	if r.calls == nil {
		r.calls = indexBy(r.Calls, func(c *Call) (uint64, Call) { return c.Key.Hi, *c })
	}
	return r.calls[id.Hi]
}

// undoOf returns the zero Undo for a step without one.
func (r *Record) undoOf(step engine.ID) Undo {
	if r.undos == nil {
		r.undos = indexBy(r.Undos, func(u *Undo) (engine.ID, Undo) { return u.Undo.Of, *u })
	}
	return r.undos[step]
}

// leavesEffect reports whether something stands below a failed call.
func (r *Record) leavesEffect(call engine.ID) bool { return r.call(call).Entry.Stands() }

// selectResults returns the ids of some results.
func (r *Record) selectResults(which func(*Result) bool) (ids []engine.ID) {
	for i := range r.Results {
		if k := &r.Results[i]; which(k) {
			ids = append(ids, k.ID)
		}
	}
	return ids
}

// Trail returns the recorded order of a run's steps. It is empty for a method, and if it cannot be read.
func (r *Record) Trail() *replay.Run {
	if r.trail == nil {
		r.trail, _ = replay.Load(func(id engine.ID) *engine.Outcome {
			if k := r.result(id); k != nil {
				return k.Outcome
			}
			return nil
		})
	}
	return r.trail
}

// Decode does the longer part of planning a resume, for a caller that holds no lock yet.
func (r *Record) Decode() { r.final = r.findFinalRefusals() }

// Reuse takes over what an earlier record has decoded, if the facts are still the same. The earlier record may be nil.
func (r *Record) Reuse(earlier *Record) {
	if earlier == nil || !slices.Equal(r.Results, earlier.Results) {
		return
	}
	present := *r
	if present.Results, present.derived = earlier.Results, earlier.derived; reflect.DeepEqual(&present, earlier) {
		*r = present
	}
}

// hasTrail is false for a method, and for a run of format 42.
func (r *Record) hasTrail() bool { return r.result(replay.PageID(0)) != nil }

// hasResults reports whether a run has recorded more than its trail, its labels and its waivers.
func (r *Record) hasResults() bool {
	waivers := map[engine.ID]bool{}
	for n := 0; r.result(replay.WaiverID(r.Request, n)) != nil; n++ {
		waivers[replay.WaiverID(r.Request, n)] = true
	}
	return slices.ContainsFunc(r.Results, func(k Result) bool { return !replay.IsPage(k.ID) && !engine.IsLabelNote(k.ID) && !waivers[k.ID] })
}

// LacksOrder reports whether a run of format 42 has left results, but not the order of its steps.
func (r *Record) LacksOrder() bool { return r.Request.IsRun() && r.Trail().Fresh() && r.hasResults() }

func (r *Record) hasStopped() bool { return r.Status == Parked || r.Status == Failed }

func (r *Record) isParked() bool { return r.Status == Parked && r.Why != nil }

// asksForChoices reports whether the run is parked until an operator decides on some steps.
func (r *Record) asksForChoices() bool { return r.isParked() && r.Why.Undeclared() != nil }

func (r *Record) hasMadeTailCall() bool { return r.Request.Step > 1 }
