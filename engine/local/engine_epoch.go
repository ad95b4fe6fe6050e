package local

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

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
