package remote

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// outbox numbers the frames of a worker, and keeps those that the next server needs. A
// server may die after it has acknowledged a frame, so a call is kept until its answer, and
// a frame without an answer until a later frame has one.
type outbox struct {
	settled atomic.Uint64 // no call with a lower number is sent again to be recorded

	mu       sync.Mutex
	stream   *stream         // to the current server; only the session's own goroutine changes it
	last     uint64          // the number of the newest frame
	ordered  []kept          // frames that the server answers in order, or not at all; oldest first
	aside    map[uint64]kept // calls that it may answer in any order
	acts     []uint64        // the operator's acts among those, ascending
	recorded uint64          // the newest posted outcome that is recorded
	final    *kept           // replaces the frames from its number on, for the next server; nil for none
	ended    bool
}

// kept is a frame that may have to be sent again.
type kept struct {
	n    uint64
	kind wire.Kind
	op   wire.Op // 0 for a trace
	body []byte

	isPaced bool // it is a start whose reply the pacer waits for
	probes  bool // see message

	reply    chan wire.Reply     // of a call: gets one reply, or is closed
	answered func(engine.Answer) // of a posted outcome
	recalls  *wire.Suspect       // of OpRecalled
}

// send queues a frame that only the current server needs: the listing replaces it.
func (o *outbox) send(m message) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.last++
	o.stream.add(m)
}

// nudge wakes the writer of the present stream.
func (o *outbox) nudge() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.stream.nudge()
}

// sendTo is send for the answer to an event of a stream. Another server does not get it.
func (o *outbox) sendTo(s *stream, m message) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.stream == s || mutant.Is(mutant.OldConnection) {
		o.last++
		o.stream.add(m)
	}
}

// keep queues a frame and keeps it. It returns the frame's number.
func (o *outbox) keep(k kept) uint64 {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.ended {
		k.end()
		return 0
	}
	o.last++
	k.n = o.last
	o.stream.add(message{kind: k.kind, body: k.body, probes: k.probes})
	if k.reply == nil || k.op.Records() && !k.op.OfOperator() {
		o.ordered = append(o.ordered, k)
		return k.n
	}
	o.aside[k.n] = k
	if k.op.Records() {
		o.acts = append(o.acts, k.n)
	}
	return k.n
}

// settle removes the frame with number n, which is answered, and returns it. The server has
// taken all frames before it, and their records are committed.
func (o *outbox) settle(n uint64) kept {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.settleLocked(n)
}

func (o *outbox) settleLocked(n uint64) kept {
	k := o.remove(n)
	for len(o.ordered) > 0 && o.ordered[0].n <= n {
		if o.ordered[0].n == n {
			k = o.ordered[0]
		}
		if o.ordered[0] = (kept{}); len(o.ordered) == 1 {
			o.ordered = o.ordered[:0] // the room is used again
		} else {
			o.ordered = o.ordered[1:]
		}
	}
	oldest := o.last + 1
	if len(o.ordered) > 0 {
		oldest = o.ordered[0].n
	}
	if len(o.acts) > 0 {
		oldest = min(oldest, o.acts[0])
	}
	o.settled.Store(oldest)
	return k
}

// settlePost is settle for the oldest posted outcome. It returns nil if there is none.
func (o *outbox) settlePost(a engine.Answer) func(engine.Answer) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for i := range o.ordered {
		if k := &o.ordered[i]; k.answered != nil {
			if a == engine.Recorded {
				o.recorded = k.n
			}
			return o.settleLocked(k.n).answered
		}
	}
	return nil
}

// abandon removes a call whose reply is no longer needed, unless it is answered in order.
func (o *outbox) abandon(n uint64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.remove(n)
}

func (o *outbox) remove(n uint64) kept {
	k, there := o.aside[n]
	if there {
		delete(o.aside, n)
		o.acts = slices.DeleteFunc(o.acts, func(act uint64) bool { return act == n })
	}
	return k
}

// find returns the frame with number n, or the zero frame.
func (o *outbox) find(n uint64) kept {
	o.mu.Lock()
	defer o.mu.Unlock()
	if i := slices.IndexFunc(o.ordered, func(k kept) bool { return k.n == n }); i >= 0 {
		return o.ordered[i]
	}
	return o.aside[n]
}

// fail answers the call with number n, which no server gets any more.
func (o *outbox) fail(n uint64, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	k := o.remove(n)
	if i := slices.IndexFunc(o.ordered, func(k kept) bool { return k.n == n }); i >= 0 {
		k = o.ordered[i]
		o.ordered = slices.Delete(o.ordered, i, i+1)
	}
	if k.reply != nil {
		k.reply <- wire.Reply{Error: wire.ErrorOf(err)}
	}
}

// endWith sets the last frame that the next server gets.
func (o *outbox) endWith(k *kept) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.final = k
}

// recalling reports whether a recall of the actor is kept, and marks it as that of a refusal.
func (o *outbox) recalling(a engine.Actor) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	for i := range o.ordered {
		if s := o.ordered[i].recalls; s != nil && s.Actor == a {
			s.Refused = true
			return true
		}
	}
	return false
}

// listedPerFrame bounds the actors in one frame of a listing.
const listedPerFrame = 4096

// restart begins the stream to another server: with the listing, and then the kept frames.
func (o *outbox) restart(s *stream, actors []engine.ListedActor, waits []engine.ListedWait, held []wire.HeldPermit) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.ended {
		return
	}
	o.stream = s
	for ; len(actors) > listedPerFrame; actors = actors[listedPerFrame:] {
		s.post(wire.KindListing, &wire.Listing{Actors: actors[:listedPerFrame], More: true}, nil, 0)
	}
	again := slices.AppendSeq(slices.Clone(o.ordered), maps.Values(o.aside))
	slices.SortFunc(again, func(x, y kept) int { return cmp.Compare(x.n, y.n) })
	if mutant.Is(mutant.AgainUnordered) {
		slices.Reverse(again)
	} else if mutant.Is(mutant.KeptUntilTaken) {
		again = nil
	}
	if o.final != nil {
		again = append(slices.DeleteFunc(again, func(k kept) bool { return k.n >= o.final.n }), *o.final)
		defer s.close()
	}
	l := &wire.Listing{Actors: actors, Waits: waits, Permits: held, Last: o.last}
	for _, k := range again {
		if l.Again = append(l.Again, k.n); k.recalls != nil && !mutant.Is(mutant.RecallForgotten) {
			l.Suspects = append(l.Suspects, *k.recalls)
		}
	}
	s.post(wire.KindListing, l, nil, 0)
	for _, k := range again {
		s.add(message{kind: k.kind, body: k.body})
	}
}

// close drops all further frames.
func (o *outbox) close() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.stream.close()
}

// end ends all present and future waits for replies.
func (o *outbox) end() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.stream.close()
	for _, k := range slices.AppendSeq(o.ordered, maps.Values(o.aside)) {
		k.end()
	}
	o.ended, o.ordered, o.aside = true, nil, nil
}

func (k *kept) end() {
	if k.reply != nil {
		close(k.reply)
	}
}
