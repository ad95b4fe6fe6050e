// Package local is the embedded engine: a journal, and the state that it
// amounts to, in one directory of one process.
//
// Importing the package registers the URL scheme "local":
//
//	local:./data?durability=disk&checkpoint=32MiB&cycle=32MiB&retain=10m&retain_bytes=1GiB&keys=7d&trace=FILE
//
//	durability    when Pawl treats a record as committed. disk (default): once it is flushed to disk. process:
//	              once the operating system has it, so a power cut can lose it. replicated: once the required
//	              number of hosts have it
//	replication, host, queue   only with durability=replicated. replication is the file that lists the hosts
//	              (package replica/config). host is the name or id of this host in that file. queue names the
//	              queue that holds the journal (default: journal); its path in the file is ignored
//	standby       only with durability=replicated: how Open acts if another host is the leader. refuse (default):
//	              it returns an error. wait: it follows the journal, and returns when this host takes over
//	cache         the memory for caching recently read parts of the stored state (default: 8MiB)
//	checkpoint    how much journal is written between two checkpoints, which save the state. A restart reads the
//	              journal since the last checkpoint, so a smaller value makes it faster
//	checkpoint_every   the longest time between two checkpoints, even if little is written (default: no limit)
//	cycle         the size of each file of the journal. No record can be larger than that
//	in_memory     how many requests, and how many timers, Pawl keeps in memory (default: 10000). Beyond that,
//	              tells that cannot start soon and timers that are not due soon wait on disk
//	retain, retain_bytes   how long the journal keeps ended invocations, before they move to the history: until the time
//	              retain (default: 10m) or the size retain_bytes (default: 1GiB) is reached. Unless you set
//	              retain_bytes, the calls that an SDK may resend after a reconnection are kept for the whole time
//	keys          how long Pawl remembers the idempotency key and the result of a request after its end (default: 7d;
//	              at least retain). A shorter time applies only to later requests
//	forget_ids    Pawl keeps a small entry for each id that a run has used, and deletes it at this age (default:
//	              never). If you set it, a run that is repeated after you restore a backup may get new idempotency
//	              keys
//	audit         how long the audit trail keeps the commands of operators (default: 366d; at least 1d)
//	offers        how long Pawl keeps a buffered event that no code has received, and the idempotency key of any
//	              buffered event (default: 7d)
//	offers_bytes  when the buffered events that no code has received reach this total size, Pawl rejects further
//	              ones from outside (default: 1GiB)
//	history, history_bytes   how long you can still look up an ended invocation after the journal has deleted it:
//	              until the time history (default: 7d) or the size history_bytes (default: 1GiB) is reached. 0
//	              turns the history off
//	shards        set shards=1 to enforce the rule of several shards without having them: an invocation and all
//	              that it calls must stay in one group of actors
//	skip_records  for an emergency in which a bug keeps the engine from opening, because it cannot apply some
//	              records. List those records as the error names them, separated by commas, and the engine
//	              discards them
//	trace         a file in which the engine records everything that happens, for checking or debugging (package
//	              trace; default: off). Replicated hosts share one file, which the leader writes, so the old
//	              leader must have exited before the next takes over
//
// # The packages below this one
//
// This package has the mutex, the journal, the sessions and the goroutines. The rest is in the packages below, which cannot import
// this one. The comment of package flow explains the code's names, such as worker, question and offer.
//
//	internal/flow     the rules: the effect of each record, placement and deliveries; no goroutine and no I/O
//	internal/ledger   the work that waits outside of memory: questions, offers, joins, failed tells, the backlog
//	internal/views    lists, events, histories and stories, on interfaces that only read
//	internal/agenda   the order in which the sweep does the work that is due
//	internal/export   the records of a backup
//	internal/store    the files of checkpoints and indexes, and the value log
//	internal/divide   the restore of a copy into shards
//	internal/parcels  which records the workers of a shard may learn of
//	internal/record   the format of the journal
//
// # The files
//
// Most files are named after the party that acts in them.
//
// The engine itself:
//   - Opening, parameters, and reading the journal at the start: engine.go, engine_open.go, engine_options.go, engine_replay.go,
//     engine_epoch.go.
//   - The mutex, memory, the disk and readiness: engine_hold.go, engine_memory.go, engine_disk.go, engine_readiness.go.
//   - Waiting for the sessions of the previous process, and delivering to new ones: engine_gather.go, engine_placement.go.
//   - The format of the data, and hosts with an older one: engine_format.go, engine_upgrade.go.
//   - The engine's own faults: engine_bug.go, engine_faults.go.
//   - The store and its damaged files, and loading one invocation from it: store.go, store_damage.go, stored.go.
//   - The chunks of large values: chunks.go, chunks_use.go, chunks_inspect.go.
//   - Traces: trace.go.
//
// A worker or client, through its session:
//   - Joining, resuming and leaving: session.go, session_join.go, session_resume.go, session_leave.go.
//   - Duplicates, deadlocks, cancellations and read-only methods: session_dedup.go, session_deadlock.go, session_cancel.go,
//     session_readonly.go. The fields of other releases: session_fields.go.
//   - The idempotency keys of ended requests: endedkeys.go, endedkeys_old.go.
//   - The results of actions, and the end of an invocation: session_results.go, session_compress.go, session_unused.go,
//     releaseattempts.go.
//   - Starts of runs, events and children: session_starts.go, session_startreplies.go, session_backfill.go, session_match.go,
//     session_renew.go.
//   - Runs that wake, receive events, make requests or lose their id, and their logs: workflow.go, workflow_events.go,
//     request_senders.go, workflow_lapse.go, workflow_log.go.
//   - Reading the state of actors and its indexes: state_read.go, state_walk.go, index.go, index_writer.go, index_fields.go.
//
// An operator:
//   - Commands, their conditions, and the audit trail: operator.go, operator_condition.go, operator_contained.go, audit.go.
//   - Repairs of runs: operator_redo.go, operator_drypass.go, operator_resumed.go, operator_settle.go, parkedcalls.go.
//   - Limits, releases, waits for events, and following the journal: operator_limits.go, operator_releases.go, operator_questions.go,
//     operator_tail.go.
//   - Purging and erasing an actor: operator_purge.go, erase.go, erase_runs.go, erase_files.go, erase_chunks.go.
//   - Backups: backup_export.go, backup_import.go.
//   - The access of package views to the flow and the store: inspect.go, inspect_bug.go, inspect_follow.go, inspect_frozen.go.
//   - Lists and reports: inspect_actors.go, inspect_backlog.go, inspect_invocations.go, inspect_reminders.go, inspect_reports.go,
//     inspect_runs.go, inspect_trees.go.
//
// The sweep, a goroutine that processes the work in the ledger:
//   - Its loop, time-outs, unreadable entries and its cache: sweep.go, sweep_due.go, sweep_postponed.go, readahead.go.
//   - Matching events with waits: sweep_offers.go, sweep_offer_checks.go, sweep_offer_ends.go, sweep_batches.go.
//   - Requests to runs, and replies to starts: sweep_requests.go, sweep_request_ends.go, sweep_startreplies.go.
//   - Starting and canceling runs, and the next run of an id: sweep_runs.go, sweep_newruns.go, sweep_nextruns.go.
//   - Waits for children: sweep_joins.go, sweep_losers.go.
//   - Concurrency slots: sweep_places.go, sweep_lenders.go, sweep_openruns.go, sweep_overlap.go, sweep_resting.go.
//   - Undos, and the work that waits for them: sweep_undos.go, sweep_setaside.go.
//   - Invocations that a restore moved to another shard: sweep_departures.go.
//
// The other goroutines:
//   - The clock, which fires reminders and delayed tells: clock.go, clock_firing.go, clock_overdue.go.
//   - The pager, which moves tells and timers to the ledger and back: backlog.go, backlog_pager.go, backlog_timers.go.
//   - The saver, which writes checkpoints: checkpoint.go, checkpoint_state.go, checkpoint_brake.go.
//   - The sweep of the chunks that have no owner: chunks_sweep.go, chunks_packs.go.
//   - The historian, which moves old files of the journal into the history: checkpoint_historian.go, checkpoint_history.go.
//
// Other hosts and systems:
//   - The messages (parcels) to and from other shards: shard_border.go, shard_in.go, shard_out.go, shard_send.go, shard_starters.go,
//     shard_chunks.go.
//   - A host with a copy of the journal: standby.go, standby_hosts.go, standby_journal.go, standby_erase.go.
//   - Such a host when it is cut off, or lacks records or state: standby_cutoff.go, standby_loss.go, standby_refill.go,
//     standby_sendstate.go.
//   - A journal in another system, such as PostgreSQL: shared.go, shared_mark.go, shared_readable.go, shared_room.go.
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
//	Find: actors by the values of durable fields                                    index.go
//
// The engine only ever waits for the journal (package queue). It appends a record, applies it and delivers its messages under one
// mutex, so records take effect and are delivered in the order of the journal. A handler is called with the mutex held, so it must
// neither block nor call the engine. To keep each hold of the mutex short (engine_hold.go), the engine may deliver requests to
// different actors in another order (internal/flow/late.go).
//
// The flow is pure: it takes records and produces deliveries. The same code runs for a new record, and for a record that is read back
// at the start. The engine decides before it writes a record, for example which attempts a failure loses, which calls are canceled,
// and when a reminder is due again. It stores the decision in the record, so that a journal means the same to every later version.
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
// The engine never gives out an id or a fence token twice, even if you replace the directory with a copy, or a power cut loses the end
// of the journal. Each session draws ids from its own series, which is named by 64 random bits (engine.Series). An id that comes from
// an idempotency key or a reminder also depends on the origin of the data, a random value that is drawn at the first opening and is
// part of every copy. So a key finds its first request in a copy too, while the same key in another application is a different
// request.
//
// Each opening starts an epoch. Its fence tokens start at the seconds since 2025, shifted left by 32 bits, but always above the tokens
// of the last recorded epoch (engine_epoch.go). So a clock that was set back does no harm while the directory is the same. An epoch
// may be missing from the record, because an older copy was restored or a forced takeover skipped it. Its tokens may then be above the
// new ones, until the clock has caught up and the engine is opened again.
//
// # Guarantees
//
//   - The guarantees of the semantics hold for all workers in this process.
//   - After kill -9, nothing that was acknowledged is lost. With the durability "disk" that also holds after a power cut, while
//     "process" may lose up to a second.
//   - On a full disk the engine rejects new requests, and recovers when there is space again.
//   - If a flush or an essential write of the store fails, the engine logs the cause, fences every session and stops. The next opening
//     recovers from the files. The same happens within a second if the directory is deleted or moved.
//   - Closing takes at most a minute, whatever the disk does.
//   - A damaged file of the store fails only the reads that need it (store_damage.go).
//   - A panic in a query fails that query (inspect_bug.go). Any other panic stops the engine without a checkpoint (engine_bug.go).
//
// Memory use does not depend on the number of calls. It depends on the pending requests that are not in the backlog, and on the actors
// that are live or changed since the last checkpoint.
package local
