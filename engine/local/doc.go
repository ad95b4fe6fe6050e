// Package local is the embedded engine: a journal, and the state that it
// amounts to, in one directory of one process.
// This package is part of Pawl's machinery, and not meant for applications.
//
// Importing the package registers the URL scheme "local":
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
//	cache         memory for the parts of the saved state that were read last (8MiB)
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
//	forget_ids    the age at which the small entry is deleted that each id of a run leaves; never
//	              by default. A run that is repeated after a restore may then get new idempotency keys
//	audit         how long the audit trail keeps the acts of operators (366d); at least 1d
//	offers        how long an unused offer, and the key of any offer, lasts (7d)
//	offers_bytes  the size of all unused offers at which those from outside are refused (1GiB)
//	history, history_bytes   how long ended invocations can be looked up after they have left
//	              the journal: up to a time (7d) or a size (1GiB), whichever is less; 0: not at all
//	shards        1: a tree of invocations must stay in its group of actors, as with several shards
//	skip_records  records that the engine gives up at its opening, since a bug keeps it from applying them;
//	              with commas between, as its error names them
//	trace         a file into which all that happens is recorded, to be checked or
//	              looked at (package trace); off by default. Hosts with copies share one, in
//	              which the keeper writes; it must have ended before the next one takes over
//
// # The rooms
//
// This package has the mutex, the journal, the sessions and the goroutines. The compiler keeps the rest apart: none of
// the packages below can import this one.
//
//	internal/flow     the rules: the effect of each record, placement and deliveries; no goroutine and no I/O
//	internal/ledger   the work that waits outside of memory: questions, offers, joins, failed tells, the backlog
//	internal/views    lists, events, histories and stories, on interfaces that only read
//	internal/agenda   the order in which the sweep does the work that is due
//	internal/export   the records of a backup
//	internal/store    the files of checkpoints and indexes, and the value log
//	internal/divide   the restore of a copy into shards
//	internal/parcels  which records the components of a shard may learn of
//	internal/record   the format of the journal
//
// The files of this package are named after the one who acts:
//
//	engine_*       opening, the mutex, appending, epochs
//	session_*      a component
//	operator_*     an operator; erase*, an operator who erases an actor; audit.go, the audit trail
//	inspect_*      the views, which read the flow and the store through these files; state_*, index*, the other readers
//	clock*         the clock, which fires reminders and delayed tells
//	sweep_*        the sweep, which matches offers, counts delegates and expires questions; readahead* fills its cache
//	backlog_*      the pager, which moves tells and timers to the ledger and back; stored.go loads single invocations
//	checkpoint_*   the saver and the historian, which delete old files of the journal; backup_*, export and import
//	shard_*        another shard, and the courier that carries parcels to it
//	store*         the opening of the store, and its damaged files
//	standby_*      a host with a copy of the journal; shared_*, a journal in another system
//
// # How it works
//
//	Send, Finish, ...            one record: ops in their order    internal/record
//	   | encoded without the lock
//	   v
//	mu: append to the journal -> apply to the flow -> Deliver, Respond
//	   |                           internal/flow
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
// delivered in another order (internal/flow/late.go).
//
// The flow is pure: records in, deliveries out, the same code when a record has just been
// made and when it is read back at opening. Decisions (which attempts a failure loses,
// which calls are cancelled, when a reminder is due again) are made before the record and
// stored in it, so that a journal means the same to any later version.
//
//	DIR/journal/          the queue; a cycle goes when a checkpoint covers it and its retention is over
//	DIR/journal-index/    per cycle: which invocations ended where; made again if lost or damaged
//	DIR/history/          per cycle that is gone: its invocations, compressed: internal/views/excerpt.go
//	DIR/state/            the store, of the newest checkpoint or newer; never ahead of the flushed journal
//	DIR/state-earlier/    two earlier ones, for copies of the directory that are made meanwhile: internal/store/earlier.go
//
// Opening reads the checkpoint, applies the journal behind it, decides which attempts were
// lost with the last process, and begins a new epoch. If sessions of other processes are on
// record, it decides that when they have resumed or are given up (engine_gather.go).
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
// does. A damaged file of the store fails only the reads that need it (store_damage.go). A panic in a query fails that query (inspect_bug.go). Any other panic ends the engine without a
// checkpoint (engine_bug.go).
//
// Memory use depends on the pending requests that are not in the backlog, and on the actors that are live or have
// changed since the last checkpoint, not on the number of calls.
package local
