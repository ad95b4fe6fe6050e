// Package local is the embedded engine: a journal, and the state that it
// amounts to, in one directory of one process. Importing it registers the URL
// scheme "local":
// This package is part of Pawl's machinery, and not meant for applications.
//
//	local:./data?durability=disk&checkpoint=32MiB&cycle=32MiB&retain=10m&retain_bytes=1GiB&keys=24h&trace=FILE
//
//	durability    disk (default): a record counts once it is flushed;
//	              process: once it is handed to the operating system;
//	              replicated: once as many hosts hold it as must
//	replication, host, queue   of replicated: the file of the hosts (package replica/config),
//	              which of them this is, by name or id, and which queue is the journal
//	              (journal); the path of the queue in the file is not used
//	standby       of replicated, what Open does while another host is the keeper: refuse
//	              (default), or wait, applying the journal, until this host takes over
//	checkpoint    journal between two checkpoints; bounds the time to open
//	checkpoint_every   the longest time between two checkpoints; no limit by default
//	cycle         size of one file of the journal; bounds the largest record
//	in_memory     requests, and timers, above which tells that cannot begin soon and far timers
//	              wait on disk (10000)
//	retain, retain_bytes   how long ended invocations are kept, for duplicates
//	              and for looking back: up to a time or a size, whichever is less. Unless
//	              retain_bytes is given, one with an idempotency key is kept for the whole time
//	keys          how long idempotency keys are kept at least, whatever retain and retain_bytes
//	              say (0s). The journal of that time is kept for it: mind the disk
//	offers        how long an unused offer, and the key of any offer, lasts (7d)
//	offers_bytes  the size of all unused offers at which those from outside are refused (1GiB)
//	history, history_bytes   how long ended invocations can be looked up after they have left
//	              the journal: up to a time (7d) or a size (1GiB), whichever is less; 0: not at all
//	trace         a file into which all that happens is recorded, to be checked or
//	              looked at (package trace); off by default. Hosts with copies share one, in
//	              which the keeper writes; it must have ended before the next one takes over
//
// # The files
//
//	flow_*         the core: the effect of each record, placement, deliveries; no clock, goroutine or I/O
//	engine_*       the shell around it: opening, the mutex, appending, the clock, the backlog on disk
//	session_*      the calls of components; operator_*, the acts of operators
//	view_*         the queries of operators; state_*, reads of an actor's state; index_*, actors by value
//	checkpoint_*   saving the flow and the state into the store (store_*), and deleting old journal files
//	events_*       the journal read as events; history_*, its excerpts after deletion; trace_*, traces
//	erase*         erasing an actor from all views, later backups and the files
//	backup_*       export and import
//	standby_*      a journal with copies on other hosts; shared_*, one in another system
//	internal/      record, the format of the journal; completed, the index of outcomes; keys and storefs,
//	               the keys and files of the store; fairmutex and pace, which keep waits short
//
// # How it works
//
//	Send, Finish, ...            one record: ops in their order    internal/record
//	   | encoded without the lock
//	   v
//	mu: append to the journal -> apply to the flow -> Deliver, Respond
//	   |                           flow_apply.go, flow_placement.go
//	   v every 32 MiB
//	checkpoint: changed state and the rows of the flow into an LSM store   checkpoint.go
//
//	Load, Lookup, Scan: recorded changes laid over the store               state_read.go, state_walk.go
//	Find: actors by the value of a cell                                    index.go
//
// The journal (package queue) is the only thing that is ever waited for. Under
// one mutex a record is appended, applied and handed on, so the order of the
// journal is the order in which it takes effect and the order of deliveries. A
// handler is called with the mutex held: it neither blocks nor calls back. Holds of
// the mutex are short (engine_hold.go): for that, requests to different actors may be
// delivered in another order (flow_late.go).
//
// The [flow] is pure: records in, deliveries out, the same code when a record has just been
// made and when it is read back at opening. Decisions (which attempts a failure loses,
// which calls are cancelled, when a reminder is due again) are made before the record and
// stored in it, so that a journal means the same to any later version.
//
//	DIR/journal/          the queue; a cycle goes when a checkpoint covers it and its retention is over
//	DIR/journal-index/    per cycle: which invocations ended where; made again if lost
//	DIR/history/          per cycle that is gone: its invocations, compressed: history_write.go
//	DIR/state/            the store, of the newest checkpoint or newer; never ahead of the flushed journal
//	DIR/state-earlier/    two earlier ones, for copies of the directory that are made meanwhile: checkpoint_earlier.go
//
// Opening reads the checkpoint, applies the journal behind it, decides which attempts were
// lost with the last process, and begins a new epoch. If sessions of other processes are on
// record, it decides that when they have resumed or are given up (engine_gather.go, engine_reconcile.go).
//
// # Ids and fence tokens
//
// Neither is ever given out twice, also where a copy of the directory takes its place, or a
// power cut has taken the end of the journal. A session draws ids in a series of its own,
// named by 64 random bits (engine.Series). Ids that come from a key or a reminder are
// derived with the origin of the data, which is drawn at the first opening and goes with
// every copy: a key finds its first request there, and another application's key is
// another request.
//
// An epoch's fence tokens count up from the seconds since 2025, above 32 bits, but always
// from above those of the last epoch on record (engine_epoch.go). A clock that was set back costs
// nothing where the directory is the same. Tokens of a life that is not on record, since an
// older copy was restored or a take-over by force went past it, may be above the new ones
// until the clock has caught up and the engine is opened again.
//
// # Guarantees
//
// The guarantees of the semantics for all components in this process; a record counts by
// the chosen durability; after kill -9 nothing acknowledged is lost; after a power cut that
// holds for durability disk, while process may lose up to a second. On a full disk the
// engine rejects new requests, and recovers when there is room. A failed flush, or a failed
// essential write of the store, ends the engine: it logs the cause and fences every
// session, and the next opening recovers from the files. The same happens within a second
// when the directory is deleted or moved. Closing takes a minute at most, whatever the disk
// does.
//
// Memory use depends on the pending requests that are not in the backlog, and on the actors that are live or have
// changed since the last checkpoint, not on the number of calls.
package local
