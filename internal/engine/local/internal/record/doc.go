// Package record is the format of the embedded engine's journal: the kinds of ops, and their codec.
//
// A record is a message of protobuf whose fields are ops, in the order in which they are applied; journal.proto
// describes it. An [Encoder] builds one, and a [Decoder] steps through its ops and through the fields of each.
// The rows of checkpoints use the same two. The package knows nothing of the effect of an op.
//
// A new kind of record needs a number in ops.go, a message in journal.proto, its codec here, a golden record in
// the engine's tests, and a case in the engine's internal/flow/replay.go. Numbers of ops and fields are never used again.
// So does a new field that a reader must not skip, since decoders ignore unknown fields.
//
// If the present [Format] is released, either change also needs the next number there. The engine then states that format in
// the op format when it opens older data, and in each checkpoint and backup, so that older builds refuse them. While a host with
// an older format runs, the engine refuses to write (checkReadable in its engine_upgrade.go). A release that is to roll through
// running hosts has to delay that op, and its new kinds, until all hosts read them.
package record
