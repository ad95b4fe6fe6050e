package mesh

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/mesh/internal/wire"
)

// outcome is how a call ended.
type outcome struct {
	value any        // of a reply given on this node
	wire  *wireReply // of a reply from another
	err   error      // a *RemoteError, or errDisconnected
}

// wireReply is a value as it arrived; the caller decodes it.
type wireReply struct {
	form    wire.Form
	typ     string
	payload []byte
}

// errDisconnected ends the calls that were bound to a connection that is lost.
var errDisconnected = &ReplyError{Code: ReplyDisconnected}

// pendingCall is a call that waits on this node. It is completed once: by the
// goroutine that takes it out of callTable, or, if it is not there, by the only
// holder of its request.
type pendingCall struct {
	id   atomic.Uint64 // in the table of calls; 0: not there
	done chan outcome  // of size 1, so that completing never blocks
	gone atomic.Bool   // the caller no longer waits

	link *link // over which the request left; nil: the actor is on this node
	lane int   // on which the request left; -1: the control stream
}

func (p *pendingCall) complete(o outcome) { p.done <- o }

// callTable holds the calls that wait for an answer from another node or through a
// [ReplyTo].
type callTable struct {
	next   atomic.Uint64
	shards [16]callShard
}

type callShard struct {
	mu    sync.Mutex
	calls map[uint64]*pendingCall
}

func (t *callTable) shard(id uint64) *callShard { return &t.shards[id/laneIDs%uint64(len(t.shards))] }

// laneIDs is the number of ids per call number. The peer selects the lane of the
// reply by the id, so the caller chooses the lane with it.
const laneIDs = wire.MaxLanes

// add gives p an id and keeps it. Replies to calls of one lane arrive on one lane
// too, where they share writes.
func (t *callTable) add(p *pendingCall) {
	id := t.next.Add(1) * laneIDs
	if p.link != nil && p.lane >= 0 {
		lanes := uint64(p.link.theirs) // at most laneIDs
		id += (uint64(p.lane)%lanes + lanes - id%lanes) % lanes
	}
	p.id.Store(id)
	s := t.shard(id)
	s.mu.Lock()
	if s.calls == nil {
		s.calls = map[uint64]*pendingCall{}
	}
	s.calls[id] = p
	s.mu.Unlock()
	if p.gone.Load() {
		t.take(id)
	}
}

// abandon removes the call of a caller that no longer waits.
func (t *callTable) abandon(p *pendingCall) {
	p.gone.Store(true)
	if id := p.id.Load(); id != 0 {
		t.take(id)
	}
}

// take removes and returns a call, or returns nil if the table does not hold it.
func (t *callTable) take(id uint64) *pendingCall {
	s := t.shard(id)
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.calls[id]
	delete(s.calls, id)
	return p
}

// disconnect ends all calls for which bound returns true with errDisconnected.
func (t *callTable) disconnect(bound func(*pendingCall) bool) {
	for i := range t.shards {
		s := &t.shards[i]
		var over []*pendingCall
		s.mu.Lock()
		for id, p := range s.calls {
			if bound(p) {
				over = append(over, p)
				delete(s.calls, id)
			}
		}
		s.mu.Unlock()
		for _, p := range over {
			p.complete(outcome{err: errDisconnected})
		}
	}
}

func (t *callTable) len() int {
	n := 0
	for i := range t.shards {
		t.shards[i].mu.Lock()
		n += len(t.shards[i].calls)
		t.shards[i].mu.Unlock()
	}
	return n
}

// CallOption is an option of [Call].
type CallOption func(*callOptions)

type callOptions struct {
	timeout time.Duration
	set     bool
}

// Timeout ends this call after d; 0 means no timeout. It takes precedence over the
// timeouts of the reference and the node. The context's deadline applies in any
// case.
func Timeout(d time.Duration) CallOption {
	return func(o *callOptions) { o.timeout, o.set = max(d, 0), true }
}

// Call sends m and waits for the reply, an R. A call to another node ends after the
// timeout given here, else the reference's, else the node's (Config.CallTimeout); a
// call on this node has none of its own. ctx's deadline applies too, and travels with
// the call: an actor does not begin a call that has expired.
//
// It fails with a [SendError] if m never left, and with a [ReplyError] if it left
// and brought no reply; [OutcomeUnknown] reports whether m may have been handled.
func Call[R, M any](ctx context.Context, to *Ref[M], m M, options ...CallOption) (R, error) {
	var o callOptions
	for _, option := range options {
		option(&o)
	}
	if to.isLocal() {
		return callLocal[R](ctx, to, m, o)
	}
	return callRemote[R](ctx, to, m, o)
}

func callLocal[R, M any](ctx context.Context, to *Ref[M], m M, o callOptions) (out R, err error) {
	n := to.node
	timeout := to.timeout
	if o.set {
		timeout = o.timeout
	}
	p := n.takeCall()
	p.request = request{node: n, call: &p.pendingCall, deadline: deadlineOf(ctx, timeout)}
	if err := to.sendLocal(ctx, m, &p.request, true); err != nil {
		n.giveCall(p)
		return out, err
	}
	o2, err := n.await(ctx, p.done, timeout)
	if err != nil {
		n.calls.abandon(&p.pendingCall)
		return out, to.replyError(ReplyTimeout, err)
	}
	n.giveCall(p)
	if o2.err != nil {
		return out, to.failed(o2.err)
	}
	out, err = replyAs[R](o2.value)
	if o2.wire != nil { // answered by another node, through a ReplyTo
		out, err = decodeReply[R](n.types, o2.wire.form, o2.wire.typ, o2.wire.payload)
	}
	if err != nil {
		return out, to.replyError(ReplyDecode, err)
	}
	return out, nil
}

// localCall holds the call and the request of a call on this node in one allocation, which is reused.
type localCall struct {
	pendingCall
	request request
}

func (n *Node) takeCall() *localCall {
	if p, ok := n.spareCalls.Get().(*localCall); ok {
		return p
	}
	return &localCall{pendingCall: pendingCall{done: make(chan outcome, 1)}}
}

// giveCall returns a call that has ended to the pool.
func (n *Node) giveCall(p *localCall) {
	if p.id.Load() == 0 { // else a ReplyTo may still refer to it
		n.spareCalls.Put(p)
	}
}

// deadlineOf returns the time at which a call expires; zero means never.
func deadlineOf(ctx context.Context, timeout time.Duration) time.Time {
	deadline, ok := ctx.Deadline()
	if timeout > 0 {
		if t := time.Now().Add(timeout); !ok || t.Before(deadline) {
			deadline = t
		}
	}
	return deadline
}

// await waits for an outcome; its error is a context's.
func (n *Node) await(ctx context.Context, done <-chan outcome, timeout time.Duration) (outcome, error) {
	if len(done) > 0 || timeout <= 0 && ctx.Done() == nil {
		return <-done, nil
	}
	if timeout <= 0 {
		select {
		case o := <-done:
			return o, nil
		case <-ctx.Done():
			return outcome{}, ctx.Err()
		}
	}
	timer, ok := n.spareTimers.Get().(*time.Timer)
	if ok {
		timer.Reset(timeout)
	} else {
		timer = time.NewTimer(timeout)
	}
	defer func() {
		timer.Stop() // since Go 1.23 nothing stale is left in its channel
		n.spareTimers.Put(timer)
	}()
	select {
	case o := <-done:
		return o, nil
	case <-ctx.Done():
		return outcome{}, ctx.Err()
	case <-timer.C:
		return outcome{}, context.DeadlineExceeded
	}
}
