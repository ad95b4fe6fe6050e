package record

import (
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// ResultKind says what an op result means. The journal has no field for it: the kind follows from the flags
// and times that are set, so that each older format reads a newer kind as the nearest that it knows.
type ResultKind uint8

// The kinds that concern an action.
const (
	// Answered: the action has a value, or a refusal without doubt.
	Answered ResultKind = iota
	// AttemptFailed: an attempt has ended without an answer, and the next one is due at Due.
	AttemptFailed
	// FailedInDoubt: the action is refused or given up, and an earlier attempt may have happened. The op reply has this
	// kind if an answer of a join is in doubt.
	FailedInDoubt
	// Unanswered: an action attempt begins, or has ended with its attempt.
	Unanswered
	// Withdrawn: the attempt that Unanswered has announced does not begin.
	Withdrawn

	// The kinds that concern the whole step.

	// Sleeps and Rests: see engine.Idle.
	Sleeps
	Rests
	// Announces: see engine.Effects.Announces.
	Announces
	// TriesNow: an operator has made the next attempt and the next action attempts due.
	TriesNow
)

// InDoubt reports whether the kind leaves it open if the action has happened.
func (k ResultKind) InDoubt() bool { return k == FailedInDoubt || k == Unanswered }

// SavesProgress reports whether an op result has the progress of an action as its value.
func (x *ProgressOp) SavesProgress() bool { return x.Kind == Unanswered && len(x.Out.Value) > 0 }

// ResultOp returns the op for a result of an invocation.
func ResultOp(of engine.ID, r *engine.Result, now time.Time) *ProgressOp {
	x := &ProgressOp{Invocation: of, ID: r.ID, Name: r.Name, Out: r.Outcome, When: now, Due: r.Next, Ran: r.Ran, Attempts: r.Attempts, NamedWaits: r.NamedWaits, Unexpected: r.Unexpected}
	x.Streak, x.OnRelease, x.Since, x.KeyLife = r.Streak, r.OnRelease, r.Since, r.KeyLife
	x.NotDone, x.AtMostOnce, x.Unreplied, x.Lasts = r.NotDone, r.AtMostOnce, r.Unreplied, r.Lasts
	x.Input, x.Ended, x.Expired = r.Input, r.Ended, r.Expired
	flags := resultFlags{doubt: r.Doubt}
	if r.Withdrawn {
		flags.idle = idleWithdrawn
	}
	x.Kind = flags.kind(x)
	return x
}

// StepOp returns the op of a kind that concerns the whole step.
func StepOp(kind ResultKind, by engine.Attempt, now time.Time) *ProgressOp {
	return &ProgressOp{Kind: kind, Invocation: by.ID, Attempt: by.N, Due: now}
}

// resultFlags are the fields of the journal that tell the kinds apart.
type resultFlags struct {
	doubt, triesNow bool
	idle            uint64
}

// The values of the field idle.
const (
	idleSleeps = iota + 1
	idleRests
	idleAnnounces
	idleWithdrawn
)

var idleKinds = [...]ResultKind{idleSleeps: Sleeps, idleRests: Rests, idleAnnounces: Announces, idleWithdrawn: Withdrawn}

func (f resultFlags) kind(x *ProgressOp) ResultKind {
	switch {
	case f.triesNow:
		return TriesNow
	case f.idle > 0 && f.idle < uint64(len(idleKinds)):
		return idleKinds[f.idle]
	case f.doubt && x.Out.Failure == nil && !x.Due.IsZero():
		return Unanswered
	case f.doubt:
		return FailedInDoubt
	case !x.Due.IsZero() && x.Out.Failure != nil:
		return AttemptFailed
	}
	return Answered
}

// resultFields writes the fields that only the op result has.
func (w *Encoder) resultFields(x *ProgressOp) {
	w.Flag(15, x.Kind.InDoubt())
	w.Uint(16, uint64(x.Attempts))
	w.Uint(17, uint64(max(0, slices.Index(idleKinds[:], x.Kind))))
	w.Uint(18, uint64(x.Attempt))
	w.Flag(19, x.Kind == TriesNow)
	w.Uint(20, uint64(x.NamedWaits))
	w.Uint(22, uint64(x.Unexpected))
	w.Uint(23, uint64(x.Streak))
	w.Flag(24, x.OnRelease)
	w.Time(25, x.Since)
	w.Flag(26, x.NotDone)
	w.Flag(27, x.AtMostOnce)
	w.Time(28, x.Unreplied)
	w.Uint(29, protowire.EncodeZigZag(int64(x.KeyLife)))
	w.Flag(30, x.Lasts)
	w.Uint(31, x.Input)
	w.Time(32, x.Ended)
	w.Uint(36, uint64(x.Expired))
}

// resultField reads the current field if resultFields has written it.
func (d *Decoder) resultField(x *ProgressOp, flags *resultFlags) {
	switch d.Field {
	case 15:
		flags.doubt = d.Num != 0
	case 16:
		x.Attempts = uint32(d.Num)
	case 17:
		flags.idle = d.Num
	case 18:
		x.Attempt = uint32(d.Num)
	case 19:
		flags.triesNow = d.Num != 0
	case 20:
		x.NamedWaits = uint32(d.Num)
	case 22:
		x.Unexpected = uint32(d.Num)
	case 23:
		x.Streak = uint32(d.Num)
	case 24:
		x.OnRelease = d.Num != 0
	case 25:
		x.Since = d.Time()
	case 26:
		x.NotDone = d.Num != 0
	case 27:
		x.AtMostOnce = d.Num != 0
	case 28:
		x.Unreplied = d.Time()
	case 29:
		x.KeyLife = time.Duration(protowire.DecodeZigZag(d.Num))
	case 30:
		x.Lasts = d.Num != 0
	case 31:
		x.Input = d.Num
	case 32:
		x.Ended = d.Time()
	case 36:
		x.Expired = uint32(d.Num)
	}
}
