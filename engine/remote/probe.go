package remote

import (
	"encoding/binary"
	"net"
	"time"

	"github.com/pawl-go/pawl/engine/remote/wire"
)

// A *probe* is a beat of a component that has a body. The server sends a *receipt* as soon as it has taken all frames before the
// probe: a beat whose body has the lag of the server, in nanoseconds. Unlike a reply, a receipt waits for no commit. A server of 0.7
// ignores a probe.

func appendProbe(b []byte) []byte {
	return wire.Append(b, wire.Frame{Kind: wire.KindBeat, Body: []byte{0}})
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

// takeBeat handles the body of a beat: a receipt in a component, and a probe in a server. The reader writes the receipt itself,
// since the writer may be waiting for a commit.
func (s *stream) takeBeat(c net.Conn, body []byte, m *lagMeter) error {
	switch {
	case len(body) == 0:
		return nil
	case s.receipt != nil:
		lag, n := binary.Varint(body)
		if n <= 0 || lag < 0 {
			return wire.ErrMalformed
		}
		s.receipt(time.Duration(lag))
		return nil
	}
	m.turn(false)
	body, m.lag = binary.AppendVarint(nil, int64(m.lag)), 0
	return s.put(c, wire.Append(nil, wire.Frame{Kind: wire.KindBeat, Body: body}))
}
