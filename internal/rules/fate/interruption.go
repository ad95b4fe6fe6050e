package fate

import "github.com/pawl-go/pawl/internal/sys/mutant"

// Finishes reports whether only its own time-out interrupts an attempt. An interrupted request may still land: behind its undo, or
// without a further attempt that could confirm it. Long work must stay interruptible, unless its policy bounds it.
func Finishes(p Policy) bool {
	if mutant.Is(mutant.UndoOvertakes) || mutant.Is(mutant.OvertakesUnseen) {
		p.HasUndo = false
	}
	isBounded := p.ProgressTimeout <= 0 && (p.Timeout > 0 || !p.IsLong)
	return isBounded && (p.AtMostOnce || p.HasUndo)
}

// GuardsUndo reports whether the record has to show each attempt without a reply, since the undo could overtake its request. The undo of a
// transaction closes the key, so no late commit can follow.
func GuardsUndo(p Policy) bool {
	if mutant.Is(mutant.OvertakesUnseen) {
		return false
	}
	return p.HasUndo && !p.Transaction && !p.Reads
}
