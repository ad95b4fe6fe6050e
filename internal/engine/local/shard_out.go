package local

import (
	"context"
	"errors"
	"fmt"
	"hash/crc64"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// This file has the sender's side of a line to another shard, and shard_in.go the receiver's. Package leader carries the messages.

// Greeting begins a line, and answers that beginning.
type Greeting struct {
	Shard  int           `cbor:"1,keyasint,omitempty"` // of its sender
	Origin engine.Origin `cbor:"2,keyasint,omitempty"`
	ID     uint64        `cbor:"3,keyasint,omitempty"` // see flow.Peer
	// In an answer, Received is the newest parcel that the receiver has committed.
	Received uint64 `cbor:"4,keyasint,omitempty"`
	Checksum uint64 `cbor:"5,keyasint,omitempty"`
}

// Batch carries consecutive parcels, or none.
type Batch struct {
	First   uint64   `cbor:"1,keyasint,omitempty"` // the number of the first one
	Parcels [][]byte `cbor:"2,keyasint,omitempty"`
	Cleared uint64   `cbor:"3,keyasint,omitempty"` // see package parcels
	// Chunks are for these parcels or the next one. LacksChunks is true if the sender could not read one for these parcels.
	Chunks      []Chunk `cbor:"4,keyasint,omitempty"`
	LacksChunks bool    `cbor:"5,keyasint,omitempty"`
}

// ErrMisfit is matched when two shards do not belong together.
var ErrMisfit = errors.New("the application stopped, because the data of its shards does not belong together")

const misfitAdvice = "if a server started on different or older data, start it on the right data; otherwise restore a backup into all shards"

var checksums = crc64.MakeTable(crc64.ECMA)

// Greeting returns the first message of a line.
func (e *Engine) Greeting() Greeting {
	return Greeting{Shard: e.set.Shard.Index, Origin: e.origin, ID: e.peer(e.set.Shard.Index).ID}
}

func (e *Engine) peer(shard int) flow.Peer {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.mu.flow.Shard.Peers[shard]
}

// recognize returns ErrMisfit unless a greeting is from the shard that this one has known.
func (e *Engine) recognize(g *Greeting) error {
	if s := e.set.Shard; g.Shard < 0 || g.Shard >= s.Count || g.Shard == s.Index {
		return fmt.Errorf("%w: shard %d of %d has reached shard %d; correct the URL", ErrMisfit, s.Index, s.Count, g.Shard)
	}
	if known := e.peer(g.Shard).ID; g.Origin != e.origin || known != 0 && known != g.ID {
		return fmt.Errorf("%w: shard %d has other data than shard %d has known; %s", ErrMisfit, g.Shard, e.set.Shard.Index, misfitAdvice)
	}
	return nil
}

// Outbound is a line to another shard. One goroutine calls Next, and any goroutine Confirm.
type Outbound struct {
	e             *Engine
	to            int
	sent, cleared uint64
	begun         bool
	ahead         chunksAhead
}

// Compare opens a line, given the answer of the shard to. If a log has lost records, it returns ErrMisfit, and this shard shows
// nothing until a later Compare succeeds.
func (e *Engine) Compare(ctx context.Context, to int, answer Greeting) (*Outbound, error) {
	err := e.compare(to, &answer)
	if errors.Is(err, ErrMisfit) { // a leader that was replaced has old numbers, and cannot commit
		if stale := e.commitShardOp(ctx, &record.ShardOp{Kind: record.Confirmed, Shard: to}); stale != nil {
			return nil, stale
		}
	}
	if err == nil || errors.Is(err, ErrMisfit) {
		e.border.update(func() { e.border.faults[to] = err })
	}
	if err != nil {
		return nil, err
	}
	out := &Outbound{e: e, to: to, sent: answer.Received}
	out.Confirm(answer.Received)
	return out, nil
}

// Refused notes that the shard to has refused this shard's greeting for a reason, and returns that as an error.
func (e *Engine) Refused(to int, reason string) error {
	err := errors.New(reason)
	e.border.update(func() { e.border.faults[to] = err })
	return err
}

func (e *Engine) compare(to int, answer *Greeting) error {
	if err := e.recognize(answer); err != nil || mutant.Is(mutant.LossUnnoticed) {
		return err
	}
	lost := func(shard int) error {
		return fmt.Errorf("%w: the log of shard %d has lost its end, with messages from shard %d to shard %d; %s", ErrMisfit, shard, e.set.Shard.Index, to, misfitAdvice)
	}
	p := e.peer(to)
	switch confirmed := max(p.Confirmed, e.border.peers[to].confirmed.Load()); {
	case answer.Received < confirmed:
		return lost(to)
	case answer.Received > p.Made:
		return lost(e.set.Shard.Index)
	case answer.Received == confirmed:
		return nil
	}
	body, err := e.ledger.Parcel(to, answer.Received)
	if err == nil && crc64.Checksum(body, checksums) != answer.Checksum { // the number was used again
		return lost(e.set.Shard.Index)
	}
	return err
}

// Confirm notes that the other shard has committed the parcels up to a number.
func (o *Outbound) Confirm(number uint64) {
	b := o.e.border
	if number > b.peers[o.to].confirmed.Load() {
		b.peers[o.to].confirmed.Store(number)
	}
	b.update(func() { b.state.Confirmed(o.to, number) })
	for i := range b.peers { // their parcels may be cleared now
		if i != o.to {
			b.peers[i].nudge()
		}
	}
}

// batchBytes is the size after which a batch ends.
const batchBytes = 1 << 20

// Next returns the next batch, with committed parcels only. After a wait of idle it returns an empty one.
func (o *Outbound) Next(ctx context.Context, idle time.Duration) (Batch, error) {
	b, late := o.e.border, time.NewTimer(idle)
	defer late.Stop()
	for {
		b.mu.Lock()
		newest, at := b.state.Newest(o.to)
		cleared := b.state.Clear(o.to)
		b.mu.Unlock()
		if !o.begun || newest > o.sent || cleared > o.cleared {
			return o.batch(ctx, newest, at)
		}
		select {
		case <-b.peers[o.to].wake:
		case <-late.C:
			return Batch{Cleared: o.cleared}, o.e.RecordHeard(o.to)
		case <-ctx.Done():
			return Batch{}, context.Cause(ctx)
		}
	}
}

func (o *Outbound) batch(ctx context.Context, newest uint64, at engine.Position) (Batch, error) {
	x, b := Batch{First: o.sent + 1}, o.e.border
	if newest > o.sent && !mutant.Is(mutant.ParcelBeforeCommit) {
		if err := o.e.wait(ctx, at); err != nil {
			return x, err
		}
	}
	for size := 0; o.sent < newest && size < batchBytes; o.sent++ {
		body, err := o.e.ledger.Parcel(o.to, o.sent+1)
		if err != nil {
			return x, err
		}
		if isComplete, err := o.addChunks(ctx, &x, body, &size); err != nil {
			return x, err
		} else if !isComplete {
			break
		}
		x.Parcels, size = append(x.Parcels, body), size+len(body)
	}
	b.mu.Lock()
	x.Cleared = min(b.state.Clear(o.to), o.sent)
	b.mu.Unlock()
	o.begun, o.cleared = true, x.Cleared
	return x, o.e.removeConfirmed(o.to, bookedAtOnce)
}

// removeConfirmed removes the confirmed parcels from the ledger, unless there are fewer than least.
// It does not wait for the commit of the removal.
func (e *Engine) removeConfirmed(to int, least uint64) (err error) {
	confirmed := e.border.peers[to].confirmed.Load()
	for removed := e.peer(to).Confirmed; removed+least <= confirmed && err == nil; removed += bookedAtOnce {
		_, err = e.recordShardOp(&record.ShardOp{Kind: record.Confirmed, Shard: to, Number: min(confirmed, removed+bookedAtOnce)})
	}
	return err
}

func (e *Engine) recordShardOp(x *record.ShardOp) (engine.Position, error) {
	w := record.NewEncoder()
	defer w.Free()
	w.Shard(x)
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.usable(); err != nil {
		return 0, err
	}
	return e.recordOp(w, func(engine.Position) { e.mu.flow.ApplyShard(x) })
}

// commitShardOp records an op and waits for its commit, which shows that this process still keeps the shard.
func (e *Engine) commitShardOp(ctx context.Context, x *record.ShardOp) error {
	at, err := e.recordShardOp(x)
	if err != nil {
		return err
	}
	return e.wait(ctx, at)
}

// A new leader shows nothing until it knows that no parcel to or from another shard is under way. A shard that is away cannot tell it, so
// each leader records what the other shards have confirmed and cleared.

// RecordHeard records all that a shard has confirmed and cleared. Call it when the line to that shard is idle, or has ended.
func (e *Engine) RecordHeard(shard int) error {
	if err := e.removeConfirmed(shard, 1); err != nil {
		return err
	}
	b := e.border
	b.mu.Lock()
	heard := b.state.Heard(shard)
	b.mu.Unlock()
	var err error
	if p := e.peer(shard); min(heard, p.Received) > p.Cleared {
		_, err = e.recordShardOp(&record.ShardOp{Kind: record.Confirmed, Shard: shard, Cleared: min(heard, p.Received)})
	}
	return err
}

// Opens reports whether this leader still waits for the first answer of another shard.
func (e *Engine) Opens() bool {
	e.border.mu.Lock()
	defer e.border.mu.Unlock()
	return e.border.state.Opens()
}

// GoOnWithout lets the numbers on record stand for the first answer of a shard that is away. If a parcel may be under way, this leader
// still shows nothing. The two shards compare their numbers when that shard is back.
func (e *Engine) GoOnWithout(shard int) {
	b, p := e.border, e.peer(shard)
	if p.ID == 0 { // the shards are being created
		return
	}
	b.update(func() {
		b.state.Confirmed(shard, p.Confirmed)
		b.state.Cleared(shard, p.Cleared)
	})
	for i := range b.peers { // their parcels may be cleared now
		b.peers[i].nudge()
	}
}
