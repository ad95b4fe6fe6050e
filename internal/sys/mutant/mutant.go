// Package mutant holds the deliberate faults by which the checks of the
// semantics are checked: a checker that cannot fail is worth nothing. Each is
// one comparison at the place of the rule that it breaks. Without the build tag
// "mutants" [Is] is false and compiles away; with it a test sets the one that
// is active:
//
//	go test -tags mutants ./internal/engine/local -run Mutants
//
// The faults:
//
//   - PapersCancel: when a caller fails, its callee is taken out of the flow
//     also if it has begun, or has taken a tail call: half a chain is done.
//   - ReachableWithoutChain: whatever is nested in the oldest request of an
//     actor may run on it, not its chain only: two callbacks of siblings run in
//     each other's middle.
//   - EndWithoutJoin: a method that returns with a nested call out is at its
//     end: its callee continues while its caller believes all is done.
//   - NoFlushAtReentry: a re-entering invocation begins on writes of the outer one
//     that are not recorded: a retry of the outer one cannot bring them back,
//     though the inner one's outcome rests on them.
//   - TellBeforeCommit: a tell begins before its record is committed: a cut of
//     the log takes the cause and leaves the effects outside.
//   - FailureBeforeRecord: the actors of a failed worker are placed anew
//     before the failure is committed: after a cut both run.
//   - WaitForOneCallee: a retry begins when one callee of the earlier attempt has
//     ended, beside the others.
//   - ReleaseOnTailSelf: a tail call to the same actor goes to the end of the
//     actor's line: others see the middle of the chain.
//   - CompletionForgotten: an opening does not apply the outcomes that it reads: ended
//     invocations run again.
//   - FencedWriteAccepted: the engine accepts records of a failed worker.
package mutant

// Fault is one of the mutants.
type Fault uint8

// The mutants; None is the right program.
const (
	None Fault = iota
	PapersCancel
	ReachableWithoutChain
	EndWithoutJoin
	NoFlushAtReentry
	TellBeforeCommit
	FailureBeforeRecord
	WaitForOneCallee
	ReleaseOnTailSelf
	CompletionForgotten
	FencedWriteAccepted

	// Faults against the rules of the books. The programs with a bank, or their twins, refute them.
	AnyRetryRenews       // a time-out gives refused actions new keys
	FinalRefusalRenewed  // a retry and a resume renew a refusal that an effect has followed
	OnlySuccessSettles   // an invocation that fails reports no effect of its earlier repetitions
	UnreachedStays       // an effect that the step has not reached again is neither undone nor reported
	RepetitionHasNewKeys // the actions of a repeated call have new keys
	UndoneKeyStays       // a repeated call sends a key whose undo was sent
	DoubtFromCode        // an error is in doubt only if the code says so
	DelegatesBySweep     // a cancel holds for a delegate only when the sweep has reached it
	WaitersUnannounced   // a restart cuts off requests and actions that only wait
	LosersStay           // a delegate that succeeds after the first answer is neither undone nor reported
	CancelPassesOn       // a cancel of an actor that cleans up is for the next in line
	RetryForgotten       // after a restart, a cancel lets a request that waits for its next attempt run
	PlacesForgotten      // after a restore, a call of a method that has caught a cancel is refused
	ImportedUnnamed      // a restored request is listed without actor and method once it has ended
	FirstBelowMax        // the default of Backoff.Max cuts a longer First
	RestartsAreFailures  // a policy counts attempts that a restart has ended
	OfferExpires         // a question expires although an offer has come in time
	ForcedUndoLast       // after an operator's cancel, the undos go to the end of the line
	DeadlineBySweep      // a deadline holds only when the sweep has seen it

	// Faults of workflows. The programs with a bank, or their twins, refute them.
	AnswerCrossesSuspension // a run is suspended although its answer has just come
	TellRepeated            // each attempt of a run sends its tells again
	ReadRepeated            // each attempt of a run makes its read-only calls again
	WinnerForgotten         // each attempt of a run decides anew which answer was first

	// Faults of sessions that outlive their server. The scenes of package remote refute them.

	PlaceAtOnce       // the next engine does not wait for the sessions
	ListIgnored       // listed requests are delivered again
	ListedByName      // a listed request is recognised by id and step, without its record
	ListingTwice      // a worker sends its listing again over another connection
	LateSession       // a session that was given up is accepted
	LostNotCounted    // the attempts of a session that was given up are not counted
	NoAwait           // their retries do not wait for their callees
	OrphansUndecided  // orphans are cancelled without regard to the listings
	EndedAtOnce       // a cancelled request is ended as if no worker had it
	AnswersFirst      // replies precede the deliveries that were lost
	ForgetLast        // deliveries precede Forget
	NoForget          // an operator's write is not told again
	CancelNotTold     // an operator's cancel is not told again
	OnlyPausedTold    // the end of a pause is not told again
	RefusalsForgotten // deadlocks and lost callers are not told again
	WaitsForgotten    // listed waits are ignored
	NotFoundAtOnce    // a wait is answered before the call that makes its request is taken
	KeptUntilTaken    // calls that were sent to the last server are not sent again
	AgainUnordered    // they are sent again in another order
	NoNumbers         // a recorded call is performed again
	SyncAgain         // a recorded Sync is performed again
	RefusedForgotten  // every call up to the newest recorded one counts as recorded
	LookTrusted       // an outcome that an operator has overruled counts as recorded
	RecallForgotten   // an outcome counts that was posted upon one which the last server refused
	OldConnection     // the answer to a question of the last server goes to the next
	ReleaseLate       // a request begins on an idle actor before its Release is sent

	// Faults of shards. The programs on shards, or the tests of package leader, refute them.
	ShownUnconfirmed      // workers learn of a record before its parcels are confirmed
	ShownUncleared        // a parcel is delivered before the other parcels of its record have arrived
	OpensVisible          // a new leader shows its records before it has heard from the other shards
	ParcelBeforeCommit    // a parcel is sent before its record is committed
	ConfirmedBeforeCommit // a parcel is confirmed before the receiver has committed it
	ParcelTellsAgain      // each attempt sends a tell made once to another shard again
	LossUnnoticed         // a new leader does not compare its numbers
	CopiedUnpaused        // the parts of a backup have different moments

	// Faults of the places of runs. The programs whose runs take turns refute them.
	FreedBeforeUndos   // a run gives its places up while its undos or children are open
	BackfillRepeats    // a backfill replaces each ended firing, not only one that has not begun
	RedoneWithoutPlace // a run that has ended continues after a redo without a place
	TakenUnloaded      // after an opening, the places that were taken are free
	LentToAll          // all children of a run share its place
	LentOnce           // a place that comes back from a child is not lent to the next child
	NeverFreed         // a run whose undos have been open keeps its places for good

	// Faults that the programs of sim/unattended refute.
	SettledUnexamined // a settlement counts before the code has accepted it
	ActionsImpatient  // ten errors that the code has not declared park the invocation

	// Faults at the end of an attempt. The programs of sim/unkind refute them.
	UndoOvertakes    // a cancel interrupts the attempt of an action with an undo
	OvertakesUnseen  // the same, and no report says that the request may land behind its undo
	LateValueDropped // a value that comes after the time-out of its attempt does not count
	LosersOverlap    // a wait for any ends while the delegates that have lost it still work
	RepeatsReported  // an interrupted step is reported although it is safe to repeat

	// Faults of methods that fail. The programs of sim/wallets refute them.
	CallsForgotten      // the retry of a method makes its calls again
	NeverHeld           // an error after an effect discards the writes, and frees the actor
	CancelAfterEffect   // a cancel ends a method whose effect stands
	CancelStopsChain    // a cancel ends a chain of tail calls between two actors
	ReadsForgotten      // the retry of a method reads again what an effect has used
	NoTrial             // a call in another order counts as one with another input
	ActivationImpatient // the first undeclared error of Activate parks the request

	DoubtForgotten // code continues after an error in doubt, and a success drops the undo. The programs of test/doubts refute it

	LossIgnored // code runs on a value with a field that it lacks. The programs of sim/evolution refute it

	// StepsRunLate lets a replay begin new steps, and end, before it has come to its records. The programs of sim/careless refute it.
	StepsRunLate

	// Faults of a drain. The programs with rolling deployments refute them.
	DrainCutsAttempt // an attempt moves while one of its action attempts runs
	DrainKeepsHalted // a halted attempt stays until its worker leaves

	end
)

var names = [end]string{
	"none", "papers-cancel", "reachable-without-chain", "end-without-join", "no-flush-at-reentry",
	"tell-before-commit", "failure-before-record", "wait-for-one-callee", "release-on-tail-self",
	"completion-forgotten", "fenced-write-accepted",
	"any-retry-renews", "final-refusal-renewed", "only-success-settles",
	"unreached-stays", "repetition-has-new-keys", "undone-key-stays", "doubt-from-code", "delegates-by-sweep",
	"waiters-unannounced", "losers-stay", "cancel-passes-on", "retry-forgotten", "places-forgotten", "imported-unnamed",
	"first-below-max", "restarts-are-failures", "offer-expires", "forced-undo-last", "deadline-by-sweep",

	"answer-crosses-suspension", "tell-repeated", "read-repeated", "winner-forgotten",

	"place-at-once", "list-ignored", "listed-by-name", "listing-twice", "late-session", "lost-not-counted",
	"no-await", "orphans-undecided", "ended-at-once", "answers-first", "forget-last", "no-forget",
	"cancel-not-told", "only-paused-told", "refusals-forgotten", "waits-forgotten", "not-found-at-once", "kept-until-taken",
	"again-unordered", "no-numbers", "sync-again", "refused-forgotten", "look-trusted", "recall-forgotten",
	"old-connection", "release-late",

	"shown-unconfirmed", "shown-uncleared", "opens-visible", "parcel-before-commit", "confirmed-before-commit", "parcel-tells-again",
	"loss-unnoticed", "copied-unpaused",

	"freed-before-undos", "backfill-repeats", "redone-without-place", "taken-unloaded", "lent-to-all", "lent-once", "never-freed",

	"settled-unexamined", "actions-impatient",

	"undo-overtakes", "overtakes-unseen", "late-value-dropped", "losers-overlap", "repeats-reported",

	"calls-forgotten", "never-held", "cancel-after-effect", "cancel-stops-chain", "reads-forgotten", "no-trial",
	"activation-impatient",

	"doubt-forgotten",

	"loss-ignored",

	"steps-run-late",

	"drain-cuts-try", "drain-keeps-halted",
}

// String gives the mutant's name: the words of the semantics, shortened.
func (f Fault) String() string { return names[f] }

// All lists the mutants of one process, without None.
func All() []Fault { return between(None+1, AnyRetryRenews) }

// OfBooks lists the mutants of the rules of the books.
func OfBooks() []Fault { return between(AnyRetryRenews, AnswerCrossesSuspension) }

// OfWorkflows lists the mutants of workflows.
func OfWorkflows() []Fault { return between(AnswerCrossesSuspension, PlaceAtOnce) }

// OfSessions lists the mutants of sessions that outlive their server.
func OfSessions() []Fault { return between(PlaceAtOnce, ShownUnconfirmed) }

// OfShards lists the mutants of shards.
func OfShards() []Fault { return between(ShownUnconfirmed, FreedBeforeUndos) }

// OfPlaces lists the mutants of the places of runs.
func OfPlaces() []Fault { return between(FreedBeforeUndos, SettledUnexamined) }

// OfDrains lists the mutants of a drain.
func OfDrains() []Fault { return between(DrainCutsAttempt, end) }

func between(first, limit Fault) (list []Fault) {
	for f := first; f < limit; f++ {
		list = append(list, f)
	}
	return list
}
