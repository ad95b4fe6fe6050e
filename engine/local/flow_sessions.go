package local

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// join applies the op joined.
func (f *flow) join(op record.JoinedOp) {
	f.lastSession = max(f.lastSession, op.Number)
	f.sessions[op.Number] = op
}

// session applies the op session.
func (f *flow) session(x *record.SessionOp) {
	l := f.sessions[x.Session].Lasting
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

// nextEpoch returns the op that begins the next epoch. Its fence tokens must be above all
// that were given, also those that are not on record: in an epoch that a power cut or a
// restored copy has undone. So they begin at the wall clock, in seconds above the bits for
// placements; where that is behind, at the next second after the last epoch's. In 2093 they
// would reach 2^63: a clock that says so is not believed.
func (f *flow) nextEpoch(now time.Time) record.OpenedOp {
	x := record.OpenedOp{Epoch: f.epoch + 1, Tokens: f.tokens + 1<<tokenBits, Origin: f.origin}
	if s := now.Unix() - year2025; s > 0 && s < 1<<(63-tokenBits) {
		x.Tokens = max(x.Tokens, uint64(s)<<tokenBits)
	}
	return x
}

// open applies the op opened.
func (f *flow) open(x *record.OpenedOp) {
	f.epoch, f.app, f.tokens, f.origin = x.Epoch, x.App, x.Tokens, x.Origin
	if x.Continues == 0 {
		clear(f.sessions)
	}
	for _, s := range f.sessions {
		if l := s.Lasting; l != nil && l.Until == 0 {
			l.Until = x.Continues
		}
	}
}

// tokenBits is the room for placements in one epoch.
const tokenBits = 32

// year2025 is when the seconds in fence tokens begin, in those of 1970.
const year2025 = 1_735_689_600

// mostEdits bounds the edits that are remembered by actor.
const mostEdits = 256

// edits are the newest changes of state by operators. A component that resumes must forget
// its instances of these actors, unless it has heard of the change.
type edits struct {
	newest  []edit          // oldest first
	dropped engine.Position // of the newest edit that is not in the list
}

type edit struct {
	actor engine.Actor
	at    engine.Position
}

func (s *edits) add(a engine.Actor, at engine.Position) {
	if len(s.newest) == mostEdits {
		s.dropped, s.newest = s.newest[0].at, s.newest[1:]
	}
	s.newest = append(s.newest, edit{a, at})
}

// since returns a function that reports whether an actor may have been edited by the record
// at p or a later one.
func (s *edits) since(p engine.Position) func(engine.Actor) bool {
	edited := map[engine.Actor]bool{}
	for _, x := range s.newest {
		edited[x.actor] = x.at >= p
	}
	all := s.dropped != 0 && s.dropped >= p
	return func(a engine.Actor) bool { return all || edited[a] }
}
