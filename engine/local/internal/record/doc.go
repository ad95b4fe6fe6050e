// Package record is the format of the embedded engine's journal: the kinds of ops, and their codec.
//
// A record is a message of protobuf whose fields are ops, in the order in which they are applied; journal.proto
// describes it. An [Encoder] builds one, and a [Decoder] steps through its ops and through the fields of each.
// The rows of checkpoints use the same two. The package knows nothing of the effect of an op.
//
// A new kind of record needs a number in ops.go, a message in journal.proto, its codec here, a golden record in
// the engine's tests, and a case in the engine's internal/flow/replay.go. Numbers of ops and fields are never used again.
// While an older host runs, the engine refuses to write the new kind. If applications get it without using a new
// feature, ask the engine's mayWrite first, and keep the former behaviour until that is true; raise its completeFormat too.
// Any other record with the kind raises the format of the data: name its feature in the engine's FormatAdvice, and let RaiseFormat write the kind.
package record
