// Package service runs deterministic handlers between queues: it reads messages
// from one or several input queues, calls a Go method for each, and writes the
// messages that the method sends to an output queue. The outputs of each input are
// written exactly once, over any crash, without a file of positions.
// docs/parts/services.md is the guide for its users.
//
// # How it works
//
// Every message on an output queue carries its history: the queue (the source, by its number) and the index of the input that caused
// it, and likewise for the causes of that input. The outputs of one input are in one batch, which is written whole or not at all. So the
// output queue shows which inputs were handled. When a service starts, it finds the last record of its output queue, replays the
// inputs up to that record to rebuild its state, and continues with the next input.
//
//	input 1 ──┐  take: up to 64 of each in turn
//	input 2 ──┼─▶ handler ─▶ arena ─▶ wait until the inputs are acknowledged
//	input 3 ──┘                        └─▶ append ─▶ output queue
//
// The inputs of several queues are merged in the order of their arrival, and a replay needs the same order. So the first output of an
// input also lists the inputs that were handled since the previous record, as runs (ranges of consecutive inputs from one queue). A
// replay reads the output queue forwards, and gives the inputs to the handler in that order. After a crash, inputs whose order was not
// recorded may be merged differently. That is safe, because they had no effect outside the process.
//
//	record on the output queue     inputs handled           content of the record
//	Message   cause 1@3            1@1 1@2 1@3              runs: none besides its own
//	Message   cause 2@1            1@4 2@1                  runs: 1 through 4
//	Message   cause 2@1, second
//	Order     cause 1@9            2@2 1@5 1@6 ... 1@9      runs: 2 through 2; nothing sent
//
// A record is the group of entries that one input has produced on the output queue:
// one or several messages, an Order or a Dead entry. Entries that are not messages
// are for the service itself; services that read the queue skip them:
//
//   - Begin: the service begins with an empty state, and the inputs at these
//     positions. If it names an earlier Begin, inputs were added, which begin at
//     these positions.
//   - Order: the runs of inputs so far, if many inputs had no outputs.
//   - Dead: the input was written to the queue of dead letters, for this reason.
//
// # Format of a message
//
// The fields that the flags name follow in the order of their bits. Numbers are
// unsigned varints unless said otherwise; the shortest form is the only one.
//
//	0      1      2       3
//	┌──────┬──────┬───────┬─────────┬─────────┐
//	│ 0xB1 │ kind │ flags │ fields  │ payload │
//	└──────┴──────┴───────┴─────────┴─────────┘
//	kind   0 message, 1 order, 2 begin, 3 dead
//	flags  1   time       Unix nanoseconds, zigzag varint, not 0
//	       2   history    count of 1 to 16, then source and index of each; the cause first
//	       4   ordinal    among the outputs of its input, above 0
//	       8   order      CRC32C of the cause's entry on its queue, 4 bytes little
//	                      endian; count; source and last index of each run before its own
//	       16  positions  index of the current Begin (0: this entry); count; source
//	                      and index of the last handled input of each, with this one; an
//	                      index one below the first entry where none was handled yet
//	       32  type       length, bytes; not empty
//	       64  reason     length, bytes; not empty
//
// # The files
//
//   - The configuration and the errors: config.go, errors.go.
//   - The format of a message: envelope.go, frame.go.
//   - Registering and calling handlers: handler.go, context.go, codec.go.
//   - The loop that reads inputs and writes outputs: service.go, input.go, output.go.
//   - Starting, and the replay: start.go, replay.go.
//   - Snapshots: snapshot.go, snapshotfile.go.
//   - Dead letters: dead.go.
//   - Sharing progress between the hosts of replicated queues: sharing.go, sharing_snapshots.go.
//   - Running the services that a configuration file describes: file.go, file_entries.go, file_queues.go, file_runner.go.
//   - Publishing and reading messages: publisher.go, messages.go.
//
// # Invariants
//
//  1. No entry is appended before the inputs that it depends on (all handled up to
//     its cause) are acknowledged: see Input.Acknowledged.
//  2. The runs on the output queue, from a Begin on, are the whole order in which
//     inputs were handled up to the last record.
//  3. A snapshot is the state at a record, not between two, and is written after
//     that record is committed. It is used only if that record still exists.
//  4. A Dead entry is committed before its letter is appended, and the letter is
//     committed before anything else is appended: at most the last record can lack
//     its letter.
//  5. A position of Named moves only after its outputs are committed and flushed. On replicated
//     queues, no input has an effect before a takeover would find the position of the step before.
//
// # Limits
//
//   - A handler must be deterministic: the same state and message must give the same state and outputs. So use Context.Time, which is
//     the time of the message, in place of the clock.
//   - A handler runs on one goroutine.
//   - Only one service may write to an output queue, or to a queue of dead letters.
//   - The outputs of one input must not be larger than one cycle of the output queue allows (see queue.MaxEntry).
package service
