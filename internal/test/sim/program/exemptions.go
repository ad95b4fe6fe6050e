package program

// Exemption names a case in which Pawl promises less than a check demands. The manual states each case
// (docs/reference/rare-cases.md), and [Result.Exempted] counts it. A check asks for an exemption only when it would otherwise fail.
type Exemption string

// The exemptions. Each holds for one invocation, except the last two.
const (
	cutOffInDoubt     Exemption = "cut off: in doubt"
	cutOffBegins      Exemption = "cut off: runs after a cancellation"
	cutOffForgets     Exemption = "cut off: last record lost"
	lateCall          Exemption = "late call"
	forcedInDoubt     Exemption = "forced: in doubt"
	inheritedKey      Exemption = "inherited key"
	undoneDoubt       Exemption = "undone doubt"
	resumedAlone      Exemption = "resumed alone"
	deferredLater     Exemption = "deferred later"
	cancelOnItsWay    Exemption = "cancel on its way"
	purgedState       Exemption = "purged"
	ranAhead          Exemption = "ran ahead"
	redoneInOtherCode Exemption = "redone in other code"
	redoneLockInDoubt Exemption = "redone lock in doubt"
	redonePastKept    Exemption = "redone past a kept step"
	redoneReport      Exemption = "redone report"
	refusedRepetition Exemption = "refused repetition"
	lostEarlyBegin    Exemption = "lost early begin"
	untracedRestore   Exemption = "untraced restore"
)

var exemptions = []Exemption{
	cutOffInDoubt, cutOffBegins, cutOffForgets, lateCall, forcedInDoubt, inheritedKey, undoneDoubt, resumedAlone,
	deferredLater, cancelOnItsWay, purgedState, ranAhead, redoneInOtherCode, redoneLockInDoubt,
	redonePastKept, redoneReport, refusedRepetition, lostEarlyBegin, untracedRestore,
}

// exemptedSubject is an invocation, a step or a worker that has needed an exemption.
type exemptedSubject struct {
	Exemption
	id string
}

// exempt returns holds. If that is true it counts the exemption, once for each id.
func (w *world) exempt(e Exemption, id string, holds bool) bool {
	w.noting.Lock()
	defer w.noting.Unlock()
	if subject := (exemptedSubject{e, id}); holds && !w.exempted[subject] {
		w.exempted[subject] = true
		w.res.Exempted[e]++
	}
	return holds
}
