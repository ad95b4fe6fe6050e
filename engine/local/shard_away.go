package local

import "github.com/pawl-go/pawl/engine/local/internal/record"

// A new keeper shows nothing until it knows that no parcel to or from another shard is under way. A shard that is away cannot tell it, so
// each keeper records what the other shards have confirmed and cleared.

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

// Opens reports whether this keeper still waits for the first answer of another shard.
func (e *Engine) Opens() bool {
	e.border.mu.Lock()
	defer e.border.mu.Unlock()
	return e.border.state.Opens()
}

// GoOnWithout lets the numbers on record stand for the first answer of a shard that is away. If a parcel may be under way, this keeper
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
