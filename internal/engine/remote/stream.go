package remote

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/sys/socket"
)

// stream is one end of a session's numbered frames. It outlives connections: unacknowledged
// frames are sent again over the next one.
type stream struct {
	// silence is how long the other end may say nothing.
	silence time.Duration
	// ready waits until frames that depend on a record may be sent. If it is nil they are sent
	// at once.
	ready func(context.Context, engine.Position) error
	// committed reports whether ready would return at once.
	committed func(engine.Position) bool
	// take handles a numbered frame, once and in order. It must not keep the body. Its error ends the session.
	take func(wire.Frame) error
	// splits is true if a large message leaves in parts, and joins if parts may arrive: see parts.go.
	splits, joins bool
	// replace returns the message that leaves in place of a message that cannot be encoded, or nil. It is nil in a worker, which encodes
	// its calls before it queues them.
	replace func(value any, cause error) any
	// collect queues the messages that are held back until the writer runs. It may be nil.
	collect func()
	// receipt handles the answer to a probe. It is nil in a server.
	receipt func(lag, commit time.Duration)
	ahead   lookout
	wake    chan struct{} // one slot: there is something to write
	writing chan struct{} // has a value during each write; nil in a worker, which sends no farewell
	busy    atomic.Bool   // the last read from the connection brought a burst of frames

	mu    sync.Mutex
	queue []message // not acknowledged, oldest first
	next  int       // the first of queue that this connection has not sent
	last  uint64    // the number of the newest message
	got   uint64    // the number of the newest frame taken
	told  uint64    // got, as the other end was last told
	// flying are the bytes sent over this connection and not acknowledged, heard
	// those taken since the other end was told. See window.
	flying, heard int
	// moved is the time at which the first of queue became the first.
	moved time.Time
	// closed: further messages are dropped
	closed bool
	// due is the number of the newest message that must be sent without delay, with all before it.
	due uint64
	// lingering is true while a timer runs that makes the lazy messages due.
	lingering bool
	commits   commitMeter
}

// message is a frame on its way. It has a body, or a value that is encoded whenever it is sent.
type message struct {
	seq    uint64
	kind   wire.Kind
	value  any
	body   []byte
	size   int             // of the body, once this connection has sent it
	after  engine.Position // the record it rests on
	lazy   bool            // it waits for another message, at most for linger
	probes bool            // a probe precedes it
}

// linger bounds the wait of a lazy message. A message that is sent alone wakes two processes, which costs more than
// all other work on it.
const linger = 5 * time.Millisecond

// Errors that end a connection whose session is over.
var (
	errFencedByPeer = errors.New("the server declared this process failed")
	errAway         = errors.New("the server has ended")
)

// over reports whether an error of serve says that the session is over.
func over(err error) bool {
	return errors.Is(err, errFencedByPeer) || errors.Is(err, errAway) || errors.Is(err, errFatalAttempt) || errors.Is(err, wire.ErrMalformed)
}

// fencedBy says why a session has ended.
func fencedBy(body []byte) error {
	var f wire.Fenced
	if len(body) > 0 {
		if err := wire.Decode(body, &f); err != nil {
			return err
		}
	}
	if f.Call != 0 {
		return &fatalCall{f.Call, f.Bug}
	}
	if f.Away {
		return errAway
	}
	return errFencedByPeer
}

// close stops queueing. Messages that are already queued may still be sent.
func (s *stream) close() {
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
}

// post queues a message. It never blocks.
func (s *stream) post(kind wire.Kind, value any, body []byte, after engine.Position) {
	s.add(message{kind: kind, value: value, body: body, after: after})
}

// add is post for a message that may be lazy.
func (s *stream) add(m message) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return
	}
	s.last++
	m.seq = s.last
	s.commits.noteQueued(&m)
	if len(s.queue) == 0 {
		s.moved = time.Now()
	}
	s.queue = append(s.queue, m)
	switch {
	case !m.lazy:
		s.due = m.seq
		s.nudge()
	case !s.lingering:
		s.lingering = true
		time.AfterFunc(linger, func() {
			s.mu.Lock()
			s.lingering = false
			s.mu.Unlock()
			s.hurry()
		})
	}
}

// hurry ends the wait of the lazy messages that are queued.
func (s *stream) hurry() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.due < s.last && len(s.queue) > 0 {
		s.due, s.queue[len(s.queue)-1].lazy = s.last, false
		s.nudge()
	}
}

func (s *stream) nudge() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// received is the number of the newest frame taken.
func (s *stream) received() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.got
}

// keptMessages bounds the room that a queue keeps for later messages.
const keptMessages = 8192

// acknowledge drops the frames that the other end has received.
func (s *stream) acknowledge(ack uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if ack > s.last {
		return fmt.Errorf("%w: frame %d acknowledged, %d were sent", wire.ErrMalformed, ack, s.last)
	}
	if s.flying >= window { // the writer may wait for this
		s.nudge()
	}
	n := 0
	for n < len(s.queue) && s.queue[n].seq <= ack {
		s.flying -= s.queue[n].size
		n++
	}
	if 0 < n && n < len(s.queue) {
		s.moved = time.Now()
	}
	switch rest := s.queue[n:]; {
	case len(rest) > 4*n: // too many to move
		clear(s.queue[:n])
		s.queue = rest
	case cap(s.queue) > keptMessages:
		s.queue = append([]message(nil), rest...)
	default:
		s.queue = slices.Delete(s.queue, 0, n)
	}
	s.next = max(0, s.next-n)
	return nil
}

// again prepares to resend the unacknowledged frames over another connection.
func (s *stream) again() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.next, s.flying = 0, 0
	for i := range s.queue {
		s.queue[i].size = 0
	}
}

// serve moves frames over a connection until it ends, and says why. peer is the number of
// the last frame that the other end has received. One serve runs at a time.
func (s *stream) serve(c net.Conn, r *bufio.Reader, peer uint64) error {
	if err := s.acknowledge(peer); err != nil {
		return err
	}
	s.again()
	connected, end := context.WithCancel(context.Background())
	wrote := make(chan error, 1)
	go func() {
		err := s.write(connected, socket.Quick(c))
		_ = c.Close() // ends the reading too
		wrote <- err
	}()
	s.nudge()
	err := s.read(c, r)
	_ = c.Close()
	end()
	if werr := <-wrote; werr != nil && !errors.Is(werr, context.Canceled) && !over(err) && !isTimeout(err) {
		return werr
	}
	return err
}

func isTimeout(err error) bool {
	ne, ok := errors.AsType[net.Error](err)
	return ok && ne.Timeout()
}

// yieldEvery is the number of frames after which a worker lets their goroutines run. Otherwise a burst would
// start a new goroutine for each request, and grow its stack.
const yieldEvery = 96

func (s *stream) read(c net.Conn, r *bufio.Reader) error {
	meter := lagMeter{since: time.Now()}
	var parts parts
	var bodies wire.Borrower
	for frames := 0; ; frames++ {
		if !wire.Buffered(r) {
			meter.turn(true)
			s.busy.Store(frames >= burst)
			frames = 0
			if err := c.SetReadDeadline(time.Now().Add(s.silence)); err != nil {
				return err
			}
		}
		if s.ready == nil && frames%yieldEvery == yieldEvery-1 {
			runtime.Gosched()
		}
		f, err := bodies.Next(r, wire.BodyLimit)
		if err != nil {
			return err
		}
		if meter.waits {
			meter.turn(false)
		}
		if err := s.acknowledge(f.Ack); err != nil {
			return err
		}
		switch {
		case f.Kind == wire.KindBeat:
			err = s.takeBeat(c, f.Body, &meter)
		case f.Kind == wire.KindFenced:
			return fencedBy(f.Body)
		case f.Kind == wire.KindPart && s.joins:
			err = parts.add(f.Body)
		case f.Seq == 0:
			return fmt.Errorf("%w: kind %d after the handshake", wire.ErrMalformed, f.Kind)
		default:
			err = s.inAndAhead(parts.join(f), c, r)
		}
		if err != nil {
			return err
		}
	}
}

// in takes a numbered frame, if it was not taken before.
func (s *stream) in(f wire.Frame) error {
	s.mu.Lock()
	got := s.got
	s.mu.Unlock()
	switch {
	case f.Seq <= got:
		return nil
	case f.Seq != got+1:
		return fmt.Errorf("%w: frame %d after frame %d", wire.ErrMalformed, f.Seq, got)
	}
	if err := s.take(f); err != nil {
		return err
	}
	s.mu.Lock()
	s.got = f.Seq
	s.heard += len(f.Body)
	s.mu.Unlock()
	if s.owes() {
		s.nudge()
	}
	return nil
}
