package dispatch

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// Code that cannot read a value does not run on it (docs/internals/books.md, rule 7). A binding compares values with its types, and this file
// decides which differences stop a method. foreignfields.go does so for whole durable fields.

// Lost is a member of a value that is not empty, and for which the code has no place.
type Lost struct {
	// Of is the durable field with the value, or the method whose input it is.
	Of      string `json:"of"`
	IsInput bool   `json:"input,omitempty"`
	// Path leads from the value to the member, with dots. It has no indexes and no keys of maps. It is "" for a whole durable field.
	Path string `json:"path,omitempty"`
	// Place is Path with * for each key of a map, in a language that declares a former name by such a path. It may be "".
	Place string `json:"place,omitempty"`
	// MayBeRenamed is true if the member's object lacks a member that the code has.
	MayBeRenamed bool `json:"renamed,omitempty"`
}

// WholeInput is the Path of an input that is no object, for a method that takes none.
const WholeInput = "1"

// Name returns the name by which code declares the removal.
func (l Lost) Name() string { return engine.FieldName{Name: l.Of, Member: l.Path}.String() }

// Check says which of the members that code lacks stop an attempt.
type Check uint8

// The checks.
const (
	CheckNone    Check = iota
	CheckRenamed       // only those that may be renamed
	CheckAll
)

// CheckOfState returns the check for the values of durable fields. A read-only method loses nothing, but would misread a renamed member.
func (attempt *Attempt) CheckOfState() Check {
	if attempt.read {
		return CheckRenamed
	}
	return CheckAll
}

// CheckOfInput returns the check for the argument of a method. An outside caller may send further members. Runs and undos have checks of their own.
func (attempt *Attempt) CheckOfInput() Check {
	switch r := attempt.req; {
	case r.Release == "" && r.NotBefore.IsZero(), r.Method == engine.WorkflowMethod, r.Undo != nil, r.After != nil:
		return CheckNone
	case r.Release == "": // it has waited, so the code may have changed since
		return CheckRenamed
	case r.Release == attempt.c.ownRelease:
		return CheckNone
	}
	return CheckAll
}

// MethodName returns the present name of the attempt's method, for Lost.Of.
func (attempt *Attempt) MethodName() string { return attempt.m.Name }

// noteRelease sets Worker.ownRelease, which is the version. Without one, each session counts as a release.
func (c *Worker) noteRelease(s engine.Session) {
	c.ownRelease = cmp.Or(c.cfg.Version, engine.SessionMark+strconv.FormatUint(s.Number(), 36))
}

// releaseFor returns engine.Request.Release for a request to a method. A request without an input needs none. A process that has neither a version
// nor the callee's code counts as an outside caller.
func (c *Worker) releaseFor(typ string, payload []byte) string {
	t, isEmpty := c.types[typ], len(payload) == 0 || bytes.HasSuffix(payload, []byte("[]"))
	if isEmpty || c.cfg.Version == "" && (t == nil || t.Opaque) {
		return ""
	}
	return c.ownRelease
}

// AcceptedLosses returns the names of the values that an operator has given up for this request.
func (attempt *Attempt) AcceptedLosses() (names []string) {
	if attempt.read || !attempt.e.d.WasHeld {
		return nil
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	if m := attempt.e.history[engine.LossNote]; m != nil {
		_ = json.Unmarshal(m.Result.Value, &names) // the engine has encoded them
	}
	return names
}

// RefuseLoss ends the attempt, whatever its code does next, if one of some members counts. It then returns ErrBadState.
func (attempt *Attempt) RefuseLoss(lost ...Lost) error {
	f := attempt.unreadable(lost)
	if f == nil {
		return nil
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	attempt.progressing()
	attempt.stopToPark(f)
	return &FailureError{f}
}

// unreadable returns the reason to stop for some members, or nil if none counts.
func (attempt *Attempt) unreadable(lost []Lost) *engine.Failure {
	excused := slices.Concat(attempt.e.actor.typ.Removed, attempt.AcceptedLosses())
	lost = slices.DeleteFunc(slices.Clone(lost), func(l Lost) bool {
		check := attempt.CheckOfState()
		if l.IsInput {
			check = attempt.CheckOfInput()
		}
		return check == CheckNone || check == CheckRenamed && !l.MayBeRenamed || slices.Contains(excused, l.Name())
	})
	if len(lost) == 0 || mutant.Is(mutant.LossIgnored) {
		return nil
	}
	h := &engine.Hold{IsUnreadable: true}
	for _, l := range lost {
		h.Lost = append(h.Lost, l.Name())
	}
	slices.Sort(h.Lost)
	h.Lost = slices.Compact(h.Lost)
	f := engine.Unreadable(lost[0].describe(attempt.req.Actor.Type, attempt.spelling()))
	f.Actor, f.Method = attempt.req.Actor.String(), attempt.req.Method
	if attempt.read {
		return f
	}
	return f.Holding(h)
}

// shown returns a name without the parts that look like data, since logs and notices have it.
func shown(name string) string {
	parts := strings.Split(name, ".")
	for i := range parts {
		if parts[i] != WholeInput {
			parts[i] = wording.Field(parts[i])
		}
	}
	return strings.Join(parts, ".")
}

func (l Lost) describe(typ string, words *wording.Spelling) string {
	what, rename := fmt.Sprintf("the stored %s.%s has the field %q", typ, l.Of, shown(l.Path)), words.FormerMember(l.Of, shown(cmp.Or(l.Place, l.Path)))
	switch {
	case l.IsInput:
		what, rename = fmt.Sprintf("the input of %s.%s has the field %q", typ, l.Of, shown(l.Path)), "keep its former name in JSON"
	case l.Path == "":
		what, rename = fmt.Sprintf("%s has stored the durable field %q", typ, l.Of), words.FormerField(l.Of)
	}
	return fmt.Sprintf("%s, which this release lacks. If you renamed it, %s. If you removed it, %s", what, rename, words.Removed(shown(l.Name())))
}

// yieldToSender returns the reason to stop code without types on an input of a newer release, or nil. Such code cannot tell whether it knows
// each member, so it leaves the request to that release while one of its workers is up.
func (attempt *Attempt) yieldToSender() *engine.Failure {
	if !attempt.e.d.HasNewerHost || !attempt.e.actor.typ.IsUntyped || attempt.CheckOfInput() == CheckNone {
		return nil
	}
	return engine.Unreadable(fmt.Sprintf("the newer release %s has sent the input, which may have a field that this release lacks. Deploy that release, "+
		"or resume the request to run it on the older code", attempt.req.Release))
}

// holdingUnreadable is entry.holding for engine.ReasonUnreadable.
func (e *entry) holdingUnreadable(f *engine.Failure, p *past) *engine.Failure {
	h := cmp.Or(f.Hold(), &engine.Hold{IsUnreadable: true})
	if h.HasUndos = e.d.Undos; p != nil && p.isGuarded {
		h.Effects, h.Writes = e.describeEffects(p), p.own.describe()
	}
	hint := engine.Hint{Fixes: []string{"The request and its actor wait, and continue by themselves when a release that can read the value is up."}}
	if h.Lost != nil {
		hint.Remedies = []string{"To continue on this code, and lose the values that --dry-run names:\n" + command("resume", e.d.Request) + " --accept loss"}
	}
	bare := *f
	bare.Causes = nil
	return hint.Put(&bare).Holding(h)
}
