package remote

import (
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// A client remembers the origin of the data that it has joined first, and joins no others. A server that has
// started before its disk was mounted would else acknowledge work that is gone when the disk is back.

// Identified is a Host that compares its data with those that a worker has known.
type Identified interface {
	// Recognizes reports whether the data have that origin. If not, the engine tells its operators.
	Recognizes(worker string, known engine.Origin) bool
}

// errOtherData is temporary, since the right data may come back.
var errOtherData = &engine.Error{Code: engine.ErrUnavailable, Err: fmt.Errorf(
	"%w, for example because a server started without its disk: start the servers on the right data; if you gave up that data on purpose, restart this process", engine.ErrOtherData)}

// isStranger reports whether the sender of a Hello has known other data. A mere probe only looks for the leader.
func (s *Server) isStranger(h *wire.Hello) bool {
	eng, ok := s.eng.(Identified)
	return ok && h.Known != nil && (!h.Probe || h.Export) && !eng.Recognizes(h.Member.Name, *h.Known)
}

// checkOrigin returns the error of a Hello, given the server's answer. It remembers the origin at the first join,
// and compares it at later ones, since only an Identified host does.
func (c *Client) checkOrigin(h *wire.Hello, w *wire.Welcome, err error) error {
	if err == nil && !h.Probe && !h.Resume && !c.anyOrigin {
		if c.origin.CompareAndSwap(nil, &w.Origin); *c.origin.Load() != w.Origin {
			err = errOtherData
		}
	}
	if other := errors.Is(err, engine.ErrOtherData); other || err == nil && !h.Probe {
		c.refusing.Store(other)
	}
	if now := time.Now().UnixNano(); errors.Is(err, engine.ErrOtherData) && time.Duration(now-c.refusedAt.Load()) > sayEvery {
		c.refusedAt.Store(now)
		c.log.Error("this process refuses the engine's server, and waits", "address", c.addr, "error", err)
	}
	return err
}
