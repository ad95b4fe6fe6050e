// Package trace defines the events that dispatchers and engines record, and their
// form in a file. Package internal/spec/check checks a trace against the semantics. The
// package imports no others of this module, so that all can use it. Recording is
// off unless a [Recorder] is given (engine.Options.Trace, or trace=FILE in the URL
// of an engine), and then costs a comparison with nil.
//
// # Order
//
// A trace is one list over all lives of an application's processes on one data
// directory. If x is before y in the trace, y did not cause x:
//
//   - The events of a record are recorded under the engine's lock, when the record
//     is in the journal and before it has any effect: a delivery, an answer, a
//     wake-up. So they have the order of the records.
//   - A dispatcher's events are recorded by the goroutine that acts, before or
//     after the action; the list of kinds below defines which.
//
// # Records
//
// [Kind.Record] reports whether an event belongs to a record. Every op of a record
// is one event; those of one record are adjacent, in the order in which they apply,
// with the same At, and all but the last have More. No record is missing: if a
// process dies before it has traced a record, the next opening traces it during the
// replay (Replayed; its origin is not known then: Session, N and By are zero). The
// order within a record is: writes, reminders, requests, then begun or outcome.
//
//	epoch     an opening begins an epoch (Epoch): every session before it is over, unless Kept
//	join      a worker (Name) with Types is the session Session
//	continue  the session Session, of an earlier epoch, has resumed
//	fail      the session Session has ended by failure; counted and cancel of the same record are the effects
//	leave     the session Session has left after a drain
//	counted   the invocation counts as begun N times, perhaps 0, Lost of them lost, after a failure or at an opening
//	cancel    the rule cancel: the invocation, nested and never begun, is removed from F; Hash and Code are its outcome
//	send      the rules call and tell: a request enters F at its end; with Scheduled it waits for its time (due)
//	due       a scheduled request enters F at its end
//	write     writes of By's actor (Actor), by Sync, at a re-entry (begun in the same record) or with an outcome; By is zero for an operator's
//	remind    a reminder (Name) of Actor is set; with Removed, removed
//	fire      a reminder (Name) of Actor was due and is scheduled anew; a send of the same record is its firing
//	begun     an attempt is recorded as begun: every one after the first, and one before which another's writes are flushed
//	outcome   the rules end, tail-other, tail-self: the step has the outcome End. The invocation leaves F, or with a tail
//	          remains there as step Step+1 on To: at the end of F, or InPlace. Scheduled, parked and failed
//	          invocations that were kept end with an outcome too
//	overrule  an operator has set the outcome of the invocation, which replaces that of its code when that has returned
//	park      the invocation leaves F, and is kept for an operator; a step entered in place keeps its actor. Hash and Code
//	          are the outcome that its callers get
//	resume    a parked one enters F at its end as an independent tell, or continues in the place that it has kept
//	drop      a failed tell that was kept is deleted
//	again     attempt N has failed, and is followed by another: F and S are as they were
//	postpone  the request moves to the end of F
//	pause     no requests begin on Actor until unpause
//	unpause   requests begin on Actor again
//	purge     state and reminders of Actor are dropped, behind the outcomes of all its invocations that had none
//	undo      ID owes To.ToMethod as the undo of the action or call Callee. Its send has that Callee, and
//	          InPlace if it takes the place of ID
//	result    the action Callee of ID has ended
//	ask       the question Callee of ID is open. A tail that waits for it has that Callee
//	reply     the question Callee of ID has its answer, or has expired
//	note      changes nothing in the semantics
//
// Each event of a record also has Session, which requested the record (0: the
// engine itself), and, if known, Actor, the actor of the invocation's current step.
//
// # What is not in the journal
//
// By the engine:
//
//	open      once for each life of a process, when it has replayed and before it records anything: At is the newest
//	          record that it found. Every record above At is undone, and every attempt and session of before is lost.
//	          With Kept the sessions and their attempts stay, as they were before the first undone record; their
//	          dispatchers repeat the events since then, and perhaps earlier ones, with the same Seq.
//	          AtOnce: a record counts as soon as it is made, and there are no commit events
//	commit    every record up to At counts: the next open finds all of them, also after a crash. Recorded by the goroutine
//	          that asked or waited for it, before it continues
//	refuse    the engine refuses Op (send, begin, finish, park, postpone) of an attempt, or of a client, with Code:
//	          decided under the engine's lock, and nothing was recorded. Not for overload and key reuse
//
// By the dispatcher, for the session Session:
//
//	begin     an attempt begins: it has the turn, the records that it must wait for are committed, begun is recorded; its
//	          code has not run, and no instance was made for it. Fresh: there is no instance, a load follows. Under is the attempt on
//	          the same actor that it re-enters. Fields are the writes in the instance that no record holds. Elsewhere
//	          says that it was in another process, which may not have heard of the newest records. AtOnce: the type touches the
//	          outside world only in actions, so a first attempt waits for no commit
//	load      the attempt's new instance has the durable fields Fields, all of Actor's except the entries of maps: the state as of a record
//	          between At and the newest of the trace. With Op "read" the attempt is a read-only method on a copy
//	read      the attempt has read Fields (a Hash "" : nothing there) as recorded; the same for At
//	wait      the attempt gives its turn up and waits for the outcome of Callee; without Callee it is at its end and
//	          waits for all its nested calls (joined). Recorded with the turn
//	return    the attempt continues with the outcome (Hash, Code) of Callee. Recorded with the turn. Without a wait
//	          before it the outcome was there already
//	goon      the attempt has taken the turn back without an outcome: its wait was ended by a deadline, or all it had to
//	          join has ended
//	retry     the attempt's code has returned and asked for another attempt; its writes are dropped. Recorded with the
//	          turn. The next begin on the instance is Fresh
//	rest      as retry, for an attempt that has ended while its actions wait; the next one finds their errors
//	gone      the code of an attempt has returned, but it has no effect: its Finish was refused, or its worker has ended
//	release   a result leaves the process; no crash may undo it, so it was committed before: Op is answer (a client
//	          gets the outcome of the invocation: Hash, Code), ack (a client's request or reminder is accepted), read (the answer of a
//	          read-only method), sync (Sync returns to the method) or operator (an operator's act returns). At is the
//	          newest record that it rests on
//
// An attempt lives from begin to the outcome or park of its step, to retry or rest, or
// until its session is over (fail, leave, epoch, open); with Forced its code may run on
// after the outcome, as a zombie. A zombie's events still come (begin, load,
// return, ...): their session is over, or their step has ended; only records count.
//
// # File
//
// A file holds one event a line, as a JSON object; fields that are zero are
// left out. Values stand there as short hashes ([Hash]), never in clear;
// names do, with bytes that are not UTF-8 escaped ([Text], [ActorName]).
//
//	{"kind":"send","at":4294967301,"session":2,"id":"2-1","step":1,"actor":"Main/m","method":"main","form":"call"}
//	{"kind":"begin","session":2,"id":"2-1","step":1,"n":1,"actor":"Main/m","method":"main","fresh":true}
package trace
