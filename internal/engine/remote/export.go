package remote

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/backup"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// Export implements engine.Exporter. The copy has a connection of its own, so that it delays
// no session.
func (c *Client) Export(ctx context.Context, give func(record []byte) error) error {
	conn, r, _, err := c.reach(ctx, wire.Hello{Probe: true, Export: true})
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	for record, err := range backup.Receive(r) {
		if err != nil {
			return unavailable("export: %w", err)
		}
		if err := give(record); err != nil {
			return err
		}
	}
	return nil
}

// export sends a copy of the engine. It returns an error only before it has sent anything.
func (s *Server) export(c net.Conn) error {
	eng, ok := s.eng.(engine.Exporter)
	if !ok {
		return unavailable("the engine of this server cannot be copied")
	}
	out, err := backup.NewSender(c), s.welcome(c, wire.Welcome{})
	if err == nil {
		err = eng.Export(s.ctx, func(record []byte) error {
			_ = c.SetDeadline(time.Now().Add(backup.Patience)) // Send fails too, if this does
			return out.Send(record)
		})
	}
	if err == nil {
		err = out.End()
	}
	if err != nil {
		s.cfg.Logger.Warn("engine server: a backup was cut off", "error", err)
		_ = out.Fail(err) // the client may be gone
	}
	return nil
}
