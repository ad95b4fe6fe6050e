package remote

import (
	"bufio"
	"net"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// An agent takes the calls of its worker in order, so a call that reads a distant store holds up all later calls.
// The agent therefore tells the engine of the calls that have arrived, and the engine reads for them side by side.

// aheadReader is implemented by a Host whose reads may take a round trip.
type aheadReader interface {
	// Misses counts the reads that have taken a round trip.
	Misses() uint64
	// ReadAhead begins to fill the caches for effects that are about to be sent, and for calls of Attach.
	ReadAhead(sent []*engine.Effects, attached []engine.ID)
}

// lookout reads ahead for one connection. It belongs to the goroutine that reads the connection.
type lookout struct {
	eng    aheadReader // nil: the engine does not read ahead
	misses uint64      // at the last look
	seen   uint64      // the number of the newest frame that was looked at
}

const (
	slowFrame = 500 * time.Microsecond // is the time from which a frame counts as held up by a read
	gathering = 200 * time.Microsecond // is the wait for the frames that have arrived meanwhile
)

// inAndAhead is in, and then reads ahead if a read has held the frame up. Only then, since that decodes each call twice.
func (s *stream) inAndAhead(f wire.Frame, c net.Conn, r *bufio.Reader) error {
	l := &s.ahead
	if l.eng == nil {
		return s.in(f)
	}
	began := time.Now()
	if err := s.in(f); err != nil || time.Since(began) < slowFrame || l.eng.Misses() == l.misses {
		return err
	}
	l.misses = l.eng.Misses()
	// A read of TLS returns one record, however many have arrived. The next read sets its own deadline, and finds any other error again.
	if c.SetReadDeadline(time.Now().Add(gathering)) == nil {
		_, _ = r.Peek(r.Size())
	}
	l.look(r)
	return nil
}

// look reads ahead for the new frames that r has buffered.
func (l *lookout) look(r *bufio.Reader) {
	var sent []*engine.Effects
	var attached []engine.ID
	for f := range wire.Peek(r) {
		if f.Seq <= l.seen || f.Kind != wire.KindCall && f.Kind != wire.KindPost && f.Kind != wire.KindPostUpon {
			continue
		}
		l.seen = f.Seq
		switch c, err := new(received).decode(f.Body); {
		case err != nil: // the agent ends the session when it takes the frame
		case c.Op == wire.OpAttach:
			attached = append(attached, c.ID)
		case len(c.Effects.Requests)+len(c.Effects.Offers) > 0:
			sent = append(sent, c.Effects)
		}
	}
	l.eng.ReadAhead(sent, attached)
}
