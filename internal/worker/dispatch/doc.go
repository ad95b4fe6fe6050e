// Package dispatch is the dispatcher of one worker or client: it decides which request starts on which actor, and runs
// it. It knows the engine only through the interfaces of package engine, and the application's programming language only through those
// in binding.go.
//
// # The path of a call, as far as it lies here
//
//	client.go, call.go   Worker.Call, Attempt.Call: make the request, Send it
//	deliver.go           Worker.Deliver: into the actor's mailbox
//	mailbox.go           mailbox.next: which request may run (pure)
//	run.go               Worker.run: activate, begin, invoke
//	finish.go            Worker.finish: record the outcome, or retry (retry.go)
//	post.go, posts.go    Worker.post: the same, without waiting for an engine elsewhere
//	deliver.go           Worker.Respond: to whoever waits
//	wait.go              Wait.Outcome: the waiting call continues
//
// # The files
//
// In the code, a refusal is a declared error, and a delegate is a child. A question is a wait for an
// event, and an offer is an event that is stored until the code waits for it.
//
// Calls and methods:
//   - The worker, and its interface to a programming language: worker.go, binding.go.
//   - Sending a request, and waiting for its outcome: client.go, call.go, once.go, wait.go, labels.go, read.go, actionread.go.
//   - From a delivery to a running method: deliver.go, entry.go, mailbox.go, run.go, attempt.go, early.go.
//   - Goroutines, turns, and the bounds on running methods: runner.go, runqueue.go, inline.go, turn.go, crowd.go.
//   - Recording an outcome: finish.go, effects.go, post.go, posts.go.
//   - Retries, and the errors that park an invocation: retry.go, backoff.go, repetition.go, suspects.go, source.go, hints.go,
//     firingbug.go.
//   - Calls that cannot start: blocked.go, busy.go.
//   - Cancellations and deadlines: cancel.go, cancelrequest.go.
//   - Reminders and schedules: remind.go, redeclare.go, schedules.go, backfill.go.
//
// Actors and workers:
//   - Loading and dropping an instance: actor.go, activate.go, deactivate.go, idle.go, idleroom.go.
//   - Converting state to the version of the code: stateversion.go.
//   - Avoiding a round trip when a method reads a new key of a map: newkeys.go, knownkeys.go, keyfilter.go.
//   - Drains, and moving actors to other workers: drain.go, drainmove.go, move.go, giveback.go.
//   - Reconnecting after a restart of the engine: listing.go, rejoin.go.
//   - Keeping a tree of invocations in its shard: groups.go.
//   - Traces: trace.go.
//   - Large values, which bindings get whole and engines as references: store.go, storedrecord.go, fetch.go, find.go, keptresult.go.
//   - The id of a request with an idempotency key: keyid.go.
//
// Actions and undos:
//   - Running an action, and how it ends: action.go, actionend.go, actionerror.go, refusals.go, openactions.go, finishing.go.
//   - Its attempts and their recorded history: actionattempts.go, attempttoken.go, actiontimeout.go, actionbugs.go, slowattempts.go, history.go.
//   - Waiting for the next attempt or for a limit: delay.go, waiting.go, rest.go, limit.go, actionlimit.go.
//   - Actions in doubt, their keys, and settlements: announce.go, atmostonce.go, keys.go, fault.go, finding.go, doubts.go, doubtsatend.go, workflow_doubts.go.
//   - Actions that may have begun between a backup and its restore: losttime.go, workflow_losttime.go.
//   - The saved progress and the live preview of a long action: saved.go, preview.go.
//   - Undos: progress.go, undo.go.
//
// Methods that are whole, or stop:
//   - Finding the record of a call or an action: recall.go, reads.go, trial.go, start.go. The clock and the random values: clock.go.
//   - An effect whose input has changed, and its undo: differences.go, takeback.go.
//   - The effects that stand, and an error or a cancel after one: standing.go, hold.go.
//   - A call back into a method that waits: callback.go.
//   - Code that cannot read a value: unreadable.go, foreignfields.go.
//
// Events:
//   - Sending events and waiting for them: offer.go, question.go, events.go, join.go.
//   - Events that get a reply: request.go, requestinaction.go, requestwait.go.
//
// Workflows:
//   - The steps of a run, its labels, its log and its end: workflow.go, workflow_labels.go, workflow_log.go.
//   - Starting a run: workflow_start.go, workflow_newrun.go, workflow_startanswer.go, workflow_startreply.go, heldstart.go.
//   - Finding a run and its result: workflow_client.go, workflow_handle.go, workflow_startresult.go, workflow_startinput.go, workflow_list.go.
//   - The advice for a parked run: workflow_hints.go.
//   - Giving the code one result at a time: workflow_handover.go, workflow_branches.go, workflow_upcoming.go.
//   - The memory of runs with thousands of branches or children: workflow_wide.go.
//   - Tells, calls, reads, requests and agents: workflow_notes.go, workflow_calls.go, parkedcalls.go, workflow_requeststep.go,
//     workflow_agents.go.
//   - Sleeps and waits: workflow_await.go, workflow_awaitany.go, workflow_awaitfirst.go.
//   - Received events: workflow_answers.go, workflow_batch.go, workflow_unread.go.
//   - Children: workflow_delegations.go, workflow_departures.go.
//   - Undos: workflow_undo.go, workflow_lateundos.go, workflow_adoption.go.
//   - Cancellations and cleanups: workflow_passover.go, workflow_cleanup.go, workflow_cleanupreport.go.
//   - Rewinding a run: workflow_goback.go, workflow_redo.go.
//   - Checking a new step by a trial replay (package rehearsal): workflow_proof.go, workflow_rehearsed.go, workflow_exact.go.
//   - The new steps of a stored run that has no trail: workflow_inherited.go.
//   - Comparing changed code with the record: workflow_formernames.go, workflow_values.go, workflow_waivers.go, workflow_eachstep.go.
//   - Whether a waiting run stays in memory or moves to disk: workflow_stay.go, workflow_suspend.go.
//
// # Workflows
//
// The files workflow*.go drive the run of a workflow, by the rules of package replay. If you only want to understand actors, you can
// skip them: Attempt.run is nil for the method of an actor, and the other files then call only methods of Run that do nothing for nil.
//
// These files are not a separate package, because a step of a run is an Action, a Wait or a Question. Such a step changes its own
// state, the history of the attempt and the replay, all in one hold of Worker.mu.
//
// # The actor lock, turns and goroutines
//
// The requests of an actor wait in one line (package chain). The oldest request and the calls nested in it hold the actor's lock, and
// are called its chain. At most one invocation of the chain has the turn, which is the right to run code on the instance. An
// invocation gives up the turn while it waits for a nested call, and gets it again before it continues. A request keeps its position
// in the line, and therefore the lock, through retries and through tail calls to the same actor.
//
// An idle actor has no goroutine, channel or timer: it is a table entry and an instance. A
// request for an idle actor runs on the goroutine of the caller that waits for it, if there
// is one; else a runner is started, which continues with the following requests.
//
// # Locks
//
// Worker.mu guards the table, the mailboxes, the waits and the runs. It is held
// briefly, never across a call of the session, the binding or a channel; but outcomes are
// posted with it (engine.Poster), which does not block. An engine
// may hold its own locks when it calls the handler, so the order is: the
// engine's locks, then Worker.mu.
package dispatch
