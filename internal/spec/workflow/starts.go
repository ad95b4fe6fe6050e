package workflow

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/spec/model"
)

// The mutants of starts.
const (
	lookIsTrusted model.Mutant = "a start trusts its look at the ledger, although a run has moved since"
	storedUnseen  model.Mutant = "a start does not look for a suspended run"
	endedUnseen   model.Mutant = "a start does not look for an ended run"
	lapseIsBlind  model.Mutant = "the lapse of a purged run frees the id of the next run"
)

// home says where the run with the id is.
type home int

const (
	nowhere home = iota
	inMemory
	stored // it is suspended
	kept   // it has ended, and the ledger keeps its id
)

// starter is a client that starts the run. It looks at the ledger first, and makes its record later.
type starter struct {
	looked, found, done bool
	moved               bool // a run has entered or left the ledger since the look
}

// starts is the model of the id of a run as an idempotency key.
type starts struct {
	starters [2]starter
	home     home
	oldLapse bool // the entry for the lapse of a purged run is still there
	taken    bool // the id must not start another run
	broken   string
}

// Steps implements model.Model.
func (s starts) Steps(m model.Mutant, step func(string, starts)) {
	rule := model.Rules(s, step)
	for i, c := range s.starters {
		rule(fmt.Sprint("look ", i), !c.looked && !c.done, func(s *starts) {
			s.starters[i] = starter{looked: true, found: s.home == stored && m != storedUnseen || s.home == kept && m != endedUnseen}
		})
		rule(fmt.Sprint("start ", i), c.looked, func(s *starts) { s.start(i, m) })
	}
	rule("suspend", s.home == inMemory, func(s *starts) { s.move(stored) })
	rule("wake", s.home == stored, func(s *starts) { s.move(inMemory) })
	rule("end", s.home == inMemory, func(s *starts) { s.move(kept) })
	rule("lapse", s.home == kept, (*starts).free)
	rule("purge", s.home != nowhere, func(s *starts) {
		s.oldLapse = s.oldLapse || s.home == kept
		s.free()
	})
	rule("lapse of the purged run", s.oldLapse, func(s *starts) {
		if s.oldLapse = false; s.home == kept && m == lapseIsBlind {
			s.move(nowhere)
		}
	})
}

// start makes the record of a start, or finds the run, or has the client look again.
func (s *starts) start(i int, m model.Mutant) {
	c := s.starters[i]
	switch s.starters[i] = (starter{done: true}); {
	case s.home == inMemory:
	case c.moved && m != lookIsTrusted:
		s.starters[i] = starter{}
	case c.found:
	case s.taken:
		s.broken = "one id starts two runs"
	default:
		s.home, s.taken = inMemory, true
	}
}

func (s *starts) move(to home) {
	s.home = to
	for i := range s.starters {
		s.starters[i].moved = s.starters[i].looked
	}
}

func (s *starts) free() {
	s.move(nowhere)
	s.taken = false
}

// Violation implements model.Model.
func (s starts) Violation() string {
	if s.taken && s.home == nowhere {
		return "the id is free before its time"
	}
	return s.broken
}

// Done implements model.Model.
func (s starts) Done() bool { return s.starters[0].done && s.starters[1].done }
