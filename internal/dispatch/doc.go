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
//	wait.go              Wait.Outcome: the waiting call continues
//
// newkeys.go saves the round trips of a read of a new key in a map.
//
// Actions are in action.go, questions in question.go, and undos in progress.go. history.go has what the attempts
// of a step have made, announce.go how doubt gets on record, and cancel.go how a cancel ends an invocation.
//
// With shards, groups.go keeps a tree of invocations in its group, and leads the records of an attempt to its shard.
//
// # Workflows
//
// The files workflow*.go drive the run of a workflow with package replay, which has the rules. A reader of the actors can skip them:
// Attempt.run is nil for the method of an actor, and the other files then call only those methods of Run that do nothing for nil.
//
//	workflow.go, _start       the steps of a run, its end, and its start
//	_handover, _branches      the code gets one result at a time
//	_notes, _calls            tells; calls and reads
//	_await, _delegations      sleeps and questions; delegates
//	_proof                    a new step before the frontier waits for package rehearsal, whose seam is in _rehearsed
//	_adoption, _formernames   a release corrects an undo, or renames a step
//	_suspend                  when a run goes to disk
//
// These files are no package of their own, because a step of a run is an Action, a Wait or a Question. In one hold of Component.mu
// such a step changes its own state, the history of the attempt and the replay.
//
// # The actor lock, turns and goroutines
//
// The requests of an actor stand in one line (package chain). Those that hold the actor
// form its chain: the oldest, and the calls nested in it. At most one invocation of the
// chain has the turn, which is the right to run code on the instance; one that waits for a
// nested call gives the turn up, and takes it back before it continues. The line keeps a
// place through tail calls to self and through retries, and so the lock.
//
// An idle actor has no goroutine, channel or timer: it is a table entry and an instance. A
// request for an idle actor runs on the goroutine of the caller that waits for it, if there
// is one; else a runner is started, which continues with the following requests.
//
// # Locks
//
// Component.mu guards the table, the mailboxes, the waits and the runs. It is held
// briefly, never across a call of the session, the binding or a channel; but outcomes are
// posted with it (engine.Poster), which does not block. An engine
// may hold its own locks when it calls the handler, so the order is: the
// engine's locks, then Component.mu.
package dispatch
