package methods

import (
	"slices"

	"github.com/pawl-go/pawl/internal/spec/model"
)

// The mutants of the first rule.
const (
	CallsForgotten    model.Mutant = "calls-forgotten"     // a retry makes each call without a name again
	CallsUncounted    model.Mutant = "calls-uncounted"     // equal calls have one record
	ByInputAlone      model.Mutant = "by-input-alone"      // a call with another input is a new call
	ByCountAlone      model.Mutant = "by-count-alone"      // such a call differs, without a trial
	InputIgnored      model.Mutant = "input-ignored"       // an action or a named call gets its record, whatever its input
	UnreachedIgnored  model.Mutant = "unreached-ignored"   // a method may end without coming to an effect that stands
	ReadsUnsaved      model.Mutant = "reads-unsaved"       // no read is recorded
	ReadsStay         model.Mutant = "reads-stay"          // a retry forgets no read
	EarlyReadsStay    model.Mutant = "early-reads-stay"    // it never forgets the reads before an effect
	RetryForgetsAll   model.Mutant = "retry-forgets-all"   // it always does
	BeginsUnannounced model.Mutant = "begins-unannounced"  // an action that would stand begins without a record
	NoTakeBack        model.Mutant = "no-take-back"        // a step is done anew without its undo
	UndoIsNoWayOut    model.Mutant = "undo-is-no-way-out"  // another input stops a method, also if the effect has an undo
	UndoneKeyStays    model.Mutant = "undone-key-stays"    // a step is done anew with its old key
	UnwantedStays     model.Mutant = "unwanted-stays"      // a success sends no undo for an effect that it has not reached
	OrphanIsAnswer    model.Mutant = "orphan-is-an-answer" // the retry gets the cancel of an orphan as its result
	BegunIsOrphan     model.Mutant = "begun-is-an-orphan"  // a callee that has begun is canceled with its caller's death
)

// The mutants of the second rule.
const (
	NeverHeld          model.Mutant = "never-held"           // an error after an effect discards the writes
	ErrorKeepsWrites   model.Mutant = "error-keeps-writes"   // it commits them
	HoldFreesActor     model.Mutant = "hold-frees-actor"     // later requests pass a held method
	HoldAnswersCaller  model.Mutant = "hold-answers-caller"  // the caller of a held method gets an error
	ResumeForgets      model.Mutant = "resume-forgets"       // a resume drops the recorded results
	AcceptDropsWrites  model.Mutant = "accept-drops-writes"  // an operator accepts the writes, and they are discarded
	MarkIgnored        model.Mutant = "mark-ignored"         // an action that is marked ReadStep stands
	UndoIgnored        model.Mutant = "undo-ignored"         // an effect with an undo stands
	LookupStands       model.Mutant = "lookup-stands"        // a call without an effect stands
	DoubtIsNoEffect    model.Mutant = "doubt-is-no-effect"   // an action in doubt does not stand
	FailureIsNoEffect  model.Mutant = "failure-is-no-effect" // a failed call does not stand
	NoAnswers          model.Mutant = "no-answers"           // each error after an effect holds
	AnswerDropsWrites  model.Mutant = "answer-drops-writes"  // a declared error is an answer, also with unrecorded writes
	RefusalIsAnswer    model.Mutant = "refusal-is-an-answer" // so is the refusal of a step behind an action
	CancelEndsMethod   model.Mutant = "cancel-ends-method"   // a cancel after an effect discards the writes
	CancelHolds        model.Mutant = "cancel-holds"         // it holds the method
	CancelEndsRetry    model.Mutant = "cancel-ends-retry"    // it ends a method that waits for a retry, without its code
	CancelEndsHeld     model.Mutant = "cancel-ends-held"     // it ends a held method
	CancelStopsChain   model.Mutant = "cancel-stops-chain"   // it reaches a step behind a tail call
	LoopDefersCancel   model.Mutant = "loop-defers-cancel"   // a loop of tail calls never takes it
	LaterStepUnguarded model.Mutant = "later-step-unguarded" // a bug behind a tail call ends the chain
	CallBackRecords    model.Mutant = "call-back-records"    // a call back records the writes of the waiting method
	CallBackWrites     model.Mutant = "call-back-writes"     // one that writes on top of them is not refused
	CycleBrokenAnyhow  model.Mutant = "cycle-broken-anyhow"  // a cycle is broken at any call
)

// The mutants of the rules for what meets a retry, a trial or a loop halfway.
const (
	RetryForgetsOpenInput model.Mutant = "retry-forgets-open-input"  // a retry forgets the reads before a last effect that has failed
	EarlyEndForgetsInput  model.Mutant = "early-end-forgets-input"   // an attempt that ends before a recorded effect forgets the reads before that
	CancelDecidesTrial    model.Mutant = "cancel-decides-trial"      // a trial that a cancel has cut short counts as a difference
	EachRoundTakesCancel  model.Mutant = "each-round-takes-a-cancel" // from its second round on, a loop takes a cancel at each step
)

func (w *world) breaks(m model.Mutant) bool { return slices.Contains(*w.mutants, m) }
