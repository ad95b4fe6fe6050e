package engine

import (
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/wording"
)

// Hint is the advice for a parked invocation: see wording.CodeHint.
type Hint struct {
	Summary  string   // contains wording.ErrorInHint; empty for that alone
	Fixes    []string // the likeliest, which the caller's error and the log show. None may repeat an effect
	Remedies []string // for pawl runs show
	// MayNeedResume is true if the run has recorded a value that fixed code cannot produce again, such as the machine's time.
	MayNeedResume bool
}

// Put returns a copy of f with this hint in place of any other.
func (h Hint) Put(f *Failure) *Failure {
	if h.Summary == "" {
		h.Summary = wording.ErrorInHint + "."
	}
	var flags Flags
	if h.MayNeedResume {
		flags, h.Fixes = FlagMayNeedResume, append(slices.Clip(h.Fixes), "After you deploy the fix, this run may still need a resume.")
	}
	causes := []*Failure{Fail(wording.CodeHint, strings.Join(append([]string{h.Summary}, h.Fixes...), "\n"))}
	for _, remedy := range h.Remedies {
		causes = append(causes, Fail(wording.CodeRemedy, remedy))
	}
	return flags.Put(WithoutHint(f).Because(causes...))
}

// HintOn returns the message of the cause wording.CodeHint, or "".
func HintOn(f *Failure) string {
	if i := slices.IndexFunc(f.Causes, func(c *Failure) bool { return c.Is(wording.CodeHint) }); i >= 0 {
		return f.Causes[i].Message
	}
	return ""
}

// WithoutHint returns f, or a copy of it, without a hint and its remedies.
func WithoutHint(f *Failure) *Failure {
	if HintOn(f) == "" {
		return f
	}
	bare := *f
	bare.Flags &^= FlagMayNeedResume
	bare.Causes = slices.DeleteFunc(slices.Clone(f.Causes), func(c *Failure) bool { return c.Is(wording.CodeHint) || c.Is(wording.CodeRemedy) })
	return &bare
}
