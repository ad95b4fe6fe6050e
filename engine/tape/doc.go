// Package tape keeps the journal of an engine in a log that several processes share, in the care of a system
// that the users of Pawl already have: see [Tape]. One process at a time is the keeper, which appends; any
// other can take its place.
// This package is part of Pawl's machinery, and not meant for applications.
//
//	Append --> block --> send --> Tape --> stored --> settle --> WaitDurable     append.go
//	           many entries in one frame    safe      known to count
//
//	Follow: take --> cycles, blocks in memory                                     take.go, parts.go
//	Claim, Resign, Leased                                                         keep.go
//	NewTailer, Read: blocks in memory, or else the tape                           read.go, old.go, stretch.go
//
// Package core has the rules by which a frame counts. They hold whatever the system below does with the
// frames of a process that was cut off, as long as it keeps what it has acknowledged; if it does not, every
// reader learns of the loss (loss.go). A damaged frame stops every reader (damage.go). Frames may be encrypted (encrypt.go).
//
// An entry has a [queue.Index], as in a queue of this machine: its cycle, and its number in it. Each tenure
// begins a new cycle, so an index is never used twice.
//
// The lease. An old keeper must not answer from an old state. So it acts on nothing when none of its frames
// of the last 0.7 s ([Config.Lease]) has counted, and the next one begins once that time has passed since the last sign of its
// predecessor. No two clocks are compared.
package tape
