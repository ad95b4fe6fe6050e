package remote

import (
	"fmt"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/compressed"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// The body of a call lacks the values of its large results (engine.Result.Compressed). The outbox keeps them beside the body, since their
// form depends on the server, which may change before the call is answered (decision 244):
//
//	the server of this process   gets their indexes, and takes the values from the worker's queue, without a copy
//	another server               gets their frames, behind the body

// mostLargeBytes bounds the values beside one body, so that each of those forms fits into a frame. A larger call is encoded whole.
const mostLargeBytes = wire.BodyLimit / 2

// largeResult is the value of the result with an index in a call's progress.
type largeResult struct {
	index int
	*compressed.Value
}

// encodedCall is a call without a reference to memory that its sender may change.
type encodedCall struct {
	body  []byte
	large []largeResult
}

// size returns the bytes of the body and of the values.
func (e encodedCall) size() int {
	n := len(e.body)
	for _, r := range e.large {
		n += len(r.Plain)
	}
	return n
}

// callCopy is a copy of a call for the encoder, so that the large original stays on the stack, and keeps its values.
type callCopy struct {
	call     wire.Call
	effects  engine.Effects
	progress engine.Progress
	results  []engine.Result
}

var callCopies = sync.Pool{New: func() any { return new(callCopy) }}

// encodeCall encodes a call with a value for its field Settled.
func encodeCall(c *wire.Call, settled uint64) (e encodedCall, err error) {
	x := callCopies.Get().(*callCopy)
	defer x.free()
	x.call = *c
	x.call.Settled = settled
	effects := x.call.Effects
	if e.large = x.takeLarge(); e.large != nil {
		if e.body, err = wire.Encode(&x.call); err != nil || e.size() <= mostLargeBytes {
			return e, err
		}
		x.call.Effects, e.large = effects, nil
	}
	e.body, err = wire.Encode(&x.call)
	return e, err
}

// takeLarge takes the large values out of the copy.
func (x *callCopy) takeLarge() (large []largeResult) {
	if x.call.Effects == nil || x.call.Effects.Progress == nil {
		return nil
	}
	results := x.call.Effects.Progress.Results
	for i := range results {
		if r := &results[i]; r.Compressed.IsOf(r.Outcome.Value) {
			large = append(large, largeResult{i, r.Compressed})
		}
	}
	if large == nil {
		return nil
	}
	x.effects, x.progress, x.results = *x.call.Effects, *x.call.Effects.Progress, append(x.results, results...)
	x.call.Effects, x.effects.Progress, x.progress.Results = &x.effects, &x.progress, x.results
	for _, r := range large {
		x.results[r.index].Outcome.Value = nil
	}
	return large
}

func (x *callCopy) free() {
	if x.call = (wire.Call{}); len(x.results) > 0 {
		clear(x.results)
		*x = callCopy{results: x.results[:0]}
	}
	callCopies.Put(x)
}

// largeForm is the form in which a connection sends large results.
type largeForm uint8

const (
	largeAsFrames largeForm = iota
	largeLent
)

// hostingDialer is a Dialer whose process may be the leader.
type hostingDialer interface {
	// Server returns the server that runs in this process, or nil.
	Server() *Server
}

// chooseLargeForm returns the form for the server that has welcomed the session last. It lends the stream to a server of this process.
func (s *session) chooseLargeForm() largeForm {
	if d, ok := s.c.dialer.(hostingDialer); ok {
		if own := d.Server(); own != nil && own.id == s.server && own.borrow(s.Number(), s.out.stream) {
			return largeLent
		}
	}
	return largeAsFrames
}

// borrow lets the agent of a session read the queue of its worker. It returns false if the session has ended.
func (s *Server) borrow(session uint64, from *stream) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.mu.agents[session]
	if a != nil {
		a.lender.Store(from)
	}
	return a != nil
}

// appendWithLarge is stream.encode for the body of a call with large results.
func (s *stream) appendWithLarge(b []byte, f wire.Frame, large []largeResult) (_ []byte, size int, err error) {
	x := callCopies.Get().(*callCopy)
	defer x.free()
	rest := &x.call
	for _, r := range large {
		switch {
		case s.largeForm == largeLent:
			rest.Large = append(rest.Large, wire.LargeResult{Index: r.index})
		case r.Frame == nil:
			rest.Large = append(rest.Large, wire.LargeResult{Index: r.index, Plain: r.Plain})
		default:
			rest.Large = append(rest.Large, wire.LargeResult{Index: r.index, Frame: r.Frame})
		}
	}
	return s.encode(b, f, rest)
}

// lent returns the large results of the message with a number. The queue has that message until the other end has taken it.
func (s *stream) lent(seq uint64) []largeResult {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.queue) == 0 || seq-s.queue[0].seq >= uint64(len(s.queue)) {
		return nil
	}
	return s.queue[seq-s.queue[0].seq].large
}

// completeLarge puts the large results into the call of the frame with a number. Decompressing also keeps a damaged frame out of the journal.
func (a *agent) completeLarge(c *wire.Call, seq uint64) error {
	if c.Large == nil {
		return nil
	}
	if lender := a.lender.Load(); lender != nil {
		if large := lender.lent(seq); len(large) == len(c.Large) {
			return putLarge(c.Effects.Progress, large)
		}
	}
	large, size := make([]largeResult, len(c.Large)), 0
	for i, r := range c.Large {
		large[i] = largeResult{r.Index, &compressed.Value{Plain: r.Plain}}
		if r.Plain == nil {
			var err error
			if large[i].Value, err = compressed.Open(r.Frame); err != nil {
				return fmt.Errorf("%w: %w", wire.ErrMalformed, err)
			}
		}
		if size += len(large[i].Plain); size > mostLargeBytes {
			return fmt.Errorf("%w: results of more than %d bytes", wire.ErrMalformed, mostLargeBytes)
		}
	}
	return putLarge(c.Effects.Progress, large)
}

// putLarge gives the results of g their values. g may be nil.
func putLarge(g *engine.Progress, large []largeResult) error {
	for _, r := range large {
		if g == nil || uint(r.index) >= uint(len(g.Results)) || len(r.Plain) == 0 {
			return fmt.Errorf("%w: a large result without a place or a value", wire.ErrMalformed)
		}
		g.Results[r.index].Outcome.Value, g.Results[r.index].Compressed = r.Plain, r.Value
	}
	return nil
}
