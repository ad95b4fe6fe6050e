package spec

import "fmt"

// Mutants is a set of rules that are broken on purpose, to test that the checks detect
// it.
type Mutants uint64

// The mutants. Each is a switch in the code of its rule. Three mutants of the semantics
// (a tell or an action begun before its commit, a failure acted on before it is recorded) need a
// commit index and belong to package journal.
const (
	PapersCancel          Mutants = 1 << iota // cancel applies to any runnable request without a waiting caller, and so cuts chains
	ReachableWithoutChain                     // all requests nested in the leftmost one may run, not only the chain
	EndWithoutJoin                            // a method ends before its nested calls
	NoFlushAtReentry                          // the writes of a re-entered method stay unrecorded
	WaitForOneCallee                          // a retry waits for one callee of the earlier attempt only
	ReleaseOnTailSelf                         // a tail call to the same actor goes to the end of the flow
	CompletionForgotten                       // the request stays in F after its end
	FencedWriteAccepted                       // actions of a zombie have effects
	ParkForgets                               // a parked step loses the outcomes of its calls made once
	ErrorOverRetry                            // the error of a call made once is kept when the code asks for another attempt
	OutcomeBeforeTells                        // the answer or the next step enters F before the tells of the step

	ResultForgotten    // the result of an action is not kept
	KeyWithoutStep     // an action has the key of its namesake in an earlier step
	KeyWithoutName     // the actions of a step share a key
	OneNamespace       // actions and calls made once share their names
	UndoWithValue      // undos are sent with a value too
	UndoTwice          // an operator's cancel sends the undos, and so does the end
	UndoOfRefused      // an action or call that has failed is taken back
	TailDropsUndos     // undos do not outlast their step
	SkipDropsUndos     // skipping a parked step sends no undos
	ForceDropsUndos    // a cancel by force sends no undos
	UndoBehindOthers   // undos for the failed step's own actor go to the end of F
	UndoBehindAncestor // an undo for the actor of a waiting caller waits for that caller
	QuestionIsCallee   // an open question holds up the next attempt
	QuestionIsJoined   // an open question holds up the end of the step
	WaitsBesideF       // a request that waits for an answer is no callee
	EarlyAnswerMissed  // an answer that comes before the end of the step is not seen
	NextWithoutAnswer  // the step after a question begins at once
	TwoAnswers         // a question stays open after its answer
	TailWithoutLabel   // the next step has no label
	UndoWithoutLabel   // an undo has no label

	PermitOfDead       // the permit of a lost attempt is never free
	PermitOfForced     // the permit of an attempt that was ended by force is free while its code runs
	PermitAtBeginOnly  // an attempt continues after a wait without a permit
	PermitWhileCalling // a method keeps its permit while it waits for a call
	PermitWhileActing  // a method keeps its permit while it waits for that of an action

	DoubtDropsUndo       // a refusal drops the undo, although an earlier attempt may have happened
	DoubtChangesKey      // such an action has a new key after a retry
	CutLeavesNoDoubt     // the loss of an attempt does not put its actions in doubt
	KeyWithoutGeneration // the runs of one idempotency key share the keys of their actions
	FaultSendsUndos      // an invocation that is parked for a fault of its code sends its undos
	FiringStays          // a firing that has not begun outlasts its reminder

	StopSkipsCallees // a cancel does not hold for callees
	StopReachesUndos // it holds for an undo that is nested in a marked caller
	StopCutsChain    // it ends a later step that has not begun
	StopRefusesLater // it ends the calls that are made after it
	StopDropsDoubt   // the undo of an abandoned action is dropped with a value
	TailDropsMark    // a cancel does not outlast its step
	DeferOnlyOnError // a deferred method is dropped with a value
	StopAllowsRetry  // a method that answers a cancel with a retry runs again
)

// mutantNames are the names of the semantics, in the order of the constants.
var mutantNames = []string{
	"papers-cancel", "reachable-without-chain", "end-without-join", "no-flush-at-reentry",
	"wait-for-one-callee", "release-on-tail-self", "completion-forgotten", "fenced-write-accepted",
	"park-forgets", "error-over-retry", "outcome-before-tells",
	"result-forgotten", "key-without-step", "key-without-name", "one-namespace", "undo-with-value",
	"undo-twice", "undo-of-refused", "tail-drops-undos", "skip-drops-undos", "force-drops-undos",
	"undo-behind-others", "undo-behind-ancestor", "question-is-callee", "question-is-joined", "waits-beside-f",
	"early-answer-missed", "next-without-answer", "two-answers", "tail-without-label", "undo-without-label",
	"permit-of-dead", "permit-of-forced", "permit-at-begin-only", "permit-while-calling", "permit-while-acting",
	"doubt-drops-undo", "doubt-changes-key", "cut-leaves-no-doubt", "key-without-generation", "fault-sends-undos", "firing-stays",
	"stop-skips-callees", "stop-reaches-undos", "stop-cuts-chain", "stop-refuses-later", "stop-drops-doubt", "tail-drops-mark", "defer-only-on-error",
	"stop-allows-retry",
}

// Has reports whether one of the mutants of m is in the set.
func (s Mutants) Has(m Mutants) bool { return s&m != 0 }

// AllMutants lists the single mutants.
func AllMutants() []Mutants {
	all := make([]Mutants, len(mutantNames))
	for at := range all {
		all[at] = 1 << at
	}
	return all
}

// String returns the name of a single mutant, or "none".
func (s Mutants) String() string {
	if s == 0 {
		return "none"
	}
	text := ""
	for at, name := range mutantNames {
		if s.Has(1 << at) {
			if text != "" {
				text += "+"
			}
			text += name
		}
	}
	return text
}

// ParseMutant returns the mutant with a name; "none" and "" are no mutant.
func ParseMutant(name string) (Mutants, error) {
	if name == "" || name == "none" {
		return 0, nil
	}
	for at, n := range mutantNames {
		if n == name {
			return 1 << at, nil
		}
	}
	return 0, fmt.Errorf("there is no mutant %q: use one of %v", name, mutantNames)
}
