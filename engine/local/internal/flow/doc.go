// Package flow has the rules of the engine: it applies a record of the journal, and says what follows from it.
//
// # The idea
//
// The flow is the list of all requests that have not ended, in the order in which they have their turn. It is the flow F
// of the semantics (package spec). Each actor has a line, which is its part of that list. Beside the flow stand the
// requests that wait for something other than their turn:
//
//	status      waits for       is in
//	InFlow      its turn        the line of its actor; a tell far back may be in the backlog of the ledger
//	Scheduled   its time        Flow.Due; a far one may be in the backlog
//	Asleep      an answer       the ledger, unless a caller waits for it; a run of a workflow also waits for a time or a place
//	Parked      an operator     Flow.Beside
//	Failed      an operator     Flow.Beside; an old one is in the ledger
//
// A record is a list of ops (package record), and each op has one method here that applies it. The same methods run when
// the engine has just appended a record, and when it reads the journal at an opening or as a standby ([Flow.ReplayRecord]).
// So memory after a restart equals memory before it. A method that applies an op never fails and never decides: the
// engine decides before it writes the record, often with a function of this package that only reads, and stores the
// decision in the record. A journal therefore means the same to every later release.
//
// # The effects of applying a record
//
// The flow has no goroutine, takes no lock of the engine, and does no I/O, but that a replay reads through Parts.Saved. It cannot import the engine. Its effects leave in
// four ways, in the order of the ops:
//
//   - It calls the engine.Handler of a [Member], to deliver a request or a response. During a replay no component has
//     joined, so the flow calls no handler.
//   - It adds writes to the [Changes] of an actor, also of the ledger's actor. A checkpoint takes these, and a [Snapshot].
//   - It lists work for the engine: Flow.Decided, Placement.Freed, Pages.Leaving, Flow.Applicants, the chores of the ledger.
//   - It calls Flow.Wake or Pages.Wake when such work is due.
//
// All calls of the application wait for the engine's mutex, so no method may take long. The flow counts the entries at
// which it looks (Flow.Seen), puts off work that is too large (late.go), and long walks call back between their steps.
//
// # Invariants
//
// [Flow.Valid] checks F1 to F8, and package spec/backlog explores F9.
//
//	F1 An id is in Requests once. Its status says where it stands, and Count agrees.
//	F2 The line of an actor has its requests in the flow in the order of their places, a parked step that holds the
//	   actor, and the tombs of requests that an operator has ended by force. It has nothing else.
//	F3 Parent is set if and only if the caller or waiter is in the flow. The request is then among its children.
//	F4 The component of a request is nil, or the component of its actor.
//	F5 Positions and places only rise. The place of a caller is below those of its callees, unless it was postponed.
//	F6 An actor has an entry if and only if it has a line, a component or changes.
//	F7 A request in Requests that is not in the flow is asleep, or listed in Beside under its actor.
//	F8 An actor with requests and without a component is in Placement.Missing, under the need of its next request.
//	F9 No request is delivered while a tell of its actor with a lower place is in the backlog.
//
// Five further rules hold where actions, retries and cancels meet (docs/internals/books.md).
//
// # Repairs
//
// The flow does not decide what a resume, an acceptance or a redo does. It describes the invocation, and carries out the plan:
//
//	Pending --facts.go--> repair.Record --repair.Decide--> repair.Plan --resume.go, redo.go--> ops
//
// forecast.go then reads from the changed rows what the run will repeat by itself, for the plan that an operator sees.
//
// # The files
//
//	flow, pending, actor, state      the data
//	replay, apply, effects           from a record to its ops; requests and outcomes
//	placement, missing, builds       which component gets an actor; failure, reconcile and sessions, when components end or return
//	releases, runreleases, adoption  the versions of the code, which of them gets a run, and the undos that a release corrects
//	progress, kept, tries, keys      what a step has on record, and longstep its indexes; undo, unused and cancel, the books
//	ending, finally, canceledrun     what an ending sends and reports; undoorder and undoturns, the order of a run's undos
//	undowatches                      the runs and the results of children that wait for the end of an undo
//	questions, offers, joins, asleep waits for answers; chores, the work that they leave to the sweep
//	workflow                         the notes, suspensions and outcomes of runs
//	facts, resume, redo, forecast    repairs; settlement, actions in doubt; stalls, rejoin and reopen, parked callees and failed delegates
//	reminders, firings, beside       timers, and the requests beside the flow; purge
//	backlog, backlog_gates           which tells wait on disk, and how their order is kept
//	shard, parcels                   which shard the data are, and the messages to and from the others
//	rows, rowtracker, snapshot       checkpoints; import and format, backups
//	rowparts, rowlists               the row of a long run, which is stored in parts
//	describe, census, recency        what operators see; overtaken and passed, the parked requests whose resume may do harm
package flow
