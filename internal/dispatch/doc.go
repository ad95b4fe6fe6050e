// Package dispatch is one component's dispatcher: it decides which request begins on which
// actor, and runs it. It knows no engine but by its contract (package engine), and no
// programming language but by the seam in binding.go.
//
// # The path of a call, as far as it lies here
//
//	client.go, call.go   Component.Call, Attempt.Call: make the request, Send it
//	deliver.go           Component.Deliver: into the actor's mailbox
//	mailbox.go           mailbox.next: which request may run (pure)
//	run.go               Component.run: activate, begin, invoke
//	finish.go            Component.finish: record the outcome, or retry (retry.go)
//	post.go, posts.go    Component.post: the same, without waiting for an engine elsewhere
//	deliver.go           Component.Respond: to whoever waits
//	wait.go              Wait.Outcome: the waiting call goes on
//
// Actions are in action.go, questions in question.go, and undos in progress.go. history.go has what the attempts
// of a step have made, announce.go how doubt gets on record, and cancel.go how a cancel ends an invocation.
//
// With shards, groups.go keeps a tree of invocations in its group, and leads the records of an attempt to its shard.
//
// # Workflows
//
// A Run drives package replay, which has the rules.
//
//	workflow.go, runstart.go     the steps of a run, its end, and its start
//	handover.go, branches.go     the code gets one end at a time
//	notes.go, runcalls.go        tells; calls and reads
//	await.go, awaitfirst.go      sleeps and questions; delegations.go has the delegates
//	proof.go, judgement.go       a new step before the frontier waits for a rehearsal (rehearser.go)
//	survey.go                    all differences of a replay, and the plan of --accept
//	adoption.go, formernames.go  a release corrects an undo, or renames a step
//	suspend.go                   when a run goes to disk
//
// # The actor lock, turns and goroutines
//
// The requests of an actor stand in one line (package chain). Those that hold the actor
// form its chain: the oldest, and the calls nested in it. At most one invocation of the
// chain has the turn, which is the right to run code on the instance; one that waits for a
// nested call gives the turn up, and takes it back before it goes on. The line keeps a
// place through tail calls to self and through retries, and so the lock.
//
// An idle actor has no goroutine, channel or timer: it is a table entry and an instance. A
// request for an idle actor runs on the goroutine of the caller that waits for it, if there
// is one; else a runner is started, which continues with the following requests.
//
// # Locks
//
// Component.mu guards the table, the mailboxes and the waits. It is held for
// short, never across a call of the session, the binding or a channel; but outcomes are
// posted with it (engine.Poster), which does not block. An engine
// may hold its own locks when it calls the handler, so the order is: the
// engine's locks, then Component.mu.
package dispatch
