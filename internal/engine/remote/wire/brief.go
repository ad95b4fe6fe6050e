package wire

import (
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The messages that a server sends for every call have small types of their own. Each is written as
// the message that it stands for, and read as that.

// Delivered is an Event of EventDeliver. Early is Event.On.
type Delivered struct {
	engine.Delivery
	Early bool
	// Preloaded is written as Delivery.State. Another goroutine may set it while the message waits.
	Preloaded atomic.Pointer[engine.State]
}

func (m *Delivered) fields(c *coder) {
	number(c, 1, new(EventDeliver))
	if s := m.Preloaded.Load(); s != nil {
		m.State = s
	}
	c.begin(3, true)
	delivery(c, &m.Delivery)
	c.end(3)
	c.flag(8, &m.Early)
}

// Responded is an Event of EventRespond.
type Responded struct{ engine.Response }

func (m *Responded) fields(c *coder) {
	number(c, 1, new(EventRespond))
	c.begin(4, true)
	response(c, &m.Response)
	c.end(4)
}

// Recorded is a Reply with only N and At.
type Recorded struct {
	N          uint64
	At         engine.Position
	Started    engine.StartAnswer
	FoundToken uint64
}

func (m *Recorded) fields(c *coder) {
	number(c, 1, &m.N)
	number(c, 3, &m.At)
	number(c, 56, &m.Started)
	number(c, 80, &m.FoundToken)
}
