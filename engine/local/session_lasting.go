package local

import (
	"crypto/sha256"
	"crypto/subtle"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// process tells this process from others, as the home of sessions. It is never 0.
var process = engine.Random() | 1

func proofOf(secret []byte) []byte {
	sum := sha256.Sum256(secret)
	return sum[:]
}

func provenBy(l *record.Lasting, secret []byte) bool {
	return subtle.ConstantTimeCompare(l.Proof, proofOf(secret)) == 1
}

func homeOf(c *engine.Claim) uint64 {
	if c.Home {
		return process
	}
	return 0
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

// expected reports whether an opening in this process waits for the session.
func expected(x *record.JoinedOp) bool {
	return x.Resumable() && (x.Lasting.Home == 0 || x.Lasting.Home == process)
}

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
