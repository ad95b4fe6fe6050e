package leader

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// A leader has a courier for each other shard, a goroutine that sends parcels to that shard's leader.
// Package local decides which parcels are sent, and when.
//
//	sender                          receiver
//	request{Greeting}  --------->
//	                   <---------   response{Greeting}: the newest parcel that has arrived
//	local.Batch        --------->
//	                   <---------   response{Confirmed}, after the commit

const (
	// idleBatch is the time after which a courier sends an empty batch. Each side gives up a line that is silent for lineWait.
	idleBatch = time.Second
	lineWait  = 5 * time.Second
	// A courier connects again after courierPause, or after misfitPause if the shards do not fit together.
	courierPause, misfitPause = 10 * time.Millisecond, time.Second
)

// request is the first message of a line. One of its fields is set.
type request struct {
	Greeting *local.Greeting `cbor:"1,keyasint,omitempty"` // parcels follow
	Export   bool            `cbor:"2,keyasint,omitempty"` // see export.go
	Run      engine.ID       `cbor:"3,keyasint,omitzero"`  // asks whether this run is at Step; further such requests may follow
	Step     uint32          `cbor:"4,keyasint,omitempty"`
}

// response is any message of the side that has accepted a line.
type response struct {
	Greeting  *local.Greeting `cbor:"1,keyasint,omitempty"`
	Confirmed uint64          `cbor:"2,keyasint,omitempty"`
	Open      bool            `cbor:"3,keyasint,omitempty"`
	Records   [][]byte        `cbor:"4,keyasint,omitempty"` // of a copy
	End       bool            `cbor:"5,keyasint,omitempty"` // of that copy
	Error     string          `cbor:"6,keyasint,omitempty"`
}

// line connects to the leader of a shard.
func (s *siblings) line(ctx context.Context, shard int) (*remote.Line, error) {
	e, err := s.await(ctx, shard)
	if err != nil {
		return nil, err
	}
	return e.Line(ctx)
}

// startCouriers begins the work of a shard's leader with the other shards, if there are any.
func (e *Engine) startCouriers(eng *local.Shared) (stop func()) {
	s := e.cfg.siblings
	if s == nil {
		return func() {}
	}
	e.cfg.process.balance.add(1)
	ctx, cancel := context.WithCancel(context.Background())
	var couriers sync.WaitGroup
	for shard := range s.opened {
		if shard != e.opts.Shard.Index {
			couriers.Go(func() { e.carry(ctx, eng, shard) })
		}
	}
	couriers.Go(func() { s.passOver(ctx, eng) })
	eng.AskWith(s.asker(ctx))
	return func() {
		cancel()
		couriers.Wait()
		e.cfg.process.balance.add(-1)
	}
}

// passOver lets a new leader continue without the shards that are away.
func (s *siblings) passOver(ctx context.Context, eng *local.Shared) {
	for backoff.Sleep(ctx, planEvery) == nil && eng.Opens() {
		for shard := range s.opened {
			if shard != eng.Shard().Index && s.away(shard) {
				eng.GoOnWithout(shard)
			}
		}
	}
}

// carry sends parcels to a shard, over one line after another, until ctx ends.
func (e *Engine) carry(ctx context.Context, eng *local.Shared, to int) {
	for logged, wait := "", time.Duration(0); backoff.Sleep(ctx, wait) == nil; {
		err := e.carryOnLine(ctx, eng, to)
		_ = eng.RecordHeard(to) // without the record the next leader waits for that shard
		if wait = courierPause; errors.Is(err, local.ErrMisfit) || errors.Is(err, errRefused) {
			if wait = misfitPause; err.Error() != logged {
				logged = err.Error()
				e.opts.Logger.Error("this shard cannot exchange messages with another", "other", to, "error", err)
			}
		}
	}
}

func (e *Engine) carryOnLine(ctx context.Context, eng *local.Shared, to int) error {
	ctx, stop := context.WithCancelCause(ctx)
	var confirming sync.WaitGroup
	defer confirming.Wait()
	defer stop(nil)
	l, err := e.cfg.siblings.line(ctx, to)
	if err != nil {
		return refusal(err)
	}
	answer, err := exchange(l, &request{Greeting: new(eng.Greeting())})
	if err != nil {
		return err
	}
	if answer.Greeting == nil {
		return errors.Join(errRefused, eng.Refused(to, answer.Error))
	}
	out, err := eng.Compare(ctx, to, *answer.Greeting)
	if err != nil {
		return err
	}
	confirming.Go(func() {
		for {
			var r response
			err := l.Receive(&r, lineWait)
			if err == nil && r.Error != "" {
				err = errors.Join(errRefused, errors.New(r.Error))
			}
			if err != nil {
				stop(err)
				return
			}
			out.Confirm(r.Confirmed)
		}
	})
	for {
		batch, err := out.Next(ctx, idleBatch)
		if err == nil {
			err = l.Send(&batch, lineWait)
		}
		if err != nil {
			return errors.Join(err, context.Cause(ctx))
		}
	}
}

var errRefused = errors.New("the other shard refuses the line")

// refusal marks the error of a connection that trying again at once will not mend.
func refusal(err error) error {
	if errors.Is(err, engine.ErrUnavailable) || errors.Is(err, context.Canceled) {
		return err
	}
	return errors.Join(errRefused, err)
}

func exchange(l *remote.Line, q *request) (r response, err error) {
	if err = l.Send(q, lineWait); err == nil {
		err = l.Receive(&r, lineWait)
	}
	return r, err
}

// asker returns the local.Asker of a tenure, which ends with ctx. Only the sweep calls it, one question at a time.
func (s *siblings) asker(ctx context.Context) local.Asker {
	lines := make([]*remote.Line, len(s.opened))
	return func(shard int, run engine.ID, step uint32) (open bool, err error) {
		for range 2 { // the line of an earlier question may lead to an earlier leader
			if lines[shard] == nil {
				connecting, cancel := context.WithCancel(ctx)
				late := time.AfterFunc(idleBatch, cancel)
				lines[shard], err = s.line(connecting, shard)
				if late.Stop(); err != nil {
					cancel()
					return false, err
				}
			}
			var r response
			if r, err = exchange(lines[shard], &request{Run: run, Step: step}); err == nil {
				return r.Open, nil
			}
			lines[shard].Close()
			lines[shard] = nil
		}
		return false, err
	}
}
