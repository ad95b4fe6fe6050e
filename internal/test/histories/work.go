package main

import (
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/test/histories/history"
)

const (
	perKey   = 60 // approximate number of operations per key, which limits the time of its check
	keys     = 3  // number of keys of each type at a time; later ones replace them
	couriers = 3
)

// work holds the common data of the clients of a round. It is safe for concurrent use.
type work struct {
	seed     uint64
	deeds    []deed
	types    int // number of types of keys in deeds
	limit    int // number of operations
	lives    *lives
	recorder *history.Recorder

	begun, names          atomic.Int64
	interrupted, repeated atomic.Int64

	mu    sync.Mutex
	seen  map[string]int64 // the last number seen for each key
	kills []int            // number of recorded operations at which the next kills are due
	due   chan<- struct{}  // its buffer has room for all kills
}

// next returns the number of the next operation; ok is false if there were enough.
func (w *work) next() (n int, ok bool) {
	n = int(w.begun.Add(1)) - 1
	return n, n < w.limit
}

func (w *work) newName() int { return int(w.names.Add(1)) - 1 }

// idOf selects the actor of the nth operation. The set of actors changes over time.
func (w *work) idOf(n int, r *rand.Rand) string {
	generation := n / (perKey * keys * w.types)
	return strconv.Itoa(generation*keys + r.IntN(keys))
}

func (w *work) lastSeen(key string) int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.seen[key]
}

// done records an operation, and signals a kill that is due.
func (w *work) done(o *history.Operation) {
	n := w.recorder.Operation(*o)
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case o.Open:
	case o.Kind == history.Write, o.Kind == history.CompareAndSet && o.Set:
		w.seen[o.Key] = o.Arg
	case o.Kind == history.Read, o.Kind == history.Add:
		w.seen[o.Key] = o.Value
	}
	if len(w.kills) > 0 && n >= w.kills[0] {
		w.kills = w.kills[1:]
		w.due <- struct{}{}
	}
}

// points selects the times of the kills: one in each of equal parts of the operations.
func points(r *rand.Rand, kills, operations int) []int {
	all := make([]int, kills)
	for i := range all {
		all[i] = 1 + int((float64(i)+r.Float64())*0.95*float64(operations)/float64(kills))
	}
	return all
}

// types counts the types of keys in deeds.
func types(deeds []deed) int {
	seen := map[string]bool{}
	for i := range deeds {
		seen[deeds[i].on] = true
	}
	return len(seen)
}
