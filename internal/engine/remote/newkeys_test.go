package remote_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// inbox is the actor A/a, which drops duplicates by the map seen.
type inbox struct {
	*stage
	ids atomic.Int64
}

var inboxActor = engine.Actor{Type: "A", ID: "a"}

const inboxClients = 64

func seenKey(id string) engine.Key { return engine.Key{Field: "seen", Entry: id, InMap: true} }

func newInbox(s *stage) *inbox {
	put := func(x *enginetest.Scene) dispatch.Result {
		x.Set("seen\x00"+x.Arg(), "1")
		return enginetest.Value("new")
	}
	s.On("A.put", put)
	s.On("A.sync", func(x *enginetest.Scene) dispatch.Result { defer x.Sync(); return put(x) })
	s.On("A.write", func(x *enginetest.Scene) dispatch.Result {
		s.must(x.Inv().Write(x.Inv(), []engine.Write{{Key: seenKey(x.Arg()), Value: []byte("1")}}))
		return enginetest.Value("new")
	})
	s.On("A.tail", func(x *enginetest.Scene) dispatch.Result { // its outcome is not posted
		put(x)
		return dispatch.Result{Tail: &dispatch.Tail{To: inboxActor, Method: "get"}}
	})
	s.On("A.reenter", func(x *enginetest.Scene) dispatch.Result { // its write is recorded when the call begins
		defer x.Call("A/a", "get", "")
		return put(x)
	})
	s.On("A.once", func(x *enginetest.Scene) dispatch.Result {
		switch _, isSeen, err := x.Inv().Lookup(x.Inv(), seenKey(x.Arg())); {
		case err != nil:
			return dispatch.Result{Retry: &dispatch.Retry{Cause: err}}
		case isSeen:
			return enginetest.Value("duplicate")
		}
		return put(x)
	})
	s.Node("A")
	return &inbox{stage: s}
}

// newID returns ids that lie all over the range of keys.
func (b *inbox) newID() string { return engine.Derive("id", fmt.Sprint(b.ids.Add(1))).String() }

// fill writes new ids as an operator, and returns them.
func (b *inbox) fill(n int, value string) (ids []string) {
	var writes []engine.Write
	for range n {
		ids = append(ids, b.newID())
		writes = append(writes, engine.Write{Key: seenKey(ids[len(ids)-1]), Value: []byte(value)})
	}
	op, _ := b.operator()
	for part := range slices.Chunk(writes, max(1, 16<<10/(len(value)+64))) { // the journal has small cycles
		b.must(op.Write(b.Context(), inboxActor, part))
	}
	return ids
}

// load lets each client make some calls with new ids. It returns the time of a call on the actor, in round trips.
func (b *inbox) load(method string, each int) float64 {
	began := time.Now() //nolint:forbidigo // virtual time
	var clients sync.WaitGroup
	for range inboxClients {
		clients.Go(func() {
			for range each {
				b.is(b.client.Ask("A/a", method, b.newID()), "new")
			}
		})
	}
	clients.Wait()
	return float64(time.Since(began)) / float64(2*latency) / float64(inboxClients*each) //nolint:forbidigo // virtual time
}

// warm requires that the actor soon reads new keys without a round trip.
func (b *inbox) warm() {
	b.Helper()
	b.load("once", 1)
	if plain, reading := b.load("put", 4), b.load("once", 4); reading > 2*plain {
		b.Errorf("a call takes %.3f round trips with the read of a new key, and %.3f without", reading, plain)
	}
}

func (b *inbox) hasSeen(ids ...string) {
	b.Helper()
	for _, id := range ids {
		b.is(b.client.Ask("A/a", "once", id), "duplicate")
	}
}

// TestNewKeysCostNoRoundTrip counts on virtual time, so the load of the machine does not matter.
func TestNewKeysCostNoRoundTrip(t *testing.T) {
	for _, entries := range []int{1, 5000} {
		perform(t, "killed", func(s *stage) {
			b := newInbox(s)
			old := b.fill(entries, "1")
			b.warm()
			b.hasSeen(old[max(0, entries-200):]...)
			for _, method := range []string{"once", "put", "sync", "write", "tail", "reenter"} {
				id := b.newID()
				b.client.Ask("A/a", method, id)
				b.hasSeen(id)
			}
		})
	}
}

func TestADuplicateBehindAnUnansweredOutcome(t *testing.T) {
	perform(t, "killed", func(s *stage) {
		b := newInbox(s)
		b.warm()
		var accepted atomic.Int32
		var clients sync.WaitGroup
		for range inboxClients {
			clients.Go(func() {
				if b.client.Ask("A/a", "once", "twin") == "new" {
					accepted.Add(1)
				}
			})
		}
		if clients.Wait(); accepted.Load() != 1 {
			t.Errorf("%d requests have found the key new", accepted.Load())
		}
	})
}

func TestAKeyOfAnOperatorIsNotNew(t *testing.T) {
	for _, ending := range endings {
		perform(t, ending, func(s *stage) {
			b := newInbox(s)
			b.warm()
			b.hasSeen(b.fill(1, "1")...)
			b.warm()
			b.mute() // the worker does not hear of the next edit from this server
			op, ctx := b.operator()
			b.must(op.Write(ctx, inboxActor, []engine.Write{{Key: seenKey("unheard"), Value: []byte("1")}}))
			b.restart()
			b.hasSeen("unheard")
			b.warm()
		})
	}
}

// A scan brings the values along, so the keys of a map with large values cost more than they save.
func TestAMapWithLargeValuesIsNotScanned(t *testing.T) {
	perform(t, "killed", func(s *stage) {
		b := newInbox(s)
		old := b.fill(100, strings.Repeat("x", 8<<10))
		b.load("once", 1)
		if trips := b.load("once", 2); trips < 1 || trips > 2.1 {
			t.Errorf("a call takes %.2f round trips, want those of a plain read", trips)
		}
		b.hasSeen(old...)
	})
}
