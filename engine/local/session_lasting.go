package local

import (
	"crypto/sha256"
	"crypto/subtle"
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine"
)

// process tells this process from others, as the home of sessions. It is never 0.
var process = engine.Random() | 1

// lasting is the recorded state of a session that the next opening can resume.
type lasting struct {
	proof []byte // SHA-256 of the session's secret
	home  uint64 // the engine's process, if the component is in it; else 0
	// until is the last record of the epoch in which the session was last served, once that
	// epoch is over. A component that has heard of a later record has seen a lost one.
	until engine.Position
	calls []uint64 // numbers of the recorded calls that may be sent again, ascending
}

func proofOf(secret []byte) []byte {
	sum := sha256.Sum256(secret)
	return sum[:]
}

func (l *lasting) provenBy(secret []byte) bool {
	return subtle.ConstantTimeCompare(l.proof, proofOf(secret)) == 1
}

func homeOf(c *engine.Claim) uint64 {
	if c.Home {
		return process
	}
	return 0
}

// sessionOp is the op session. It gives a record the number of the call that has made it.
// Without a call it says that the session has resumed. Without a session it is only a stamp.
type sessionOp struct {
	session       uint64
	call, settled uint64 // no call below settled is sent again
	home          uint64 // of a session that has resumed

	// The stamp, which only events need.
	when   time.Time
	person string
}

func (w *encoder) session(x *sessionOp) {
	at := w.open(opSession)
	w.uint(1, x.session)
	w.uint(2, x.call)
	w.uint(3, x.call-x.settled)
	w.uint(4, x.home)
	w.time(5, x.when)
	w.str(6, x.person)
	w.shut(at)
}

func (x *sessionOp) decode(b []byte) error {
	d, behind := decoder{b: b}, uint64(0)
	for d.next() {
		switch d.n {
		case 1:
			x.session = d.v
		case 2:
			x.call = d.v
		case 3:
			behind = d.v
		case 4:
			x.home = d.v
		}
	}
	x.settled = x.call - min(behind, x.call)
	return d.err
}

// session applies the op session.
func (f *flow) session(x *sessionOp) {
	l := f.sessions[x.session].lasting
	switch {
	case l == nil:
	case x.call == 0:
		l.home, l.until = x.home, 0
	default:
		settled, _ := slices.BinarySearch(l.calls, x.settled)
		l.calls = l.calls[settled:]
		i, _ := slices.BinarySearch(l.calls, x.call) // an operator's act may be overtaken
		l.calls = slices.Insert(l.calls, i, x.call)
	}
}

// joinedOp is a session on record.
type joinedOp struct {
	number  uint64
	name    string
	types   []string
	version string
	rank    uint64 // of the version, see build
	// failing is true if the session is fenced, and its losses are being recorded in parts.
	failing bool
	lasting *lasting // nil: it ends with the engine's process
}

// resumable reports whether the next opening can resume the session.
func (x *joinedOp) resumable() bool { return x.lasting != nil && !x.failing }

// expected reports whether an opening in this process waits for the session.
func (x *joinedOp) expected() bool {
	return x.resumable() && (x.lasting.home == 0 || x.lasting.home == process)
}

// joined writes a session as field n: the op joined, or a part of a checkpoint's marker.
func (w *encoder) joined(n protowire.Number, x *joinedOp) {
	at := w.open(n)
	w.uint(1, x.number)
	w.str(2, x.name)
	for _, t := range x.types {
		w.bytes(3, []byte(t))
	}
	w.flag(4, x.failing)
	if l := x.lasting; l != nil {
		w.bytes(5, l.proof)
		w.uint(6, l.home)
		w.uint(7, uint64(l.until))
		for _, call := range l.calls {
			w.uint(8, call)
		}
	}
	if x.version != "" {
		w.str(9, x.version)
		w.uint(10, x.rank)
	}
	w.shut(at)
}

func (x *joinedOp) decode(b []byte) error {
	d, l := decoder{b: b}, &lasting{}
	for d.next() {
		switch d.n {
		case 1:
			x.number = d.v
		case 2:
			x.name = string(d.p)
		case 3:
			x.types = append(x.types, string(d.p))
		case 4:
			x.failing = d.v != 0
		case 5:
			x.lasting, l.proof = l, d.bytes()
		case 6:
			l.home = d.v
		case 7:
			l.until = engine.Position(d.v)
		case 8:
			l.calls = append(l.calls, d.v)
		case 9:
			x.version = string(d.p)
		case 10:
			x.rank = d.v
		}
	}
	return d.err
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
