package local

import (
	"context"
	"errors"
	"fmt"
	"hash/crc64"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// Inbound is a line from another shard. A later line from that shard ends it, so a leader that was replaced cannot add parcels
// after its successor has compared the numbers.
type Inbound struct {
	e      *Engine
	from   int
	line   uint64
	member *flow.Member // stands for the other shard, and hosts nothing
}

// ErrNewerLine ends a line that another one has replaced.
var ErrNewerLine = errors.New("the shard has opened another line")

// Accept opens a line for the greeting of another shard, and returns the answer.
func (e *Engine) Accept(ctx context.Context, g Greeting) (*Inbound, Greeting, error) {
	if err := e.recognize(&g); err != nil {
		return nil, Greeting{}, err
	}
	in, answer := &Inbound{e: e, from: g.Shard, member: flow.NewMember(engine.Worker{}, nil, e.opened)}, e.Greeting()
	err := in.exclusively(ctx, func(n *neighbor) error {
		n.line++
		p := e.peer(g.Shard)
		in.line, answer.Received, answer.Checksum = n.line, p.Received, p.Checksum
		return nil
	})
	if err == nil {
		err = e.commitShardOp(ctx, &record.ShardOp{Kind: record.Met, Shard: g.Shard, Check: g.ID})
	}
	return in, answer, err
}

func (in *Inbound) exclusively(ctx context.Context, do func(*neighbor) error) error {
	n := &in.e.border.peers[in.from]
	select {
	case n.taking <- struct{}{}:
		defer func() { <-n.taking }()
		return do(n)
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Receipt names the newest parcel that a line has brought.
type Receipt struct {
	number uint64
	at     engine.Position
}

// Take records the parcels of a batch, each in a record of its own. Pass the receipt of the last call, or the zero one.
func (in *Inbound) Take(ctx context.Context, x *Batch, r *Receipt) error {
	e := in.e
	return in.exclusively(ctx, func(n *neighbor) error {
		if n.line != in.line {
			return ErrNewerLine
		}
		e.border.update(func() { e.border.state.Cleared(in.from, x.Cleared) })
		if err := in.putChunks(ctx, x); err != nil || len(x.Parcels) == 0 {
			return err
		}
		if next := e.peer(in.from).Received + 1; x.First != next {
			return fmt.Errorf("shard %d has sent parcel %d in place of %d", in.from, x.First, next)
		}
		err := e.gathered(ctx)
		for i := 0; i < len(x.Parcels) && err == nil; i++ {
			err = in.record(x.First+uint64(i), x.Parcels[i], x, r)
		}
		return err
	})
}

func (in *Inbound) record(number uint64, body []byte, of *Batch, r *Receipt) error {
	ef, starts, err := record.DecodeParcel(body)
	if err != nil {
		return fmt.Errorf("read parcel %d of shard %d, which may run a newer release: %w", number, in.from, err)
	}
	s := session{e: in.e, m: in.member, acceptsLostChunks: of.LacksChunks}
	s.arrival = &record.ShardOp{Kind: record.Arrived, Shard: in.from, Number: number, Check: crc64.Checksum(body, checksums), Cleared: min(of.Cleared, number), Starts: starts}
	at, err := s.Send(engine.Attempt{}, ef)
	if err != nil {
		return fmt.Errorf("record parcel %d of shard %d: %w", number, in.from, err)
	}
	*r = Receipt{number, at}
	return nil
}

// Confirmation returns the number to confirm for a receipt, once its record is committed.
func (in *Inbound) Confirmation(ctx context.Context, r Receipt) (uint64, error) {
	if r.at == 0 || mutant.Is(mutant.ConfirmedBeforeCommit) {
		return r.number, nil
	}
	return r.number, in.e.wait(ctx, r.at)
}
