// Package tape keeps the journal of an engine in a log that several processes share, and that another system stores, such as Kafka or
// PostgreSQL: see [Tape]. One process at a time is the leader, which appends. Any other process can take over.
//
//	Append --> block --> send --> Tape --> stored --> settle --> WaitDurable     append.go
//	           many entries in one frame    safe      known to count
//
//	Follow: take --> cycles, blocks in memory                                     take.go, parts.go
//	Claim, Resign, Leased                                                         keep.go
//	NewTailer, Read: blocks in memory, or else the tape                           read.go, old.go, stretch.go
//
// Package core has the rules by which a frame counts as committed. They hold whatever the other system does with the frames of a
// process that was cut off, as long as it keeps the frames that it acknowledged. If it loses one, every reader learns of the loss. A
// damaged frame stops every reader.
//
// An entry has a [queue.Index], as in a local queue: its cycle, and its number in that cycle. Each new leader starts a new cycle, so
// an index is never used twice.
//
// A leader that was replaced must not answer from its outdated state. So a leader has a lease: it does nothing unless one of its
// frames of the last 0.7 s ([Config.Lease]) was committed. The next leader starts only when that time has passed since the last sign
// of its predecessor. No two clocks are compared.
//
// # The files
//
//   - The interface to the other system, and the log on top of it: tape.go, log.go, mark.go.
//   - Frames, their encryption, and the blocks of entries in them: frame.go, encrypt.go, block.go.
//   - Appending: append.go.
//   - Following the log: take.go, parts.go.
//   - Becoming the leader, and the lease: keep.go, slow.go.
//   - Reading entries: read.go, old.go, stretch.go.
//   - Lost and damaged frames: loss.go, damage.go.
package tape
