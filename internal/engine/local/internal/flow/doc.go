// Package flow has the rules of the engine: it applies a record of the journal, and says what follows from it.
//
// # The idea
//
// The flow is the list of all requests that have not ended, in the order in which they may run. It is the flow F of the semantics
// (package spec). Each actor has a line, which is its part of that list. A request that waits for something other than its turn is
// kept beside the flow:
//
//	status      waits for       is in
//	InFlow      its turn        the line of its actor; a tell far back may be in the backlog of the ledger
//	Scheduled   its time        Flow.Due; a far one may be in the backlog
//	Asleep      an answer       the ledger, unless a caller waits for it; a run of a workflow also waits for a time or a place
//	Parked      an operator     Flow.Beside; a held method is only in the line of its actor
//	Failed      an operator     Flow.Beside; an old one is in the ledger
//
// The code has its own names for some things. A question is a wait for an event, and an offer is
// an event that is stored until the code waits for it. A delegate is a child, and a refusal is a
// declared error. The ledger (package ledger) stores the work that waits on disk, and the sweep is the engine's goroutine that
// processes this work.
//
// A record is a list of ops (package record), and each op has one method here that applies it. The same methods run when the engine
// appends a record, and when it reads the journal at its start or as a standby ([Flow.ReplayRecord]). So memory after a restart equals
// memory before it.
//
// A method that applies an op never fails and never decides anything. The engine decides before it writes the record, often with a
// read-only function of this package, and stores the decision in the record. A journal therefore means the same to every later
// release.
//
// # The effects of applying a record
//
// The flow has no goroutine, takes no lock of the engine, and cannot import the engine. It does no I/O, except that a replay of the
// journal reads through Parts.Saved. It affects the rest of the engine in four ways, in the order of the ops:
//
//   - It calls the engine.Handler of a [Member], to deliver a request or a response. During a replay no worker has
//     joined, so the flow calls no handler.
//   - It adds writes to the [Changes] of an actor, also of the ledger's actor. A checkpoint takes these, and a [Snapshot].
//   - It lists work for the engine: Flow.Decided, Placement.Freed, Pages.Leaving, Flow.Applicants, the chores of the ledger.
//   - It calls Flow.Wake or Pages.Wake when such work is due.
//
// All calls of the application wait for the engine's mutex, so no method may take long. The flow therefore counts the entries that it
// examines (Flow.Seen), and postpones work that is too large (late.go). A long walk calls back into the engine
// between its steps.
//
// # Invariants
//
// [Flow.Valid] checks F1 to F8, and package internal/spec/backlog explores F9.
//
//	F1 An id is in Requests once. Its status says where it stands, and Count agrees.
//	F2 The line of an actor has its requests in the flow in the order of their places, a parked step that holds the
//	   actor, and the tombs of requests that an operator has ended by force. It has nothing else.
//	F3 Parent is set if and only if the caller or waiter is in the flow. The request is then among its children.
//	F4 The worker of a request is nil, or the worker of its actor.
//	F5 Positions and places only rise. The place of a caller is below those of its callees, unless it was postponed.
//	F6 An actor has an entry if and only if it has a line, a worker or changes.
//	F7 A request in Requests that is not in the flow is asleep, held, or listed in Beside under its actor.
//	F8 An actor with requests and without a worker is in Placement.Missing, under the need of its next request.
//	F9 No request is delivered while a tell of its actor with a lower place is in the backlog.
//
// docs/internals/books.md has the further rules that hold where actions, retries and cancellations meet.
//
// # Repairs
//
// The flow does not decide what a resume, an acceptance or a redo does. It describes the invocation, and carries out the plan:
//
//	Pending --facts.go--> repair.Record --repair.Decide--> repair.Plan --resume.go, redo.go--> ops
//
// forecast.go then reads from the changed rows which steps the run will repeat by itself, so that the plan can show them to the
// operator.
//
// # The files
//
// The data, and how a record changes it:
//   - The flow, its invocations, its actors and their unsaved writes: flow.go, pending.go, actor.go, state.go, endedlogs.go.
//   - From a record to its ops, and the ops for requests and outcomes: replay.go, apply.go, effects.go, drafts.go.
//   - Calls, their callers, and cycles among them: callees.go, deadlock.go.
//   - Keeping each hold of the mutex short: batches.go, late.go, lateline.go, latetells.go, walk.go.
//   - The check of the invariants: valid.go. The scenarios in testdata show the rules for methods.
//
// Which worker runs an actor:
//   - Placing actors, and the actors that no worker can host: placement.go, missing.go, builds.go.
//   - Workers that join, drain, die or return: sessions.go, draining.go, failure.go, deaths.go, reconcile.go.
//   - Releases, and which release gets a run: releases.go, currentrelease.go, runreleases.go.
//   - The fields of each release, and methods whose code cannot read a value: fieldsets.go, unreadable.go.
//
// Actions and undos:
//   - The recorded results and failed attempts of a step: progress.go, kept.go, attempts.go, longstep.go.
//   - Idempotency keys, their age, and actions that happen at most once: keys.go, keyages.go, generation.go, atmostonce.go.
//   - The keys of ended requests: endedkeys.go.
//   - Actions in doubt, and an operator's decisions about actions: doubts.go, settlement.go, settlement_write.go, clearprogress.go.
//   - Undos, also those that a later release adds or fixes: undo.go, finally.go, adoption.go.
//   - The order of undos, and the work that waits for an undo: undoorder.go, undoturns.go, undowatches.go.
//   - The end of an invocation, the errors that may fail it, and cancellations: ending.go, answers.go, cancel.go, canceledrun.go.
//   - The calls of a method, held methods, and chains that take no cancel: calls.go, hold.go, links.go.
//   - Reports of unused results and of partly done methods: unused.go, partlydone.go.
//
// Workflows:
//   - A run's notes, steps, labels and suspensions: workflow.go, steps.go, labels.go, stay.go.
//   - Starts that find an existing run, and the replies to starts: starts.go, startreplies.go.
//   - Waits for events and for children: questions.go, asleep.go, joins.go, runjoins.go.
//   - Events, and the requests that get a reply from a run: offers.go, offersinmemory.go, events.go, requests.go, sentrequests.go.
//   - The work that is left to the sweep: chores.go.
//   - Limits, and the concurrency slots (tickets) of runs: limits.go, runlimits.go, tickets.go, applicants.go, resting.go, recount.go.
//   - How fast runs start and wake, and how many stay in memory: intake.go, intakesize.go, heldorder.go, woken.go, residents.go, memorywaits.go.
//
// Repairs:
//   - Describing an invocation, and carrying out a plan: facts.go, resume.go, redo.go, forecast.go, rewind.go.
//   - Parked calls, and the runs that wait for them: stalls.go, rejoin.go, parkedcalls.go, settledcalls.go.
//   - Repeating a failed child or call: reopen.go, reopensteps.go, repetition.go, repeatedchanges.go.
//   - Removing an actor with its invocations: purge.go.
//
// Work that waits outside of the flow:
//   - Scheduled, parked and failed requests: beside.go.
//   - Reminders and their firings: reminders.go, timers.go, declarations.go, firings.go, lastfirings.go, skippedfirings.go.
//   - The tells that wait on disk, and how their order is kept: backlog.go, backlog_gates.go.
//
// Storage and shards:
//   - The rows that a checkpoint writes: rows.go, rowtracker.go, snapshot.go, storedruns.go.
//   - Indexes, and the fields that a search returns: indexes.go, indexedop.go, moment.go.
//   - The row of a long run, which is stored in parts: rowparts.go, rowlists.go.
//   - Backups, formats, and the large results that the history omits: import.go, losttime.go, format.go, omitted.go.
//   - The shard of the data, and the messages to and from other shards: shard.go, parcels.go.
//   - Restoring a backup into several shards: divide_links.go, divide_records.go.
//
// Views for operators:
//   - Descriptions, lists and counts: describe.go, subject.go, recency.go, census.go, timing.go.
//   - The steps of a run: timeline.go, recollect.go.
//   - Parked requests whose resume may do harm, because later work ran first: overtaken.go, passed.go.
package flow
