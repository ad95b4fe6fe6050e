package remote

import (
	"context"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// A server takes the calls of a worker in order, so the records of open runs wait behind each start that has left before them.
// Therefore a burst of starts leaves in batches. A probe (probe.go) precedes the last start of a batch, and its receipt lets the next
// batch leave. So only the engine's lag delays a batch. The size of a batch grows with the time for which each record waits anyway, for
// its commit and for the network. See decision 200.

const (
	// unpacedStarts may be unanswered before a start needs room in a batch.
	unpacedStarts = 64
	// A batch has a start for each perCommit of a commit, and for each perTravel of the network's round trip. The latter is about
	// the time in which an engine takes a start, so that the engine has work for a round trip.
	perCommit    = 125 * time.Microsecond
	perTravel    = 50 * time.Microsecond
	largestBatch = 1024
)

// mostUnanswered bounds the unanswered starts at a latency. A busy processor adds some milliseconds to any latency, and further starts
// would then take the processor from the open runs. So the bound is small up to 8 ms, and then grows faster than the latency.
func mostUnanswered(latency time.Duration) int {
	ms := int(min(latency, time.Second).Milliseconds())
	return ms * ms
}

// pacer lets the starts of clients leave a session as fast as the engine takes them.
type pacer struct {
	out *outbox

	mu         sync.Mutex
	lanes      map[laneKey]*lane // those with a start that waits or is unanswered
	turns      []*lane           // those with a start that waits; the next first
	unanswered []sentStart       // oldest first
	room       int               // in the present batch
	probed     uint64            // the number of the start whose probe is under way; 0 for none
	probedAt   time.Time
	most       int // see mostUnanswered

	travel, roundTrip shortest // of probes: without the lag of the server, and until the reply
}

// lane has the starts of one workflow and priority. Lanes take turns, so that no start waits for the burst of another lane.
type lane struct {
	key        laneKey
	waiting    []*waitingStart
	unanswered int
}

type laneKey struct {
	workflow string
	priority engine.Priority
}

type waitingStart struct {
	call   kept
	left   chan struct{} // is closed when the start has left in its turn
	isOver bool          // the start has left, or its caller has taken it back
}

type sentStart struct {
	n    uint64
	lane *lane
}

// callInTurn sends a call, and returns the channel of its reply. The start of a run waits for its turn. When ctx ends, the start leaves
// at once if there is a server, like any other request.
func (s *session) callInTurn(ctx context.Context, c *wire.Call) (chan wire.Reply, error) {
	if !isClientRequest(c) || len(c.Effects.Requests) != 1 || !c.Effects.Requests[0].IsRun() || len(c.Effects.Offers) > 0 {
		_, reply, err := s.call(c)
		return reply, err
	}
	encoded, err := s.encode(c)
	if err != nil {
		return nil, err
	}
	r, call := c.Effects.Requests[0], kept{kind: wire.KindCall, op: c.Op, body: encoded, reply: s.replyChannel()}
	w := s.pacer.enter(laneKey{r.Actor.Type, new(engine.Limit).Permit(r.ID, r.Labels).Priority}, call)
	if w == nil {
		return call.reply, nil
	}
	select {
	case <-w.left:
		return call.reply, nil
	case <-s.fenced:
	case <-ctx.Done():
	}
	if s.pacer.takeBack(w) {
		if err := s.awaitLink(ctx); err != nil {
			return nil, err
		}
		s.out.keep(call)
	}
	return call.reply, nil
}

// enter sends a start and returns nil, or lets the start wait.
func (p *pacer) enter(key laneKey, call kept) *waitingStart {
	p.mu.Lock()
	defer p.mu.Unlock()
	l, isKnown := p.lanes[key]
	if !isKnown {
		l = &lane{key: key}
		p.lanes[key] = l
	}
	if !isKnown || p.mayLeave() {
		p.send(l, call)
		return nil
	}
	w := &waitingStart{call: call, left: make(chan struct{})}
	if l.waiting = append(l.waiting, w); len(l.waiting) == 1 {
		p.turns = append(p.turns, l)
	}
	return w
}

// takeBack ends the wait of a start. It returns false if the start has left.
func (p *pacer) takeBack(w *waitingStart) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	waited := !w.isOver
	w.isOver, w.call = true, kept{}
	return waited
}

// mayLeave reports whether the next start may leave. mu is held.
func (p *pacer) mayLeave() bool {
	return len(p.unanswered) < unpacedStarts || p.probed == 0 && len(p.unanswered) < p.most
}

// send queues a start, with a probe if the start ends its batch. mu is held.
func (p *pacer) send(l *lane, call kept) {
	p.room = max(0, p.room-1)
	call.isPaced, call.probes = true, p.probed == 0 && p.room == 0 && len(p.unanswered)+1 >= unpacedStarts
	n := p.out.keep(call)
	if n == 0 { // the session has ended
		return
	}
	if call.probes {
		p.probed, p.probedAt = n, time.Now()
	}
	p.unanswered = append(p.unanswered, sentStart{n: n, lane: l})
	l.unanswered++
}

// sendWaiting sends the starts that may leave. mu is held.
func (p *pacer) sendWaiting() {
	for len(p.turns) > 0 && p.mayLeave() {
		l := p.turns[0]
		if w := l.waiting[0]; !w.isOver {
			w.isOver = true
			p.send(l, w.call)
			close(w.left)
		}
		l.waiting[0], l.waiting, p.turns = nil, l.waiting[1:], p.turns[1:]
		if len(l.waiting) > 0 {
			p.turns = append(p.turns, l)
		}
		p.dropIfIdle(l)
	}
}

func (p *pacer) dropIfIdle(l *lane) {
	if l.unanswered == 0 && len(l.waiting) == 0 {
		delete(p.lanes, l.key)
	}
}

// receipt begins the next batch. Lag is the part of the probe's round trip that the server has caused.
func (p *pacer) receipt(lag, commit time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.probed == 0 { // the probe was sent again, over a new connection
		return
	}
	travel := p.travel.note(max(0, time.Since(p.probedAt)-lag))
	p.probed, p.room, p.most = 0, int(min(commit/perCommit+travel/perTravel, largestBatch)), mostUnanswered(commit+travel)
	if p.most <= unpacedStarts { // the next start probes again, since the latency may rise
		p.room = 0
	}
	p.sendWaiting()
}

// answered notes the reply to the start with the number n.
func (p *pacer) answered(n uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for ; len(p.unanswered) > 0 && p.unanswered[0].n <= n; p.unanswered = p.unanswered[1:] {
		l := p.unanswered[0].lane
		l.unanswered--
		p.dropIfIdle(l)
	}
	if p.probed != 0 && p.probed <= n { // the receipt is lost: most of the round trip may be lag
		p.most = min(mostUnanswered(p.roundTrip.note(time.Since(p.probedAt))/4), largestBatch)
		p.probed, p.room = 0, max(0, p.most-len(p.unanswered))
	}
	if p.sendWaiting(); len(p.unanswered) == 0 {
		p.room = 0
	}
}
