package remote

import (
	"fmt"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/compressed"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// A call has the frames of its compressed results (engine.Result.Compressed), so that the server need not compress for all workers in one
// goroutine (decision 244). A frame replaces its value, unless the server is in this process, where a copy costs less than decompressing.
// Every server reads both forms, so an unanswered call can go to the next one as it is.

// callCopy is a copy of a call for the encoder, so that the large original stays on the stack, and keeps its values.
type callCopy struct {
	call     wire.Call
	effects  engine.Effects
	progress engine.Progress
	results  []engine.Result
	frames   []wire.ResultFrame
}

var callCopies = sync.Pool{New: func() any { return new(callCopy) }}

// encodeCall encodes a call with a value for its field Settled.
func (s *session) encodeCall(c *wire.Call, settled uint64) ([]byte, error) {
	x := callCopies.Get().(*callCopy)
	defer x.free()
	x.call = *c
	x.call.Settled = settled
	if e := c.Effects; e != nil && e.Progress != nil {
		if x.addFrames(); len(x.frames) > 0 && !s.isAtHome.Load() {
			x.dropValues()
		}
	}
	return wire.Encode(&x.call)
}

func (x *callCopy) addFrames() {
	results := x.call.Effects.Progress.Results
	for i := range results {
		if r := &results[i]; r.Compressed.IsOf(r.Outcome.Value) {
			x.frames = append(x.frames, wire.ResultFrame{Index: i, Frame: r.Compressed.Frame})
		}
	}
	x.call.Frames = x.frames
}

func (x *callCopy) dropValues() {
	x.effects, x.progress = *x.call.Effects, *x.call.Effects.Progress
	x.results = append(x.results, x.progress.Results...)
	x.call.Effects, x.effects.Progress, x.progress.Results = &x.effects, &x.progress, x.results
	for _, f := range x.frames {
		if f.Frame != nil {
			x.results[f.Index].Outcome.Value = nil
		}
	}
}

func (x *callCopy) free() {
	if x.call = (wire.Call{}); len(x.frames) > 0 {
		clear(x.results)
		clear(x.frames)
		*x = callCopy{results: x.results[:0], frames: x.frames[:0]}
	}
	callCopies.Put(x)
}

// hostingDialer is a Dialer whose process may be the leader.
type hostingDialer interface {
	// Server returns the server that runs in this process, or nil.
	Server() *Server
}

// noteHome notes whether the server that has welcomed the session last is in this process.
func (s *session) noteHome() {
	var own *Server
	if d, ok := s.c.dialer.(hostingDialer); ok {
		own = d.Server()
	}
	s.isAtHome.Store(own != nil && own.id == s.server)
}

// takeFrames gives the results of a call their frames and values. Decompressing also keeps a frame that was damaged on its way out of the journal.
func takeFrames(c *wire.Call) (err error) {
	size := 0
	for _, f := range c.Frames {
		g := c.Effects.Progress
		if g == nil || uint(f.Index) >= uint(len(g.Results)) {
			return fmt.Errorf("%w: a frame without a result", wire.ErrMalformed)
		}
		r := &g.Results[f.Index]
		if r.Outcome.Value != nil {
			r.Compressed = &compressed.Value{Plain: r.Outcome.Value, Frame: f.Frame}
		} else if r.Compressed, err = compressed.Open(f.Frame); err != nil {
			return fmt.Errorf("%w: %w", wire.ErrMalformed, err)
		}
		if r.Outcome.Value, size = r.Compressed.Plain, size+len(r.Compressed.Plain); size > wire.BodyLimit || len(r.Outcome.Value) == 0 {
			return fmt.Errorf("%w: a result without a value, or results of more than %d bytes", wire.ErrMalformed, wire.BodyLimit)
		}
	}
	return nil
}
