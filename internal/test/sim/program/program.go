// Package program runs random programs on the real dispatcher and the real local engine,
// with failures where a seed puts them, and checks the resulting state.
//
//	p := program.Random(seed)
//	r := program.Run(t, p)         // r.Err says what went wrong, nil if nothing did
//	p = program.Shrink(t, p)       // the smallest program found that still fails
//
// A [Program] is a value: actors of some types, scripts for their methods,
// workers that host the types, clients that call, and failures at numbered
// steps. It runs in virtual time, on a simulated disk; every goroutine stops
// before and after each step that can fail ([sim.Watch], [sim.Gates]), and the
// program's seed picks which continues. So a run repeats exactly, and a failing
// seed can be made smaller.
//
// # Checks
//
// Each step of a script writes its identity into its actor's log, with all it has told,
// called and been answered, as its last act. At the end, when the flow has drained (after
// one more crash, for half of the programs):
//
//   - no step of an invocation is in a log twice, and none twice over all actors;
//   - each answer that a client or a completed step received, in any life, is in the log of
//     the actor that gave it;
//   - each tell and each reminder of a step that counts was run once, and so was
//     each tell that a client was told of;
//   - all writes of a step that counts are there, and none of any other;
//   - nothing is left pending, scheduled or parked.
//
// Invocations that an operator has cancelled or purged end with an error, as may callers that
// pass that error on. A purged actor must not come back. Wherever a check accepts less, it counts an [Exemption].
//
// While it runs: two invocations do not run code on one actor at once, no
// attempt begins while something nested in its invocation runs, or after its
// outcome is in the log. A program that does not end within a number of
// steps and a span of virtual time is an error that says how far it got.
//
// # The books
//
// A program of [RandomBooks] also has actions, undos, policies, limits, questions, offers, delegates,
// deferred methods, deadlines and cancels. Its actions charge a bank, which refuses, loses answers and
// answers late by the seed. The bank knows which charges stand for each debt, and the run is checked against it by the
// rules in docs/internals/books.md. [RunTwins] makes two runs of one such program, with and without restarts
// at moments when every invocation waits: nobody may see a difference. A feature of Pawl is not done until it
// is a verb of these programs.
//
// A program of [RandomWorkflows] has workflows beside all that. Every attempt of a run must get what the earlier attempts
// have received, and its tells, calls and reads happen once. In twins, the runs of one program are suspended, and those of the
// other stay in memory. Every acknowledged offer or answer to a run is received once, still waits, or is reported.
// With [WithReplies] and [WithDesks] that also holds for batches and for runs that follow each other, and every request gets one reply.
// Those runs meet releases and repairs in [RandomDeskLives], and have twins in [RandomDeskTwin].
//
// With [WithOrders] runs make requests to other runs, as steps and inside actions. Each request ends, and no undo overtakes its effect.
//
// With [WithDigests] runs that follow each other share a lock, and poll jobs that an undo stops or whose progress an operator clears.
// With [WithStreams] clients follow the logs of such runs.
//
// With [WithTurns] and [WithLimitedRuns] runs wait for places, under limits on open runs and in schedules that do not overlap. The world never
// sees more open runs than a limit allows, and at the end new runs can fill all places.
//
// With [WithFees] each kind of start begins runs, whose inputs meet other builds in [WithQuickReleases]. No start and no field is dropped in silence.
//
// With [WithBaskets] a client erases the runs of a customer by their label, also across a crash. That customer's data is gone, and nobody else's.
//
// With [WithMeters] chains of reminders panic on one release. Another release resumes each, unless its reminder was removed meanwhile.
//
// With [WithLots] a client searches indexes of several fields while another one writes. Each page fits a model of the actors.
//
// With [WithBills] a debt spans several calls. With [WithReleases] the runs meet a random walk over builds with random edits,
// with and without versions, and side by side. No debt is paid twice, and a run is parked only while no release that fits is up.
// With [WithLapses] the program runs again after the end of Keep, with new keys, and once more on a backup, with the keys that were lost.
// With [WithReader] a client asks every kind of query meanwhile, among values and times at their limits.
//
// # Several processes
//
// A program of [RandomLeaders] runs on package leader, with a log, a shelf and a network in
// memory. Leaders die, hang and resign at random events, all processes move to a restored backup, and the checks are the same. In
// addition a worker that has not failed keeps its session and repeats no step, and a read
// finds every write before it. Goroutines do not stop at gates there, so a seed repeats the
// program and its failures, but not every detail of a run.
//
// With [WithInbox] a busy actor drops duplicates by a map, and no read misses a key of that actor or of an operator.
//
// [WithShards] gives such a program groups and several logs, whose leaders also lose the lines between them. [RunShardTwins] compares
// it with the same program on one log, and [RandomCauses] checks that tells come before all that their step has caused. A restore
// divides the logs, and [WithGrowth] lets a program go from one log to six shards.
package program

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/queue"
)

// Program is the input of a run. It is a tree of scripts, so that it ends.
type Program struct {
	Seed       uint64           // of the schedule, the disk and the backoffs
	Durability queue.Durability // queue.Disk, or else queue.Process
	// Ordered: actors call only those behind them, or their callers: there are no
	// deadlocks.
	Ordered   bool
	Types     []Type
	Workers   [][]int // the indexes of the types that each hosts
	Actors    []engine.Actor
	Scripts   []Script // children stand behind their parents
	Clients   [][]Request
	Failures  []Failure // by step
	Leaders   bool      // it runs on several processes: see RandomLeaders
	Shards    int       // with Leaders: the number of logs; 0 for one log without groups. See WithShards
	Causes    bool      // the order of its tells is checked: see RandomCauses
	SlowShelf bool      // with Leaders: the shelf takes time, and the cache is tiny
	LastCrash bool      // the process dies once more when all has drained
	MostSteps int       // bounds the schedule; 0 for the default. A smaller program that never ends would slow down Shrink

	Lapses bool // it runs again after the end of Keep, and after a restore: see WithLapses

	Apart Apart // empty unless it stores its values apart: see WithLargeValues

	Declares bool // an operator's redo has choices: see WithDeclarations

	Bank    bool     // the scripts use all features: see RandomBooks
	Calm    bool     // the schedule takes no time, and has a fixed order: see RunTwins
	Rests   bool     // an attempt rests whenever its action waits
	Pages   bool     // tells and timers go to disk as soon as there are two, and runs wake one by one
	Cramped bool     // the engine has memory for only one run of each workflow
	Ahead   bool     // the sweep reads ahead
	Moments []Moment // the troubles that happen at a time

	Walk       []int // the build of each release; nil for one release. See WithReleases
	Versions   Versions
	SideBySide bool // the second release runs beside the first
	RollsBack  bool // an operator makes each release current that comes back, and a host of the former release stays

	ClientsHaveVersion bool // that of the first build

	Replies      bool // its runs reply to their events: see WithReplies
	DeskOperator bool // an operator resumes its desks
	DeskRepairs  bool // they also fail, and the operator redoes them
	Forgets      bool // the engine keeps no outcome in its journal, but only those of runs in its ledger
	LateSweeps   bool // the sweep lags, as it does with a bank, and now and then has to postpone work

	RehearsesLess bool // it has so many open runs that the usual rehearsals would take most of its time
	BriefKeep     bool // its digests keep their ids for less time than their undos take: see WithDigests
	Streams       bool // its subscriptions write to their logs: see WithStreams

	OpenRuns  map[string]*engine.Limit // by workflow; workflows that share their places have the same pointer. See WithTurns
	Schedules []engine.Reminder        // whose runs take turns
	// TendsSchedules lets the client pause, trigger and backfill the Schedules.
	TendsSchedules bool
	LateLimits     bool // the first build has none of OpenRuns

	Linger time.Duration // the time for which a run of a workflow waits in memory; 0 for the default
}

// Moment is a trouble that happens at a time, once nothing runs.
type Moment struct {
	At time.Duration // from the beginning of the run
	Trouble
	Down time.Duration // the time for which a restart or a crash keeps the process down

	do func() error // takes the place of the trouble
}

// Type is an actor type.
type Type struct {
	Name  string
	Pass  bool // a retry goes to the end of the flow
	Early bool // it has the option ActionsOnly
	Limit bool // its scripts are under methodLimit

	Opaque    bool // see dispatch.Type; never true for a workflow
	Impatient bool // its actions are not patient

	Timeout  time.Duration // of an attempt; 0 for none
	Workflow bool          // its scripts are the steps of runs
}

// Script is the code of one method call.
type Script struct {
	Actor   int // by index
	Acts    []Act
	End     End
	Next    int              // of a tail call: the script
	Again   int              // attempts that ask for another one first
	After   time.Duration    // and after which time
	Locks   bool             // a run does its acts under a lock
	Loops   int              // the number of times that a run repeats the acts, with the same names
	Changes [builds][]Change // that have made the stretches of each build
}

// Verb is the operation of an act.
type Verb string

// The verbs of scripts.
const (
	Write   Verb = "write"    // an early write: kept only with the outcome, or through re-entry
	Call    Verb = "call"     // and wait
	Once    Verb = "once"     // call once, and wait
	Go      Verb = "go"       // call beside the method
	Wait    Verb = "wait"     // for all that were called beside
	Tell    Verb = "tell"     // held
	TellNow Verb = "tell now" // whatever becomes of the attempt
	Remind  Verb = "remind"   // a reminder of the actor of the script, recorded with the outcome

	Charge Verb = "charge" // an action on the bank
	Await  Verb = "await"  // a question for which the method waits
	Defer  Verb = "defer"  // a deferred method
	Append Verb = "append" // an entry of a log, which is a map to the engine

	// Only runs have the verbs that follow.
	Ask       Verb = "ask"      // a question for the next wait
	Delegate  Verb = "delegate" // for the next wait
	Sleep     Verb = "sleep"
	Timer     Verb = "timer" // a sleep for the next wait
	AwaitAll  Verb = "await all"
	AwaitAny  Verb = "await any"
	Nap       Verb = "nap" // a sleep that leaves the questions, timers and delegates to the next wait
	DropUndos Verb = "drop undos"
	Read      Verb = "read" // a read-only call
)

// Reaction is what a script does with the error of an act, other than to continue or to fail.
type Reaction string

// The reactions.
const (
	SecondCard Reaction = "second card" // another action follows a refusal
	Retry      Reaction = "retry"       // the method asks for another attempt
)

// Act is one act of a script. Script is the script that is called, told or reminded of.
type Act struct {
	Verb   Verb
	Script int
	Pass   bool          // a failure of the callee is one of the caller
	After  time.Duration // the delay of a reminder, tell or delegate; the first wait of an action

	Declared dispatch.Declaration // of a charge

	Catch     Reaction
	UntilPaid int             // a charge makes up to so many actions, or a call so many calls, until one is not refused
	Unchanged bool            // an error that the script passes on is the error that it has received
	Undo      bool            // the action, call or delegate has an undo
	Function  bool            // that undo is a function
	Saves     bool            // each attempt of the action saves its progress
	Limit     bool            // the action is under actionLimit
	Attempts  int             // bounds the attempts of the action; 0 for no bound
	Within    time.Duration   // the deadline of the request, or the time after which the question expires
	Offered   bool            // an offer is made before the question is asked
	Shared    bool            // the question of a run has the name sharedName
	Late      bool            // the questions that lose the wait are answered right after it
	Closes    bool            // and then closed
	Batch     engine.Batch    // of the question of a run; zero for none
	CleanUp   bool            // a run does the act in a scope for clean-up
	Lines     *[builds][]Line // of a stretch, in each build
	Beside    bool            // a run does the act on a goroutine of its own, for which the end of the round waits
}

// End is how a script ends.
type End string

// The ends of scripts.
const (
	Value   End = "value"
	Fail    End = "fail"    // an application error
	Panic   End = "panic"   //
	Tail    End = "tail"    // to Next; in place if it is the same actor
	Release End = "release" // to Next, giving the lock up although it is the same actor
	Stumble End = "stumble" // a panic the first time, as of a release that is then corrected; later a value
)

// Request is a request of a client.
type Request struct {
	Verb   Verb // Call, Go (and wait), Tell
	Script int
	Key    string        // idempotency key
	Offers bool          // the tell to a workflow is an offer that starts the run
	Within time.Duration // its deadline; 0 for none
	After  time.Duration // the time for which the client waits first
	Again  time.Duration // the time after which the client repeats it with its key; 0 for never
}

// Trouble is a kind of failure.
type Trouble string

// The kinds of failures.
const (
	Death     Trouble = "death"     // the worker whose turn it is dies at its point
	Suspicion Trouble = "suspicion" // it is declared failed, and continues as a zombie
	Crash     Trouble = "crash"     // the process dies
	Full      Trouble = "full"      // the disk takes no record until there is room again
	Cancel    Trouble = "cancel"    // an operator cancels an invocation, any that has not ended
	Force     Trouble = "force"     // and by force
	Pause     Trouble = "pause"     // an operator pauses an actor, any, for some steps
	Purge     Trouble = "purge"     // an operator purges an actor, any on which no code runs
)

// Failure happens when the schedule has made so many steps.
type Failure struct {
	Step int
	Trouble
	Notice int // steps until a death is noticed
	Back   int // steps until the worker is there again, the disk has room, the actor continues

	Down time.Duration // see Moment
}

// ofWorker reports whether a failure is one of the worker whose turn it is.
func (f Failure) ofWorker() bool {
	return f.Trouble == Death || f.Trouble == Suspicion || f.Trouble == Drain || f.Trouble == Roll
}

// fails reports whether a chain that begins with a script ends with a failure,
// if nothing but the script itself makes it.
func (p *Program) fails(script int) bool {
	s := &p.Scripts[script]
	if p.stepFails(script) {
		return true
	}
	return s.tails() && p.fails(s.Next)
}

// stepFails reports whether the script's own step ends with a failure.
func (p *Program) stepFails(script int) bool {
	s := &p.Scripts[script]
	if s.End == Fail || s.End == Panic {
		return true
	}
	return slices.ContainsFunc(s.Acts, func(a Act) bool { return a.Pass && a.has() && p.fails(a.Script) })
}

func (s *Script) tails() bool { return s.End == Tail || s.End == Release }

// endsBeforeCallBack reports whether a script leaves a call out that calls back to its actor. An instance that does not track its writes
// has them recorded at a call back, so the step waits for that call before it writes its stamp.
func (p *Program) endsBeforeCallBack(script int) bool {
	s, out := &p.Scripts[script], false
	for _, a := range s.Acts {
		switch a.Verb {
		case Go:
			out = out || p.touches(a.Script, s.Actor)
		case Wait:
			out = false
		}
	}
	return out
}

// touches reports whether a script, or anything nested in it, runs on an actor.
func (p *Program) touches(script, actor int) bool {
	s := &p.Scripts[script]
	if s.Actor == actor {
		return true
	}
	for _, a := range s.Acts {
		if a.nests() && p.touches(a.Script, actor) {
			return true
		}
	}
	return s.tails() && p.touches(s.Next, actor)
}

func (a Act) nests() bool { return a.Verb == Call || a.Verb == Once || a.Verb == Go }

func (a Act) has() bool {
	return a.nests() || a.Verb == Tell || a.Verb == TellNow || a.Verb == Remind || a.Verb == Delegate
}
