package engine

import (
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"time"
)

// Settlement is what an operator has found out about an action in doubt, mostly from the provider's own records.
type Settlement struct {
	// Step is the name of the action. Without it, Operator.Settle only parks an invocation that retries.
	Step string
	// Seen is Doubt.Seen as the operator has seen it. A settlement is refused if the action may have had an attempt since.
	Seen string
	// Outcome is the value with which the action has happened, or its refusal. Nil says that the action has not happened, and is
	// to be tried with a new key.
	Outcome *Outcome
	// More has the settlements of further actions. All are recorded together, or none is.
	More []Settlement
	// StaysParked is true if the settlement of another call of the same run follows, which resumes the run and all its calls.
	StaysParked bool
}

// Doubt describes an action of a parked invocation that an operator can settle.
type Doubt struct {
	Step  string    `json:"step"`
	Key   string    `json:"key"`
	Since time.Time `json:"since,omitzero"` // the key's earliest possible use, if that is known
	Seen  string    `json:"seen"`
	// Stopped is a time since which the action has had no attempt.
	Stopped time.Time `json:"stopped,omitzero"`
	// Unaccepted is true if the action has an ActionFinding that does not count yet. Rejected says why the code has rejected that finding, if it has.
	Unaccepted bool   `json:"unaccepted,omitempty"`
	Rejected   string `json:"rejected,omitempty"`
	// Settled is true if the code has accepted an operator's value, which a further settlement can correct.
	Settled bool `json:"settled,omitempty"`
	// AtMostOnce is true if the action happens at most once, so that no resume tries it again.
	AtMostOnce bool `json:"at_most_once,omitempty"`
}

// The values of Result.Unexpected after which an action has no further attempt, and parks its invocation. Only a resume drops them.
const (
	NoAttemptLeft = math.MaxInt32
	HeldForSettle = NoAttemptLeft - 1
)

// HoldOf returns the id that says, among the waits of Handler.TryNow, that an action has become HeldForSettle.
func HoldOf(key ID) ID { return Derive("hold", key.String()) }

// SettlementOf returns the id of the note of an action's last settlement, which is the same for all keys of the action.
func SettlementOf(action ID) ID { return Derive("settlement", strconv.FormatUint(action.Hi, 10)) }

// FirstUse is the id of a note in Delivery.Made. Its time precedes the actions that an earlier repetition of the call has begun without a record.
var FirstUse = Derive("first use")

// AgingKey describes the action in doubt whose provider will be the first to forget its idempotency key.
type AgingKey struct {
	Step  string    `json:"step"`
	Since time.Time `json:"since"` // the key's earliest possible use
	Until time.Time `json:"until"` // the end of the key's life
}

// The codes of further causes of the failure that parks an invocation.
const (
	codeAgingKey      = "aging_key"
	codeAwaitsRelease = "awaits_release"
	codeUnsettledCall = "unsettled_call"
)

// Aging returns a copy of f for which AgingKey returns k.
func (f *Failure) Aging(k AgingKey) *Failure {
	cause := Fail(codeAgingKey, "")
	cause.Detail, _ = json.Marshal(k) // a text and times of this era always encode
	return f.Because(cause)
}

// AgingKey returns nil unless f has parked an invocation with an action in doubt that relies on its key.
func (f *Failure) AgingKey() (k *AgingKey) {
	for _, c := range f.Causes {
		if c.Is(codeAgingKey) && json.Unmarshal(c.Detail, &k) == nil {
			return k
		}
	}
	return nil
}

// AwaitingRelease returns a copy of f for which AwaitsRelease is true.
func (f *Failure) AwaitingRelease() *Failure {
	return f.Because(Fail(codeAwaitsRelease, ""))
}

// AwaitsRelease reports whether f parks a run that each other release tries once: its replay differs, or it has met a bug.
func (f *Failure) AwaitsRelease() bool {
	return slices.ContainsFunc(f.Causes, func(c *Failure) bool { return c.Is(codeAwaitsRelease) || c.Is(CodeReplayDiffers) })
}

// AwaitingSettlement returns a copy of f for which RenewsNothing is true. The id of a call, which may be empty, is for UnsettledCall.
func (f *Failure) AwaitingSettlement(call string) *Failure {
	return f.Because(Fail(codeUnsettledCall, call))
}

// AwaitsSettlement reports whether f comes from AwaitingSettlement.
func (f *Failure) AwaitsSettlement() bool {
	return slices.ContainsFunc(f.Causes, func(c *Failure) bool { return c.Is(codeUnsettledCall) })
}

// RenewsNothing reports whether f, which may be nil, parks an invocation for a settlement, or a run for a bug. No refusal is the
// cause of such a stop, so a resume repeats none.
func (f *Failure) RenewsNothing() bool {
	return f != nil && slices.ContainsFunc(f.Causes, func(c *Failure) bool { return c.Is(codeUnsettledCall) || c.Is(codeAwaitsRelease) })
}

// UnsettledCall returns the id of a nested call that is parked for a settlement, if f, which may be nil, is or passes on its error.
func (f *Failure) UnsettledCall() string {
	if f == nil {
		return ""
	} else if f.Is(codeUnsettledCall) {
		return f.Message
	}
	for _, c := range f.Causes {
		if id := c.UnsettledCall(); id != "" {
			return id
		}
	}
	return ""
}

// WaitsForSettlement returns the failure that parks a run at such a call.
func WaitsForSettlement(call string) *Failure {
	return Fail(ErrBadState, "the run waits for its call "+call+", which was parked with an action in doubt. "+
		"Settle that call, or resume the run if the call has ended").AwaitingSettlement(call)
}
