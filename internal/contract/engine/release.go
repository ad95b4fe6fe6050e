package engine

import (
	"hash/fnv"
	"slices"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/large"
)

// A release is a version of the application's code (Worker.Version). The release that has first joined later is the newer one. A
// run whose replay differs from its record on one release is offered to the others.

// CodeReplayDiffers is the code of a cause of the failure with which a run is parked before its frontier. Its message names the step.
const CodeReplayDiffers = "replay_differs"

// Differing returns a copy of f for which DiffersAt returns a step, which may be empty.
func (f *Failure) Differing(step string) *Failure {
	marked := *f
	marked.Causes = append(slices.Clip(f.Causes), Fail(CodeReplayDiffers, beginning(step, NameLimit)))
	return &marked
}

// DifferingAt is Differing for a known step. The description tells that step from the others with its name.
func (f *Failure) DifferingAt(step, description string) *Failure {
	return f.Because(Fail(CodeReplayDiffers, beginning(step, NameLimit)).From(Derive(CodeReplayDiffers, description)))
}

// DiffersExactlyAt reports whether DifferingAt has received a description.
func (f *Failure) DiffersExactlyAt(description string) bool {
	return slices.ContainsFunc(f.Causes, func(c *Failure) bool { return c.IsFrom(Derive(CodeReplayDiffers, description)) })
}

// DiffersAt reports whether f is the reason to park a run that another release might continue.
func (f *Failure) DiffersAt() (step string, differs bool) {
	for _, c := range f.Causes {
		if c.Is(CodeReplayDiffers) {
			return c.Message, true
		}
	}
	return "", false
}

// codeFits is the code of a further cause of that failure. Its message is the release that has continued the run last.
const codeFits = "fits_release"

// Fitting returns a copy of f for which FittingRelease returns a version.
func (f *Failure) Fitting(version string) *Failure {
	marked := *f
	marked.Causes = append(slices.Clip(f.Causes), Fail(codeFits, version))
	return &marked
}

// FittingRelease returns the release that has continued a parked run last, or "" if there is none to name.
func (f *Failure) FittingRelease() string {
	if i := slices.IndexFunc(f.Causes, func(c *Failure) bool { return c.Is(codeFits) }); i >= 0 {
		return f.Causes[i].Message
	}
	return ""
}

// UndoDigest stands for an undo that a run has on record, so that a replay can compare it with that of the present code.
type UndoDigest struct {
	_        struct{} `cbor:",toarray"`
	Of       ID
	Code     uint32 // of the type, the method and Finally, which only a release changes
	Argument uint32 // of the actor's id and the payload
}

// DigestOfUndo returns the digest of a request with Undo set. A payload that is stored apart gives another digest: see IsOf.
func DigestOfUndo(u *Request) UndoDigest { return digestOfUndo(u, large.Is(u.Payload)) }

// IsOf reports whether d is the digest of an undo, whether or not the recorded one has its payload apart.
func (d UndoDigest) IsOf(u *Request) bool {
	isApart := large.Size(u.Payload) >= large.From // the likelier form
	return d == digestOfUndo(u, isApart) || d == digestOfUndo(u, !isApart)
}

// CodeOfUndo returns UndoDigest.Code.
func CodeOfUndo(u *Request) uint32 {
	code := fnv.New32a()
	code.Write([]byte(u.Actor.Type + "\x00" + u.Method + "\x00" + strconv.FormatBool(u.Undo.Finally)))
	return code.Sum32()
}

func digestOfUndo(u *Request, isApart bool) UndoDigest {
	argument := fnv.New32a()
	argument.Write([]byte(u.Actor.ID + "\x00"))
	if isApart {
		argument.Write(large.Identity(u.Payload))
	} else {
		argument.Write(u.Payload)
	}
	return UndoDigest{Of: u.Undo.Of, Code: CodeOfUndo(u), Argument: argument.Sum32()}
}

// Adoption gives a recorded step of a run the undo of the present code. The engine ignores it if the step's undo was sent or dropped.
type Adoption struct {
	Undo *Request
	// IsNew is true if the step was recorded without an undo. Otherwise Undo only replaces an undo that the run still has.
	IsNew bool
}
