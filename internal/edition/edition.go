// Package edition has the table of the rules of each edition. Other code asks whether an edition has a rule, and compares no numbers.
// docs/reference/editions.md describes what happens without each rule.
package edition

// Number is the number of an edition. Zero stands for a build that knows no editions, which has the rules of edition 1.
type Number uint8

// Rule is a behaviour that an edition has introduced, and that all later editions keep. The values are not stored.
type Rule uint8

// The rules. Those of replays and repairs follow the edition of the run, and the others follow the edition of the code.
const (
	Recorded          Rule = iota // the engine stores the edition with each run, which needs format 45
	ProvenReplay                  // a replay differs unless dry passes show that it fits, and a bug parks its run
	SessionIsRelease              // a process without a version counts as a release of its own
	PlannedAcceptance             // an operator's acceptance covers only the differences in its plan
	RepairsAsk                    // going back asks about each step of which nothing is declared
	StopIsPause                   // a run is parked and resumed together with its callees, and a resume renews no refusal
	CancelCleansUp                // a canceled run is parked if its code cannot come to its clean-up
	DeclaredRefusals              // only a declared error is a refusal, and a refusal stays once an effect has followed it
	KeptDoubt                     // an action that may have happened gives an error in doubt, and is reported at the end
	Policies                      // policies may be patient or the default, are checked, and report an action in trouble
	ProgressEndsTry               // saving progress fails once the try is over
	WholeValues                   // saved progress and the values of an undo lose no member
	AnsweredRequests              // the sender of a request learns of its rejection, and operators of a request that no code takes
	LastingEventKeys              // the key of an event holds for as long as its run is open
	OrderedNextRuns               // the next run waits for the undos of its predecessor, and does not follow a cancel
	WordedErrors                  // the SDKs get Pawl's errors in the words of their language
	ExactReplay                   // a run that begins under this edition takes no step late, and passes over no record
	Patient                       // the default policy is patient
	LentPlaces                    // a run lends its place under a limit on open runs to one descendant at a time
	AtMostOnce                    // an action can be declared to happen at most once
	TriesFinish                   // an undo does not overtake its action, and a value that the code has not got is undone or reported
	LateEndings                   // the ending of a try counts after its time-out, if the code has not noticed that time-out
	LongerWaits                   // the wait that a server names only lengthens the wait of the policy
	SchedulesInActs               // the code of a workflow cannot list or pause schedules without a record
	OwnInputs                     // each try gets its own copy of the input
	StrictSettlements             // a settled refusal needs a code that the program declares, and a settled value exactly the members of its type
	StatedKeyLife                 // the stated life of a key also holds for an action that has saved progress
	DeclaredAnswers               // a declared error fails a run, any other error parks the run, and a release then tries its step again
	StartReplies                  // a run can ask whether its start has begun a run, and a dropped start about which nobody asks leaves a report
	OwnRuns                       // the key of a start has one input, and a handle neither describes nor cancels a later run
	WaitsOutlastParks             // a run that waits for another run continues waiting while that run is parked
	MethodsMove                   // a method that waits for a retry runs again on the current release, also without ActionsOnly
	FallBacksAsk                  // a redo asks before it tries a refused step again whose fall-back it may keep
	WholeInAnyCodec               // with a codec of the application, a recorded value loses no member; without this rule only a renamed field counts
	LosersEnd                     // a wait for any ends when the delegates that have lost it have ended
	QuietRepeats                  // a step that is safe to repeat leaves no report if it is interrupted, or if the code does not get its value
	ChainsResume                  // each other release tries the firing of a one-time reminder that a bug has ended
	PatientActivation             // an undeclared error of Activate is retried for some minutes, if it would park the request
	PartlyDone                    // a method that fails and leaves a part of its work behind is reported, and not only logged
	rules
)

// since has the first edition of each rule.
var since = [rules]Number{
	Recorded:          2,
	ProvenReplay:      2,
	SessionIsRelease:  2,
	PlannedAcceptance: 2,
	RepairsAsk:        2,
	StopIsPause:       2,
	CancelCleansUp:    2,
	DeclaredRefusals:  2,
	KeptDoubt:         2,
	Policies:          2,
	ProgressEndsTry:   2,
	WholeValues:       2,
	AnsweredRequests:  2,
	LastingEventKeys:  2,
	OrderedNextRuns:   2,
	WordedErrors:      2,
	ExactReplay:       3,
	Patient:           3,
	LentPlaces:        3,
	AtMostOnce:        2,
	TriesFinish:       3,
	LateEndings:       3,
	LongerWaits:       3,
	SchedulesInActs:   3,
	OwnInputs:         3,
	StrictSettlements: 3,
	StatedKeyLife:     3,
	DeclaredAnswers:   3,
	StartReplies:      3,
	MethodsMove:       3,
	FallBacksAsk:      3,
	OwnRuns:           3,
	WholeInAnyCodec:   3,
	WaitsOutlastParks: 3,
	LosersEnd:         3,
	QuietRepeats:      3,
	ChainsResume:      3,
	PatientActivation: 3,
	PartlyDone:        3,
}

// Has reports whether the edition has a rule.
func (n Number) Has(r Rule) bool { return since[r] > 0 }
