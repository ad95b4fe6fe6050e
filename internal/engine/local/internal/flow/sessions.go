package flow

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// ApplyJoin applies the op joined.
func (f *Flow) ApplyJoin(op record.JoinedOp) {
	f.LastSession = max(f.LastSession, op.Number)
	f.Sessions[op.Number] = op
	f.noteRelease(op)
}

// ApplySession applies the op session.
func (f *Flow) ApplySession(x *record.SessionOp) {
	l := f.Sessions[x.Session].Lasting
	switch {
	case l == nil:
	case x.Call == 0:
		l.Home, l.Until = x.Home, 0
	default:
		settled, _ := slices.BinarySearch(l.Calls, x.Settled)
		l.Calls = l.Calls[settled:]
		i, _ := slices.BinarySearch(l.Calls, x.Call) // an operator's act may be overtaken
		l.Calls = slices.Insert(l.Calls, i, x.Call)
	}
}

// NextEpoch returns the op that begins the next epoch. Its fence tokens must be above all
// that were given, also those that are not on record: in an epoch that a power cut or a
// restored copy has undone. So they begin at the wall clock, in seconds above the bits for
// placements; where that is behind, at the next second after the last epoch's. In 2093 they
// would reach 2^63: a clock that says so is not believed.
func (f *Flow) NextEpoch(now time.Time) record.OpenedOp {
	x := record.OpenedOp{Epoch: f.Epoch + 1, Tokens: f.Tokens + 1<<TokenBits, Origin: f.Origin}
	if s := now.Unix() - year2025; s > 0 && s < 1<<(63-TokenBits) {
		x.Tokens = max(x.Tokens, uint64(s)<<TokenBits)
	}
	return x
}

// ApplyOpened applies the op opened.
func (f *Flow) ApplyOpened(x *record.OpenedOp) {
	f.Epoch, f.App, f.Tokens, f.Origin = x.Epoch, x.App, x.Tokens, x.Origin
	if x.LostTimes != nil {
		f.LostTimes = x.LostTimes
	}
	if x.Continues == 0 {
		clear(f.Sessions)
	}
	for _, s := range f.Sessions {
		if l := s.Lasting; l != nil && l.Until == 0 {
			l.Until = x.Continues
		}
	}
}

// TokenBits is the room for placements in one epoch.
const TokenBits = 32

// year2025 is when the seconds in fence tokens begin, in those of 1970.
const year2025 = 1_735_689_600

// mostEdits bounds the edits that are remembered by actor.
const mostEdits = 256

// Edits are the newest changes of state by operators. A worker that resumes must forget
// its instances of these actors, unless it has heard of the change.
type Edits struct {
	newest  []edit          // oldest first
	dropped engine.Position // is the record of the newest edit that is not in the list
}

type edit struct {
	actor engine.Actor
	at    engine.Position
}

// Add notes that a record has changed the state of an actor.
func (s *Edits) Add(a engine.Actor, at engine.Position) {
	if len(s.newest) == mostEdits {
		s.dropped, s.newest = s.newest[0].at, s.newest[1:]
	}
	s.newest = append(s.newest, edit{a, at})
}

// since returns a function that reports whether an actor may have been edited by the record
// at p or a later one.
func (s *Edits) since(p engine.Position) func(engine.Actor) bool {
	edited := map[engine.Actor]bool{}
	for _, x := range s.newest {
		edited[x.actor] = x.at >= p
	}
	all := s.dropped != 0 && s.dropped >= p
	return func(a engine.Actor) bool { return all || edited[a] }
}
