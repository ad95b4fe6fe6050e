package local

import (
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// tokenBits is the room for placements in one epoch.
const tokenBits = 32

// year2025 is when the seconds in fence tokens begin, in those of 1970.
const year2025 = 1_735_689_600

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

// beginEpoch records that all sessions on record have failed, and a new epoch. It is
// committed before anything is placed in it. A request may have begun only if a session
// hosted its type. If sessions can resume, the gathering decides which have failed.
func (e *Engine) beginEpoch() (engine.Position, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	f := e.mu.f
	hosted := map[string]bool{}
	for _, s := range f.sessions {
		for _, t := range s.Types {
			hosted[t] = true
		}
	}
	if len(hosted) > 0 && e.gathering == nil {
		lost := func(p *pending) bool { return hosted[p.req.Actor.Type] }
		if _, _, err := e.recordLosses(record.Losses{When: e.opened}, lost); err != nil {
			return 0, err
		}
	}
	x := f.nextEpoch(e.opened)
	x.App = e.set.App
	if e.gathering != nil {
		x.Continues = f.last
	}
	if f.epoch == 0 { // the data begin here
		x.Origin = engine.Origin(e.set.Random())
	}
	w := record.NewEncoder()
	defer w.Free()
	w.Opened(&x)
	at, err := e.append(w)
	if err != nil {
		return 0, err
	}
	f.open(&x)
	e.origin = x.Origin
	e.applied(at)
	if e.gathering == nil {
		f.strand()
	}
	return at, nil
}
