package wording

import (
	"cmp"
	"fmt"
	"strings"
)

// Spelling has the names and the advice that differ between the programming languages, so that a message mentions only its reader's.
type Spelling struct {
	Patched, ReadStep, RepeatStep, KeepStep, CleanUp, Offer, UnlessEnded string
	// Declare completes "If this error should fail the run, ...".
	Declare string
	// ObeyTimeout says how the code of an action learns of its timeout.
	ObeyTimeout string
	// Now and Random name the sources of values that are the same in each replay.
	Now, Random string
	// HoldsForKey names the mark of an error that the provider returns for each attempt with one key.
	HoldsForKey string
	// OutcomeUnknown names the test for an error in doubt.
	OutcomeUnknown string
	// Ignored completes "add NAME to ...", for a finding that the check should accept.
	Ignored string

	formerStep string // a format for the old name and the present one
	// These formats complete "If you renamed it, ..." and "If you removed it, ...". That of a member takes the path of its object, and its name.
	formerField, formerMember, removed string
}

// spellings has the languages by the names that their SDKs state, as in fate.Language.
var spellings = map[string]*Spelling{
	"go": {
		Patched: "pawl.Patched", ReadStep: "pawl.ReadStep", RepeatStep: "pawl.RepeatStep", KeepStep: "pawl.KeepStep", CleanUp: "pawl.CleanUp", Offer: "Offer", UnlessEnded: "UnlessEnded",
		Declare:     "register it with pawl.RegisterError",
		ObeyTimeout: "pass the action's ctx to the call",
		Now:         "pawl.Now", Random: "pawl.Random", HoldsForKey: "pawl.HoldsForKey", OutcomeUnknown: "pawl.OutcomeUnknown",
		Ignored:      "the arguments of app.Check",
		formerStep:   "Register the workflow with pawl.FormerStep(%[1]q, %[2]q)",
		formerField:  "tag the new field `pawl:\"NEW,was=%s\"`",
		formerMember: "tag the new field `pawl:\",was=%[2]s\"`",
		removed:      "register the type with pawl.Removed(%q)",
	},
	"node": {
		Patched: "patched()", ReadStep: "readStep", RepeatStep: "repeatStep", KeepStep: "keepStep", CleanUp: "cleanUp()", Offer: "offer()", UnlessEnded: "unlessEnded",
		Declare:     "throw a Failure instead",
		ObeyTimeout: "pass signal() to the call",
		Now:         "now()", Random: "random()", HoldsForKey: "holdsForKey", OutcomeUnknown: "outcomeUnknown",
		Ignored:      "the option ignore of check()",
		formerStep:   "Give the workflow the option was: { %[2]q: %[1]q }",
		formerField:  "declare static was = { NEW: %q }",
		formerMember: "declare static was = { \"%[1]s.NEW\": %[2]q }",
		removed:      "declare static removed = [%q]",
	},
	"python": {
		Patched: "pawl.patched()", ReadStep: "pawl.READ_STEP", RepeatStep: "pawl.REPEAT_STEP", KeepStep: "pawl.KEEP_STEP", CleanUp: "pawl.clean_up", Offer: "offer()", UnlessEnded: "unless_ended",
		Declare:     "raise a pawl.Failure instead",
		ObeyTimeout: "await an async client, or give a blocking client a timeout of its own",
		Now:         "pawl.now()", Random: "pawl.random()", HoldsForKey: "holds_for_key", OutcomeUnknown: "pawl.outcome_unknown",
		Ignored:      "the argument ignore of pawl.check()",
		formerStep:   "Declare it with @pawl.workflow(was={%[2]q: %[1]q})",
		formerField:  "declare was={\"NEW\": %q} in the class",
		formerMember: "declare was={\"%[1]s.NEW\": %[2]q} in the class",
		removed:      "declare removed=[%q] in the class",
	},
	"java": {
		Patched: "Pawl.patched()", ReadStep: "READ_STEP", RepeatStep: "REPEAT_STEP", KeepStep: "KEEP_STEP", CleanUp: "Pawl.cleanUp()", Offer: "offer()", UnlessEnded: "offerUnlessEnded",
		Declare:     "throw a Failure instead",
		ObeyTimeout: "use a client that obeys an interrupt, or give the client a timeout of its own",
		Now:         "Pawl.now()", Random: "Pawl.random()", HoldsForKey: "HoldsForKey", OutcomeUnknown: "Pawl.outcomeUnknown",
		Ignored:      "the argument ignore of Pawl.check()",
		formerStep:   "Annotate the workflow with @FormerStep(was = %[1]q, is = %[2]q)",
		formerField:  "annotate the new field with @Was(%q)",
		formerMember: "annotate the new field with @Was(%[2]q)",
		removed:      "annotate the class with @Removed(%q)",
	},
}

// neutral is for a client that states no language, or one that this release does not know.
var neutral = &Spelling{
	Patched: "a patch", ReadStep: "a read declaration", RepeatStep: "a repeat declaration", KeepStep: "a keep declaration", CleanUp: "a clean-up block", Offer: "offer", UnlessEnded: "unless_ended",
	Declare:     "make it a declared error",
	ObeyTimeout: "give the call a timeout of its own",
	Now:         "Pawl's clock", Random: "Pawl's random values", HoldsForKey: "holds_for_key", OutcomeUnknown: "the test for an unknown outcome",
	Ignored:      "the names that the check ignores",
	formerStep:   "Declare %[1]q as the former name of %[2]q",
	formerField:  "declare %q as a former name",
	formerMember: "declare %[2]q as a former name",
	removed:      "declare %q as removed",
}

// SpellingOf never returns nil.
func SpellingOf[Language ~string](language Language) *Spelling {
	return cmp.Or(spellings[string(language)], neutral)
}

// FormerStep returns a sentence, without its period, that says how to declare a renamed step. An empty name is one that Pawl does not know.
func (s *Spelling) FormerStep(old, present string) string {
	return fmt.Sprintf(s.formerStep, cmp.Or(old, "OLD"), cmp.Or(present, "NEW"))
}

// FormerField returns the declaration of a durable field's former name.
func (s *Spelling) FormerField(old string) string { return fmt.Sprintf(s.formerField, old) }

// FormerMember returns the declaration of the former name at the end of a path into a durable field.
func (s *Spelling) FormerMember(field, path string) string {
	object, old, _ := strings.CutLast(field+"."+path, ".")
	return fmt.Sprintf(s.formerMember, object, old)
}

// Removed returns the declaration of a field that the code lacks on purpose.
func (s *Spelling) Removed(name string) string { return fmt.Sprintf(s.removed, name) }
