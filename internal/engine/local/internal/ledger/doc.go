// Package ledger stores the work that waits outside of memory: open questions, unused offers, joins, invocations that
// sleep, failed tells and the backlog. There may be millions of each, so memory holds only their counts.
//
// # The idea
//
// The ledger is the state of one hidden actor, [Actor]. Like all state, its entries leave memory with the next
// checkpoint, and are in every backup and on every standby. The ledger therefore needs no files and no recovery of its own.
//
// Each feature owns its maps and counts, and only this package knows their names and keys:
//
//	owner      map        key                             value
//	Questions  o          question                        its op ask
//	           a          type, id, name, question        question
//	           r          question                        digest of its answer
//	Offers     offers     type, id, name, number          its op offer
//	           keys       type, id, name, key             number, expiry and fate of its first offer
//	Requests   requests   reply                           its offer, and its outcome once it has one
//	           unreplied  type, id, reply                 reply, while it has no outcome
//	           replied    type, id, reply                 reply, afterwards
//	Joins      tallies    join                            JoinCount
//	           tallies    join, "u"                       the results that its step has received
//	           delegates  join                            ids of its delegates
//	           results    join, index                     name and outcome of a delegate
//	Stored     s          invocation                      its row, or a pointer into bq
//	           sp         run, series, number             a part of the row of a long run
//	           l          place in lists, invocation      invocation
//	Failed     f          type, id, invocation            invocation
//	Runs       g          invocation with a key           generation of its next run, and its workflow
//	EndedKeys  kt         slot, request with a key        its actor and outcome, after its end
//	           k          request with a key              slot, which is the time at which the key lapses
//	Departures departed   invocation with a key           its outcome, while it is in another shard
//	Eras       eras       kind, workflow                  a generation or a time
//	Workflows  w          run of a workflow               its request and outcome, after its end
//	           starters   run, run that has started it    step of the latter, and with shards its group
//	           held       run of a workflow               as in w, after Keep, while it has starters
//	           retrying   stored run that retries         that run
//	Backlog    bq         type, id, place                 row of a queued tell
//	           bd         type, id, tell                  delayed tell
//	           br         type, id, name                  row of a reminder
//	           bt         time, tell or reminder          "bd" or "br", the map that has the timer
//	Due        d          time, id                        what is due then
//	Chores     chores     number                          Chore
//	SetAside   aside      join or run, delegate           a Chore that waits for undos
//	StuckChore stuck      actor or join, number           a Chore that waits for an unreadable entry
//	Tickets    tickets    number                          Ticket
//	Parcels    parcels    shard, number                   messages to another shard, until that has confirmed them
//	chunks     chunks     chunk of a large value          its frame, or its place in a pack
//	           packed     pack, chunk                     that place
//	erasures   erased     mark                            the last record that the mark is for
//
// # Writing and reading
//
// The flow writes through a [Ledger] while it applies a record, under the engine's mutex. The engine reads through a
// [Reader] without that mutex, since a read may wait for a disk or a database. The sweep, which matches offers and
// counts delegates, records its decisions as [Changes].
//
// # Invariants
//
//	L1 A write never depends on a read. So a record can be applied again to a store that is newer than the record.
//	   The exception is a read of parts, which stay until no record that needs them can be applied again.
//	L2 If the effect of a record depends on stored entries, the record adds a Chore, and the sweep decides later.
//	   While the sweep is idle, the record itself may have that decision, from entries in memory.
//	L3 Each count equals the number of its entries. Checkpoints save the counts with the flow.
//	L4 No entry of Due is earlier than Due.Next, and no timer of the backlog is earlier than Backlog.NextTimer.
//	L5 Names and keys are part of the stored format, and never change.
package ledger
