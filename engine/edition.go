package engine

import (
	"slices"

	"github.com/pawl-go/pawl/internal/edition"
)

// Edition selects the rules for a program's replays and errors. If Pawl cannot verify that a step is safe, edition 1 runs the step and
// reports the problem afterwards, and edition 2 parks the invocation. In edition 3 a replay is exact. Package internal/edition has the table of rules.
//
// A run has an edition too: the highest under which an attempt has recorded anything. The rules of a replay follow the run, and
// those of an action's errors follow the code. The zero value stands for a build that knows no editions, which has the rules of edition 1.
type Edition = edition.Number

// The editions.
const (
	Edition1 Edition = iota + 1
	Edition2
	Edition3

	NewestEdition = Edition3
)

// NeedsEditions reports whether the component has code of edition 2, whose runs an engine of format 44 would treat as those of edition 1.
func (c *Component) NeedsEditions() bool {
	return slices.ContainsFunc(c.Types, func(t Type) bool { return t.Edition.Has(edition.Recorded) })
}
