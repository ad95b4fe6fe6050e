package engine

import (
	"cmp"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

// FailureKind is the origin of an error.
type FailureKind uint8

// The kinds of failures that can be outcomes.
const (
	// FailureApp is an error that a method returned.
	FailureApp FailureKind = iota
	// FailurePawl is an error of Pawl; its Code is a [Code].
	FailurePawl
	// FailurePanic is a panic of a method; Detail holds the stack as text.
	FailurePanic
)

// Failure is an error in an outcome.
type Failure struct {
	Kind    FailureKind
	Code    string // a Code, or the code the application registered, or ""
	Message string // for people: see [Flags] and [Reason]
	Flags   Flags  `cbor:",omitempty"` // always in the JSON, which tells it from that of an old failure
	Reason  Reason `cbor:",omitempty" json:",omitzero"`
	Detail  []byte // opaque: the encoding of a registered error type, a stack, or the values of a replay that differs
	// Invocation, Actor and Method are where the error arose, if not at the callee.
	Invocation, Actor, Method string
	// Causes are the registered errors that this one wraps or joins.
	Causes []*Failure
	// Source is nil if it is unknown, as in all that release 0.8 has recorded or passed on. Users do not see it.
	Source *Source `cbor:",omitempty" json:"-"`
}

// Fail returns a failure with one of Pawl's codes.
func Fail(code Code, message string) *Failure {
	return &Failure{Kind: FailurePawl, Code: string(code), Message: message}
}

// Is reports whether f is an error of Pawl with a code.
func (f *Failure) Is(code Code) bool { return f.Kind == FailurePawl && f.Code == string(code) }

// Temporary reports whether f is an error of Pawl that the request itself has not caused.
func (f *Failure) Temporary() bool { return f.Kind == FailurePawl && Code(f.Code).Retryable() }

// IsDeclared reports whether f has a code of the application, is ErrExpired, or wraps no other error of Pawl.
func (f *Failure) IsDeclared() bool {
	isOther := func(c *Failure) bool { return !c.IsDeclared() }
	return f.Is(ErrExpired) || f.Kind == FailureApp && (f.Code != "" || !slices.ContainsFunc(f.Causes, isOther))
}

// IsAnswer reports whether f is an error that the application has declared, and that says nothing of a bug or a doubt.
func (f *Failure) IsAnswer() bool {
	return f.IsDeclared() && !f.InDoubt() && !(FlagUndeclared | FlagPlain | FlagSpent | FlagWritesKept).IsOn(f)
}

// InDoubt reports whether a cause of f says that the failed action or request may have happened.
func (f *Failure) InDoubt() bool {
	return slices.ContainsFunc(f.Causes, func(c *Failure) bool { return c.Is(ErrOutcomeUnknown) || c.InDoubt() })
}

// Doubted returns f, or a copy of it, for which InDoubt is true.
func (f *Failure) Doubted() *Failure {
	if f.InDoubt() {
		return f
	}
	return f.Because(Fail(ErrOutcomeUnknown, wording.MayHaveHappened))
}

// FailureOf returns the failure for an error. If err is an [Error], its code and place go into
// their fields, and are not repeated in the message.
func FailureOf(err error) *Failure {
	if e, ok := err.(*Error); ok { //nolint:errorlint // a wrapper has a text of its own
		f := Fail(e.Code, "")
		f.Invocation, f.Actor, f.Method = e.Invocation, e.Actor, e.Method
		if e.Err != nil {
			f.Message = wording.Unprefixed(e.Err.Error())
		}
		return f
	}
	if code := CodeOf(err); code != "" {
		return Fail(code, wording.Unprefixed(err.Error()))
	}
	return &Failure{Message: err.Error()}
}

// Parked returns the failure for the callers of an invocation that was given up. cause is the
// failure of its last attempt, or nil.
func Parked(r *Request, cause *Failure) *Failure {
	if cause != nil && cause.IsRejectedStart() && r.IsRun() {
		return cause
	}
	f := Fail(ErrParked, storedParkedMessage(cause))
	f.Invocation, f.Actor, f.Method = r.ID.String(), r.Actor.String(), r.Method
	if cause != nil {
		f.Message = cmp.Or(explainParked(r, cause), f.Message)
		f.Causes = []*Failure{cause}
	}
	return f
}

// storedParkedMessage returns the message for a method or a workflow. The cause may be nil.
func storedParkedMessage(cause *Failure) string {
	if cause == nil {
		return wording.CalleeParked
	}
	return strings.TrimPrefix(cause.Text(), string(ErrParked)+": ") + "; " + wording.CalleeParked
}

// hintIndex returns the index of the hint among the causes, or -1.
func (f *Failure) hintIndex() int {
	return slices.IndexFunc(f.Causes, func(c *Failure) bool { return c.Is(wording.CodeHint) })
}

// explainParked returns the message for a client. It is "" if the caller is a method or a workflow, or if the cause has no hint.
func explainParked(r *Request, cause *Failure) string {
	i := cause.hintIndex()
	if i < 0 || r.Nested() || r.Delegation != nil {
		return ""
	}
	message := strings.TrimPrefix(cause.Text(), string(ErrParked)+": ")
	_, differs := cause.DiffersAt()
	if differs { // its words say more than its code
		message = strings.TrimPrefix(message, string(ErrBadState)+": ")
	}
	summary, fixes := wording.Explain(cause.Causes[i].Message, message)
	rest := "Details: "
	if differs && cause.IsFor(ReasonNondeterministic) {
		rest = "Other causes: "
	}
	if r.IsRun() {
		rest += shell.Command("pawl runs show", "", r.Actor.String())
	} else {
		rest += shell.Command("pawl invocations show", "", r.ID.String())
	}
	if r.IsRun() && cause.AwaitsRelease() && !FlagMayNeedResume.IsOn(cause) {
		rest = "The run continues when you deploy the fix. " + rest
	}
	lines := []string{wording.Call(r.Actor.Type, r.Actor.ID, r.Method) + wording.IsParked + summary, fixes, rest}
	return strings.Join(slices.DeleteFunc(lines, func(line string) bool { return line == "" }), "\n")
}
