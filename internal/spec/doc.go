// Package spec is the semantics of the system as code: it defines invocations, tail
// calls, retries and failures by rules that can be executed and properties that can be
// checked. It implements the section on semantics of the paper "Reliable Actors with
// Retry Orchestration", and closes the gaps that the exploration of the rules has
// shown. It does not run in production, and does not depend on the dispatcher or an
// engine.
//
// # The state
//
// A [State] consists of the paper's F, E and S. F, the flow, is the ordered list of
// pending messages: requests and responses. E, the ensemble, holds the running
// attempts. S is the recorded state of the actors. A failure removes attempts from E,
// and never changes F or S: a request stays in F until the outcome of its step is
// recorded, so it can be tried again.
//
//	F   c1 a.incr(1)   c1/1 b.get()        requests, oldest first; c1/1 is nested in c1
//	E   (c1,1,1) on a  waits for c1/1      attempt 1 of step 1 of c1
//	S   a = 7
//
// # The rules
//
// Each rule is a method of State, named as in the semantics. It checks its condition
// and returns a [Refusal] with the part that does not hold, or else has its effect in
// one step:
//
//	begin              Begin               rules_run.go
//	step               Step                  and Sync
//	call, call once    Call, CallOnce      rules_call.go
//	tell               Tell
//	return             Wait, Return, GoOn
//	end                End                 rules_end.go
//	tail-other         TailOther
//	tail-self          TailSelf
//	retry              Retry, Postpone
//	failure            Failure, Gone       rules_fail.go
//	cancel, preempt    Cancel, Preempt
//	forget             Forget
//	outside            Send, Release       rules_edge.go
//	parking            Park, Resume, Rejoin, Skip
//	operators          Answer, Refuse, Overrule, Force
//	actions            Act, Result         rules_flow.go
//	faults of code     Fault               rules_doubt.go
//	settlements        Settle
//	reminders          Unschedule          rules_remind.go
//	questions          Ask, Reply, OnAnswer  rules_flow.go
//	undo               Undo                rules_undo.go
//	cancel by mark     Stop, Abandon       rules_stop.go
//	limits             Yield, Retake       rules_limit.go
//
// The rules use the predicates [State.Leftmost], [State.Held], [State.Runnable] and
// [State.Joined] (predicates.go), which define which request may run at which time.
// [State.Deadlock] finds requests that wait for each other. Rules take data, not
// programs. So the same functions serve the explorer, which tries every action of a
// small program, and the checker of traces, which applies the recorded actions of the
// dispatcher.
//
// # Writes
//
// The writes and tells of a step belong to it until they are recorded in one step with
// its outcome (Process.Writes and Process.Held). Writes are recorded earlier when an
// invocation nested in the step begins on the same actor, and by Sync. A failure or an
// application error drops unrecorded ones.
//
// # Zombies
//
// A failed attempt stays in E, marked as a zombie: its code may still run for a while.
// Each rule by which an attempt changes F or S refuses a zombie.
//
// # The properties
//
// A [World] is a state with a [History], which is ghost state that no rule reads.
// World.Do applies an [Event] (a rule with its data) and checks the [Moment] against
// the seventeen properties of the semantics. Each is a function in properties.go, with the
// text of the semantics.
//
//	w := spec.NewWorld(0)
//	err := w.Do(&spec.Event{Rule: spec.RuleSend, Msg: m}) // nil, *Refusal or *Violation
//
// [Mutants] break one rule each, to test that the properties detect it.
//
// # The files
//
//   - The state, the operations on its flow, and which request may run: state.go, flow.go, predicates.go, deadlock.go.
//   - The rules for methods and calls: rules_run.go, rules_call.go, rules_end.go, rules_fail.go, rules_edge.go.
//   - The rules for actions, undos and cancellations: rules_flow.go, rules_doubt.go, rules_undo.go, rules_stop.go.
//   - The rules for waiting: rules_limit.go, rules_remind.go, rules_rest.go, rules_suspend.go.
//   - Applying a rule, and why a rule does not apply: event.go, refusal.go.
//   - The properties, and the history that they read: world.go, history.go, properties.go, properties_flow.go.
//   - The encoding by which an explorer recognizes a state: encode.go.
//   - Rules that are broken on purpose: mutants.go.
//
// # Related packages
//
// Package program holds small programs, written as transitions as in the paper. Package
// walk takes every path of a program, with failures at every point, and returns the
// shortest one that violates a property. The command explore runs it:
//
//	go run ./internal/spec/explore -list
//	go run ./internal/spec/explore -program counter -failures 2
//	go run ./internal/spec/explore -program counter-wrong-call
//	go run ./internal/spec/explore -mutant reachable-without-chain
//
// # Limits
//
// Here a record is committed as soon as it is made. The commit index, the loss of
// uncommitted records in a crash, and the two mutants about it (a tell begun before its
// commit, a failure acted on before it is recorded) belong to a second machine, package
// journal, whose paths must be paths of this one. Time, placement and membership are
// not modelled: a failure names the actors on which attempts are lost.
package spec
