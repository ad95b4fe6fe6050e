package relay

import "time"

const (
	// stallTime is the time after which a bus that has not answered counts as away.
	stallTime = 500 * time.Millisecond
	// After an outage the peers get leastReturn, and as long again as it has lasted, but at most mostReturn. They may be
	// waiting for a connection to a server that has vanished.
	leastReturn, mostReturn = 3 * time.Second, 10 * time.Second
	// silenceFrom is the least distance of a deadline that bounds a peer's silence. A nearer deadline interrupts a call, or polls, and
	// so holds whatever the bus does.
	silenceFrom = 2 * time.Second
)

// health says whether a silent peer may be silent because of the bus. It is pure.
type health struct {
	asked   time.Time // of the oldest call of the bus since it last answered; zero: none
	lost    bool      // a connection has failed since then
	excused time.Time // the peers have until then to come back from the last outage
}

// ask notes the beginning of a call.
func (h *health) ask(now time.Time) {
	if h.asked.IsZero() {
		h.asked = now
	}
}

// fail notes the failure of a connection.
func (h *health) fail(now time.Time) {
	h.ask(now)
	h.lost = true
}

// answer notes that the bus has taken messages.
func (h *health) answer(now time.Time) {
	if h.away(now) {
		h.excused = now.Add(max(h.excused.Sub(now), min(leastReturn+now.Sub(h.asked), mostReturn)))
	}
	h.asked, h.lost = time.Time{}, false
}

func (h *health) away(now time.Time) bool {
	return h.lost || !h.asked.IsZero() && now.Sub(h.asked) >= stallTime
}

// excuse returns the time for which a silent peer is not to be given up yet; 0 for none.
func (h *health) excuse(now time.Time) time.Duration {
	if h.away(now) {
		return leastReturn
	}
	return max(h.excused.Sub(now), 0)
}

// deadline bounds the reads or the writes of a stream. The zero value bounds nothing.
type deadline struct {
	at      time.Time
	silence time.Duration // of the peer that it allows; 0: the deadline is fixed
}

func newDeadline(now, at time.Time) deadline {
	if !at.IsZero() && at.Sub(now) >= silenceFrom {
		return deadline{at, at.Sub(now)}
	}
	return deadline{at: at}
}

// renew notes that the peer is not silent. So a large value on a slow bus does not look like silence.
func (d *deadline) renew(now time.Time) {
	if d.silence > 0 {
		d.at = now.Add(d.silence)
	}
}

// left returns the time after which to look again at a deadline that is set. It is 0 or less if the deadline has passed.
func (d *deadline) left(now time.Time, h *health) time.Duration {
	if left := d.at.Sub(now); left > 0 || d.silence == 0 {
		return left
	}
	return h.excuse(now)
}
