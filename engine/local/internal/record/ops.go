package record

import (
	"errors"

	"google.golang.org/protobuf/encoding/protowire"
)

// The kinds of ops: the field numbers of Record in journal.proto. A number is
// never used for anything else, since old journals hold it.
const (
	OpOpened     protowire.Number = 1
	OpJoined     protowire.Number = 2
	OpLost       protowire.Number = 3
	OpRequest    protowire.Number = 4
	OpWrites     protowire.Number = 5
	OpReminder   protowire.Number = 6
	OpOutcome    protowire.Number = 7
	OpBegin      protowire.Number = 8
	OpEnding     protowire.Number = 9
	OpParked     protowire.Number = 10
	OpResumed    protowire.Number = 11
	OpSettled    protowire.Number = 12
	OpDue        protowire.Number = 13
	OpAdvanced   protowire.Number = 14
	OpPostponed  protowire.Number = 15
	OpPaused     protowire.Number = 16
	OpPurged     protowire.Number = 17
	OpImported   protowire.Number = 18
	OpRetry      protowire.Number = 19
	OpSession    protowire.Number = 20
	OpResult     protowire.Number = 21
	OpUndo       protowire.Number = 22
	OpAsk        protowire.Number = 23
	OpReply      protowire.Number = 24
	OpLoaded     protowire.Number = 25
	OpLapsed     protowire.Number = 26
	OpOverride   protowire.Number = 27
	OpOffer      protowire.Number = 28
	OpBooked     protowire.Number = 29
	OpStop       protowire.Number = 30
	OpParcel     protowire.Number = 32
	OpShard      protowire.Number = 33
	OpIndexed    protowire.Number = 37
	OpStored     protowire.Number = 38
	OpGuard      protowire.Number = 39
	OpPaged      protowire.Number = 40
	OpBooks      protowire.Number = 41
	OpWorkflow   protowire.Number = 42
	OpRuns       protowire.Number = 43
	OpLives      protowire.Number = 44
	OpEditions   protowire.Number = 45
	OpPlaces     protowire.Number = 46
	OpAtMostOnce protowire.Number = 47
)

// Newest is the highest kind of op that this version writes.
const Newest = OpAtMostOnce

// OldestKept is the oldest format whose builds read the checkpoints of this version, as long as no record has needed a newer format.
const OldestKept = int(OpLives)

// Guard writes the op guard, at which a build of format 37 stops. Write it before an op with a new
// field that a reader must not skip, since decoders ignore unknown fields, and before a new op below 37,
// so that such a build names the right reason. Rows need none: a checkpoint names its format.
func (w *Encoder) Guard() { w.Shut(w.Open(OpGuard)) }

// FormatOf returns the oldest format whose builds read a kind of op. That is its number, except for the
// kinds that formats 40 and 44 have added in a gap.
func FormatOf(op protowire.Number) int {
	if op == OpParcel || op == OpShard {
		return int(OpLives)
	}
	if op >= OpOffer && op <= OpStop {
		return int(OpPaged)
	}
	return int(op)
}

// Format returns the oldest format whose builds read the record. It copies a record with large values.
func (w *Encoder) Format() (format int) {
	whole := w.Buf
	if len(w.inserts) > 0 {
		whole = w.Whole()
	}
	for d := (Decoder{Rest: whole}); d.Next(); {
		format = max(format, FormatOf(d.Field))
	}
	return format
}

// GuardBooks writes the op books, at which a build of format 40 stops. See Encoder.Books.
func (w *Encoder) GuardBooks() { w.Shut(w.Open(OpBooks)) }

// GuardRuns writes the op runs, at which a build of format 42 stops.
func (w *Encoder) GuardRuns() { w.Shut(w.Open(OpRuns)) }

// GuardLives writes the op lives, at which a build of format 43 stops.
func (w *Encoder) GuardLives() { w.Shut(w.Open(OpLives)) }

// GuardEditions writes the op editions, at which a build of format 44 stops.
func (w *Encoder) GuardEditions() { w.Shut(w.Open(OpEditions)) }

// GuardPlaces writes the op places, at which a build of format 45 stops.
func (w *Encoder) GuardPlaces() { w.Shut(w.Open(OpPlaces)) }

// GuardAtMostOnce writes the op at_most_once, at which a build of format 46 stops.
func (w *Encoder) GuardAtMostOnce() { w.Shut(w.Open(OpAtMostOnce)) }

// ErrBad is the error for bytes that cannot be decoded.
var ErrBad = errors.New("not a record of ours")

// IsProgress reports whether an op is a ProgressOp.
func IsProgress(op protowire.Number) bool {
	return op >= OpResult && op <= OpLapsed || op == OpStop || op == OpWorkflow
}
