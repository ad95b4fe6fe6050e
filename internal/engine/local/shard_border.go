package local

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/parcels"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// border is the state of package parcels, with the goroutines that wait for it. Its mutex is taken after the engine's.
type border struct {
	hidden atomic.Uint64 // the first record that is not visible
	peers  []neighbor
	asker  chan Asker // has the asker from AskWith on, except while the sweep uses it

	mu       sync.Mutex
	state    *parcels.State
	changed  chan struct{}   // closed when the border's state next changes; nil while no goroutine waits
	faults   []error         // says for each shard why it does not fit this one; nil if it does
	pausedAt engine.Position // the first record that a backup hides, or parcels.Never
	sending  int             // counts the sessions that are about to record a parcel
}

// neighbor is what the goroutines of the lines to and from another shard share.
type neighbor struct {
	wake   chan struct{} // has a value if the courier may have something to send
	taking chan struct{} // has a value while a line from the shard is served
	line   uint64        // counts those lines, of which only the newest is served; taking guards it

	confirmed atomic.Uint64 // the newest parcel that the shard has confirmed to this leader
}

// ErrNoShard is matched when a shard that has to exist has no data.
var ErrNoShard = errors.New("there is no shard")

// checkShard returns an error unless the data are the shard that the URL names.
func (e *Engine) checkShard() error {
	f, want := e.mu.flow, e.set.Shard
	has := engine.Shard{Count: 1}
	if f.Shard != nil {
		has = engine.Shard{Index: f.Shard.Index, Count: len(f.Shard.Peers)}
	}
	if f.Epoch == 0 && want.Exists {
		return ErrNoShard
	}
	if f.Epoch == 0 {
		return nil
	}
	if err := has.Fits(want); err != nil {
		return err
	}
	if want.Index > 0 && want.Origin != 0 && f.Origin != want.Origin {
		return fmt.Errorf("shard %d has different data than shard 0: one of them is empty, or belongs to another installation; name the right servers, "+
			"or restore a backup into all shards", want.Index)
	}
	return nil
}

// foundShard makes new data a shard, in the record that begins their first epoch. It returns nil for other data.
func (e *Engine) foundShard(w *record.Encoder, opened *record.OpenedOp) *record.ShardOp {
	s := e.set.Shard
	if e.mu.flow.Epoch > 0 || s.Count < 2 {
		return nil
	}
	if s.Index > 0 {
		opened.Origin = s.Origin
	}
	x := &record.ShardOp{Kind: record.Founded, Shard: s.Index, Number: uint64(s.Count), Check: e.set.Random() | 1}
	w.Shard(x)
	return x
}

// openBorder applies the result of foundShard, and makes the border if there are other shards. mu is held.
func (e *Engine) openBorder(founded *record.ShardOp) {
	f := e.mu.flow
	if founded != nil {
		f.ApplyShard(founded)
	}
	if f.Shard == nil {
		return
	}
	b := &border{asker: make(chan Asker, 1), peers: make([]neighbor, len(f.Shard.Peers)), faults: make([]error, len(f.Shard.Peers)), pausedAt: parcels.Never}
	var counts []parcels.Counts
	for i, p := range f.Shard.Peers {
		counts = append(counts, parcels.Counts{Made: p.Made, Received: p.Received})
		b.peers[i].wake, b.peers[i].taking = make(chan struct{}, 1), make(chan struct{}, 1)
	}
	b.update(func() { b.state = parcels.New(f.Shard.Index, counts) })
	e.border = b
}

// update calls change with mu held, and then wakes those who wait.
func (b *border) update(change func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	change()
	hidden := min(b.state.Hidden(), b.pausedAt)
	if errors.Join(b.faults...) != nil {
		hidden = 1
	}
	if b.hidden.Store(uint64(hidden)); b.changed != nil {
		close(b.changed)
		b.changed = nil
	}
}

// await returns once done, which is called with the border's mutex held, reports true.
func (e *Engine) await(ctx context.Context, done func() bool) error {
	for b := e.border; ; {
		b.mu.Lock()
		if done() {
			b.mu.Unlock()
			return nil
		}
		if b.changed == nil {
			b.changed = make(chan struct{})
		}
		changed := b.changed
		b.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-e.over:
			return unavailable(e.Err())
		case <-e.quit:
			return unavailable(errClosed)
		}
	}
}

// shows reports whether a committed record is visible. The border may be nil.
func (b *border) shows(p engine.Position) bool { return b == nil || uint64(p) < b.hidden.Load() }

// awaitVisible returns once only its commit can keep workers from learning of a record.
func (e *Engine) awaitVisible(ctx context.Context, p engine.Position) error {
	if e.border.shows(p) {
		return nil
	}
	return e.await(ctx, func() bool { return e.border.shows(p) })
}

// recorded takes the sets of record.Encoder for a record that was just appended.
func (b *border) recorded(to, from uint16, at engine.Position) {
	b.update(func() {
		for i := range b.peers {
			if to&(1<<i) != 0 {
				b.state.Sent(i, at)
				b.peers[i].nudge()
			}
			if from&(1<<i) != 0 {
				b.state.Arrived(i, at)
			}
		}
	})
}

func (n *neighbor) nudge() { signal(n.wake) }

// fault returns why the application has stopped, or nil. The border may be nil.
func (b *border) fault() error {
	if b == nil {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if err := errors.Join(b.faults...); err != nil {
		return unavailable(err)
	}
	return nil
}

// Shard implements remote.Sharded.
func (e *Engine) Shard() engine.Shard {
	s := engine.Shard{Index: e.set.Shard.Index, Count: e.set.Shard.Count, Origin: e.origin}
	for shard := 0; e.border != nil && shard < s.Count; shard++ {
		s.IDs[shard] = e.peer(shard).ID
	}
	return s
}

// HasGroups implements engine.Grouped.
func (s *session) HasGroups() bool { return s.e.set.Shard.Count > 0 }
