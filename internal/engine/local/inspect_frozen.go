package local

import (
	"context"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/runindex"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
)

// frozenLedger implements ledger.State with the ledger.ListedMaps of one moment.
type frozenLedger struct {
	mu   sync.Mutex
	maps map[string]*glance // nil once it is closed
	stop func() bool

	endedRuns *runindex.View
}

// freezeLedger returns the ledger as it is at the return, or nil unless it is needed then. mu is held, and may be shared.
func (e *Engine) freezeLedger(needed func() bool) (*frozenLedger, error) {
	if e.settled(ledger.Actor); !needed() {
		return nil, nil
	}
	l := &frozenLedger{maps: map[string]*glance{}}
	for _, name := range ledger.ListedMaps {
		g := &glance{e: e, actor: ledger.Actor, part: engine.Key{Field: name, InMap: true}}
		if err := g.takeLocked(); err != nil { // then it is the first
			return nil, err
		}
		l.maps[name] = g
	}
	var changes *flow.Changes
	if x := e.settled(ledger.Actor); x != nil {
		changes = x.Changes
	}
	l.endedRuns = runindex.NewView(e.st.DB, changes, engine.Position(e.last.Load()))
	l.stop = context.AfterFunc(e.lease.patience, l.release) // the application's loop over a list must not hold up Close
	return l, nil
}

func (l *frozenLedger) close() {
	l.stop()
	l.release()
}

func (l *frozenLedger) release() {
	l.endedRuns.Close()
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, g := range l.maps {
		_ = g.close() // the reads have reported their errors
	}
	l.maps = nil
}

func (l *frozenLedger) Lookup(field, key string) ([]byte, error) {
	return l.read(field, key, store.Value)
}

func (l *frozenLedger) Head(field, key string) ([]byte, error) { return l.read(field, key, store.Head) }

func (l *frozenLedger) read(field, key string, read store.Read) ([]byte, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.maps == nil {
		return nil, unavailable(errClosed)
	}
	g := l.maps[field]
	for i := range g.layers {
		if value, _, hides := g.layers[i].Get(key); hides {
			return value, nil
		}
	}
	if g.snap == nil {
		return nil, nil
	}
	return g.e.st.GetAt(g.snap, keys.AppendField(keys.Actor(g.actor), new(overlay.KeyIn(g.part, key))), read)
}

func (l *frozenLedger) Scan(field, from, end string, limit int) ([]engine.Field, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.maps == nil {
		return nil, unavailable(errClosed)
	}
	g := *l.maps[field]
	g.end, g.newest = end, nil
	return g.read(from, limit)
}
