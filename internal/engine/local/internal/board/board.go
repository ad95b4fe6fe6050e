// Package board holds what an engine keeps in memory for live readers: the previews of logs, and for
// each actor that has readers a number that changes with its state. It has a lock of its own, under
// which it calls nothing, and queues nothing for a reader. internal/spec/live is the model.
package board

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// linger is how long an actor is remembered between two waits. A reader that comes later finds a change.
const linger = 10 * time.Second

// Session identifies a session by the channel that is closed at its end.
type Session = <-chan struct{}

// Board is safe for concurrent use. The zero value is empty.
type Board struct {
	size atomic.Int64 // of actors, for writers that take no lock

	mu      sync.Mutex
	actors  map[engine.Actor]*actor
	showing map[Session]bool
	counter uint64
	bytes   int // of all previews
}

type actor struct {
	writes   uint64
	previews map[string]*preview
	changed  chan struct{} // nil while no reader waits
	waiters  int
	idle     *time.Timer
}

type preview struct {
	number uint64 // 0 while it is empty
	by     Session
	data   []byte
	reset  engine.Reset
	cut    bool
}

// Written notes that the state of an actor has changed.
func (b *Board) Written(id engine.Actor) {
	if b.size.Load() == 0 {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if a := b.actors[id]; a != nil {
		a.writes = b.draw()
		a.wake()
	}
}

// Show implements engine.Session.Preview.
func (b *Board) Show(by Session, change *engine.Preview) {
	b.mu.Lock()
	defer b.mu.Unlock()
	select {
	case <-by:
		return
	default:
	}
	if !b.showing[by] {
		if b.showing == nil {
			b.showing = map[Session]bool{}
		}
		b.showing[by] = true
		go b.outlive(by)
	}
	a := b.entry(change.Actor)
	p := a.previews[change.Log]
	if p == nil {
		p = &preview{reset: engine.ResetResumed}
		a.previews[change.Log] = p
	}
	switch foreign := p.number != 0 && p.by != by; {
	case foreign && len(change.Data) == 0: // the actor has moved on
	case foreign:
		b.clear(a, p, engine.ResetRetry)
	case change.Reset != "":
		b.clear(a, p, change.Reset)
	}
	if len(change.Data) > 0 && !p.cut {
		b.append(p, by, change.Data)
		a.wake()
	}
}

func (b *Board) append(p *preview, by Session, data []byte) {
	if p.number == 0 {
		p.number, p.by = b.draw(), by
	}
	if p.cut = b.bytes+len(data) > engine.PreviewsLimit; p.cut {
		data = []byte(engine.PreviewCut)
	}
	p.data = append(p.data, data...)
	b.bytes += len(data)
}

func (b *Board) clear(a *actor, p *preview, why engine.Reset) {
	b.bytes -= len(p.data)
	*p = preview{reset: why}
	a.wake()
	a.idle.Reset(linger)
}

// outlive removes the previews of a session at its end.
func (b *Board) outlive(s Session) {
	<-s
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.showing, s)
	for _, a := range b.actors {
		for _, p := range a.previews {
			if p.by == s {
				b.clear(a, p, engine.ResetRetry)
			}
		}
	}
}

// Wait implements engine.Session.Changes.
func (b *Board) Wait(ctx context.Context, s Session, seen *engine.Seen) (*engine.Present, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	a := b.entry(seen.Actor)
	a.waiters++
	defer func() { a.waiters--; a.idle.Reset(linger) }()
	for {
		select {
		case <-s:
			return nil, engine.ErrFenced
		default:
		}
		if c := a.since(seen); c != nil {
			return c, nil
		}
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		if a.changed == nil {
			a.changed = make(chan struct{})
		}
		changed := a.changed
		b.mu.Unlock()
		select {
		case <-changed:
		case <-s:
		case <-ctx.Done():
		}
		b.mu.Lock()
	}
}

// since returns nil if nothing has changed.
func (a *actor) since(seen *engine.Seen) *engine.Present {
	c := engine.Present{Writes: a.writes, Reset: engine.ResetResumed}
	if p := a.previews[seen.Log]; p != nil {
		c.Preview, c.Reset, c.Data = p.number, p.reset, slices.Clip(p.data)
	}
	if c.Preview == seen.Preview {
		c.Data = c.Data[min(max(seen.Offset, 0), len(c.Data)):]
	}
	if c.Writes == seen.Writes && c.Preview == seen.Preview && len(c.Data) == 0 {
		return nil
	}
	return new(c)
}

func (a *actor) wake() {
	if a.changed != nil {
		close(a.changed)
		a.changed = nil
	}
}

// draw returns a new number. Those of two boards differ, since each begins at random.
func (b *Board) draw() uint64 {
	if b.counter == 0 {
		b.counter = rand.Uint64() >> 1
	}
	b.counter++
	return b.counter
}

func (b *Board) entry(id engine.Actor) *actor {
	a := b.actors[id]
	if a == nil {
		if b.actors == nil {
			b.actors = map[engine.Actor]*actor{}
		}
		a = &actor{writes: b.draw(), previews: map[string]*preview{}}
		a.idle = time.AfterFunc(linger, func() { b.forget(id, a) })
		b.actors[id] = a
		b.size.Add(1)
	}
	return a
}

// forget removes an actor that has neither a reader nor a preview.
func (b *Board) forget(id engine.Actor, a *actor) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, p := range a.previews {
		if p.number != 0 {
			return
		}
	}
	if a.waiters == 0 && b.actors[id] == a {
		delete(b.actors, id)
		b.size.Add(-1)
	}
}
