package fate

import "github.com/pawl-go/pawl/internal/edition"

// Finishes reports whether only its own time-out interrupts a try. An interrupted request may still land: behind its undo, or
// without a further try that could confirm it. A try without a bound, and long work, must stay interruptible.
func Finishes(p Policy) bool {
	return p.Timeout > 0 && p.ProgressTimeout <= 0 && (p.AtMostOnce || p.HasUndo && p.Edition.Has(edition.TriesFinish))
}

// GuardsUndo reports whether the record has to show each try without a reply, since the undo could overtake its request. The undo of a
// transaction closes the key, so no late commit can follow.
func GuardsUndo(p Policy) bool {
	return p.HasUndo && !p.Transaction && !p.Reads && (p.AtMostOnce || p.Edition.Has(edition.TriesFinish))
}

// CountsLate reports whether the ending of a try counts after its time-out. Code that has noticed the time-out may return half of its work.
func CountsLate(p Policy, noticed bool) bool { return !noticed && p.Edition.Has(edition.LateEndings) }
