package record

import (
	"errors"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// The kinds of ops: the field numbers of Record in journal.proto. A number is
// never used for anything else, since old journals hold it.
const (
	OpOpened    protowire.Number = 1
	OpJoined    protowire.Number = 2
	OpLost      protowire.Number = 3
	OpRequest   protowire.Number = 4
	OpWrites    protowire.Number = 5
	OpReminder  protowire.Number = 6
	OpOutcome   protowire.Number = 7
	OpBegin     protowire.Number = 8
	OpEnding    protowire.Number = 9
	OpParked    protowire.Number = 10
	OpResumed   protowire.Number = 11
	OpSettled   protowire.Number = 12
	OpDue       protowire.Number = 13
	OpAdvanced  protowire.Number = 14
	OpPostponed protowire.Number = 15
	OpPaused    protowire.Number = 16
	OpPurged    protowire.Number = 17
	OpImported  protowire.Number = 18
	OpRetry     protowire.Number = 19
	OpSession   protowire.Number = 20
	OpResult    protowire.Number = 21
	OpUndo      protowire.Number = 22
	OpAsk       protowire.Number = 23
	OpReply     protowire.Number = 24
	OpLoaded    protowire.Number = 25
	OpLapsed    protowire.Number = 26
	OpOverride  protowire.Number = 27
	OpOffer     protowire.Number = 28
	OpBooked    protowire.Number = 29
	OpStop      protowire.Number = 30
	OpParcel    protowire.Number = 32
	OpShard     protowire.Number = 33
	OpIndexed   protowire.Number = 37
	OpStored    protowire.Number = 38
	OpPaged     protowire.Number = 40
	OpWorkflow  protowire.Number = 42
	// OpFormat states the format of the data. Its number is the first format that has this op, since a build of format 47 or older
	// reports the number of an unknown op as the format that it cannot read.
	OpFormat protowire.Number = 48
)

// Format is the format of the data that this build writes, and the newest that it reads.
const Format = 48

// IsGuard reports whether an op is a guard: an empty op that formats 39 to 47 wrote to stop the builds before them. Readers skip guards.
func IsGuard(op protowire.Number) bool { return op == 39 || op == 41 || op >= 43 && op <= 47 }

// IsAboutSessions reports whether the record only says that the engine has opened, that workers have come or gone, or that shards have met.
func (w *Encoder) IsAboutSessions() bool {
	for d := (Decoder{Rest: w.Whole()}); d.Next(); {
		if !slices.Contains([]protowire.Number{OpOpened, OpJoined, OpLost, OpSession, OpShard}, d.Field) {
			return false
		}
	}
	return !w.Empty()
}

// ErrBad is the error for bytes that cannot be decoded.
var ErrBad = errors.New("not a record of ours")

// IsProgress reports whether an op is a ProgressOp.
func IsProgress(op protowire.Number) bool {
	return op >= OpResult && op <= OpLapsed || op == OpStop || op == OpWorkflow
}
