package remote

import (
	"encoding/binary"
	"net"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// A *probe* is a beat of a worker that has a body. The server sends a *receipt* as soon as it has taken all frames before the
// probe: a beat whose body has the lag of the server and the time of its commits, as varints of nanoseconds. Unlike a reply, a receipt
// waits for no commit.

func appendProbe(b []byte) []byte {
	return wire.Append(b, wire.Frame{Kind: wire.KindBeat, Body: []byte{0}})
}

// shortest estimates a latency. A busy processor lengthens most samples, so the shortest sample counts.
type shortest struct {
	best   sample
	recent [8]sample
	next   int // index in recent
}

type sample struct {
	took time.Duration
	at   time.Time
}

// The best sample counts for bestFor, unless all recent samples exceed twice its time by clearRise.
const (
	bestFor   = 10 * time.Second
	recentFor = time.Second
	clearRise = 25 * time.Millisecond
)

// note adds a sample, and returns the estimate.
func (s *shortest) note(took time.Duration) time.Duration {
	now := time.Now()
	s.recent[s.next], s.next = sample{took, now}, (s.next+1)%len(s.recent)
	for _, x := range s.recent {
		if now.Sub(x.at) < recentFor {
			took = min(took, x.took)
		}
	}
	if took <= s.best.took || took > 2*s.best.took+clearRise || now.Sub(s.best.at) > bestFor {
		s.best = sample{took, now}
	}
	return s.best.took
}

// commitMeter measures for how long the replies of a server wait for their commits, one reply at a time. stream.mu guards all but took.
type commitMeter struct {
	seq     uint64 // of that reply; 0 for none
	queued  time.Time
	samples shortest
	took    atomic.Int64
}

func (c *commitMeter) noteQueued(m *message) {
	if _, isOfRecord := m.value.(*wire.Recorded); isOfRecord && !m.lazy && c.seq == 0 {
		c.seq, c.queued = m.seq, time.Now()
	}
}

func (c *commitMeter) noteSent(m *message) {
	if m.seq == c.seq {
		c.seq = 0
		c.took.Store(int64(c.samples.note(time.Since(c.queued))))
	}
}

// lagMeter estimates for how long a frame has waited for the reader of a connection. The lag rises while the reader works, and falls
// while the reader waits for frames. The meter belongs to that reader.
type lagMeter struct {
	lag   time.Duration
	since time.Time // the beginning of the present work or wait
	waits bool
}

// turn notes that the reader begins to wait, or to work.
func (m *lagMeter) turn(waits bool) {
	now := time.Now()
	if m.waits {
		m.lag = max(0, m.lag-now.Sub(m.since))
	} else {
		m.lag += now.Sub(m.since)
	}
	m.since, m.waits = now, waits
}

// takeBeat handles the body of a beat: a receipt in a worker, and a probe in a server. The reader writes the receipt itself,
// since the writer may be waiting for a commit.
func (s *stream) takeBeat(c net.Conn, body []byte, m *lagMeter) error {
	switch {
	case len(body) == 0:
		return nil
	case s.receipt != nil:
		lag, n := binary.Varint(body)
		commit, k := binary.Varint(body[max(0, n):])
		if n <= 0 || k <= 0 || lag < 0 || commit < 0 {
			return wire.ErrMalformed
		}
		s.receipt(time.Duration(lag), time.Duration(commit))
		return nil
	}
	m.turn(false)
	body, m.lag = binary.AppendVarint(binary.AppendVarint(nil, int64(m.lag)), s.commits.took.Load()), 0
	return s.put(c, wire.Append(nil, wire.Frame{Kind: wire.KindBeat, Body: body}))
}
