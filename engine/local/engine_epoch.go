package local

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// beginEpoch records that all sessions on record have failed, and a new epoch. It is
// committed before anything is placed in it. A request may have begun only if a session
// hosted its type. If sessions can resume, the gathering decides which have failed.
func (e *Engine) beginEpoch() (engine.Position, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	f := e.mu.flow
	hosted := map[string]bool{}
	for _, s := range f.Sessions {
		for _, t := range s.Types {
			hosted[t] = true
		}
	}
	if len(hosted) > 0 && e.gathering == nil {
		lost := func(p *flow.Pending) bool { return hosted[p.Request.Actor.Type] }
		if _, _, err := e.recordLosses(record.Losses{When: e.opened}, lost); err != nil {
			return 0, err
		}
	}
	x := f.NextEpoch(e.opened)
	x.App = e.set.App
	if e.gathering != nil {
		x.Continues = f.Last
	}
	if f.Epoch == 0 { // the data begin here
		x.Origin = engine.Origin(e.set.Random())
	}
	w := record.NewEncoder()
	defer w.Free()
	shard := e.foundShard(w, &x)
	w.Opened(&x)
	at, err := e.append(w)
	if err != nil {
		return 0, err
	}
	f.ApplyOpened(&x)
	e.origin = x.Origin
	e.openBorder(shard)
	e.applied(at)
	if e.gathering == nil {
		f.GoLive()
	}
	return at, nil
}
