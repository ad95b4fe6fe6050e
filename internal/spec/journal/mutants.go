package journal

import (
	"fmt"
	"slices"
)

// Mutants is a set of edges that are broken on purpose.
type Mutants uint8

// The mutants: those of the semantics that need a commit index.
const (
	TellBegunBeforeCommit Mutants = 1 << iota // requests other than nested calls begin before their record is committed
	FailureBeforeRecord                       // the effects of a failure do not wait for its commit
	ActionBeforeCommit                        // an action begins before the records that precede it are committed
	CalleeOfEarly                             // a nested call of any method begins at once, although the request of its caller is not committed
	EarlyAgain                                // a request begins early although it is sent again, or descends from one that has survived a crash
	EarlySessionResumes                       // an early attempt in another process continues although its request is lost
)

var mutantNames = []string{
	"tell-begun-before-commit", "failure-before-record", "action-before-commit", "callee-of-early", "early-again", "early-session-resumes",
}

// AllMutants lists the single mutants.
func AllMutants() []Mutants {
	return []Mutants{TellBegunBeforeCommit, FailureBeforeRecord, ActionBeforeCommit, CalleeOfEarly, EarlyAgain, EarlySessionResumes}
}

// String returns the name of a single mutant, or "none".
func (m Mutants) String() string {
	for at, x := range AllMutants() {
		if m == x {
			return mutantNames[at]
		}
	}
	return "none"
}

// ParseMutant returns the mutant with a name.
func ParseMutant(name string) (Mutants, error) {
	at := slices.Index(mutantNames, name)
	if at < 0 {
		return 0, fmt.Errorf("there is no mutant %q of the journal: use one of %v", name, mutantNames)
	}
	return 1 << at, nil
}
