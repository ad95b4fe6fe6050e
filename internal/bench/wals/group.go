package main

import "sync"

// group combines flushing calls: messages that arrive during one go into the next.
type group struct {
	save func(ms [][]byte) error // never called concurrently

	mu   sync.Mutex
	next *batch // for the next call
	busy bool
}

// batch holds the messages of one call.
type batch struct {
	ms   [][]byte
	done chan struct{}
	err  error
}

func newGroup(save func(ms [][]byte) error) *group {
	return &group{save: save, next: newBatch()}
}

func newBatch() *batch { return &batch{done: make(chan struct{})} }

// durable saves m, and returns when it is saved.
func (g *group) durable(m []byte) error {
	g.mu.Lock()
	b := g.next
	b.ms = append(b.ms, m)
	if !g.busy {
		g.busy = true
		go g.serve()
	}
	g.mu.Unlock()
	<-b.done
	return b.err
}

// serve saves batches until there are no messages.
func (g *group) serve() {
	for {
		g.mu.Lock()
		b := g.next
		if len(b.ms) == 0 {
			g.busy = false
			g.mu.Unlock()
			return
		}
		g.next = newBatch()
		g.mu.Unlock()
		b.err = g.save(b.ms)
		close(b.done)
	}
}
