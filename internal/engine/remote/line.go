package remote

import (
	"bufio"
	"context"
	"net"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// Sharded is a Host that may be one of several logs. Its server refuses a client that means another log.
type Sharded interface {
	Shard() engine.Shard
}

func shardOf(h *wire.Hello) engine.Shard { return engine.Shard{Index: h.Shard, Count: h.Shards} }

// Shard returns the log that the client has connected to, with its origin if the application has shards.
func (c *Client) Shard() engine.Shard { return c.shard }

// HasGroups implements engine.Grouped.
func (s *session) HasGroups() bool { return s.groups }

// Line is a connection to the leader of a shard, outside of sessions. Its messages do not wait until records are visible. One
// goroutine may send while another receives.
type Line struct {
	conn net.Conn
	r    *bufio.Reader
	stop func() bool
}

func newLine(ctx context.Context, c net.Conn, r *bufio.Reader) *Line {
	return &Line{conn: c, r: r, stop: context.AfterFunc(ctx, func() { _ = c.Close() })}
}

// Line connects to the server, and waits for that. The line ends with ctx.
func (c *Client) Line(ctx context.Context) (*Line, error) {
	conn, r, _, err := c.reach(ctx, wire.Hello{Probe: true, Line: true})
	if err != nil {
		return nil, err
	}
	return newLine(ctx, conn, r), nil
}

func (s *Server) serveLine(c net.Conn, r *bufio.Reader) {
	l := newLine(s.ctx, c, r)
	defer l.Close()
	if s.welcome(c, wire.Welcome{}) == nil {
		s.cfg.Lines(s.ctx, l)
	}
}

// Send sends a message that package wire can encode. It fails after the time within; 0 for no limit.
func (l *Line) Send(message any, within time.Duration) error {
	if err := l.conn.SetWriteDeadline(deadline(within)); err != nil {
		return err
	}
	return send(l.conn, wire.KindWelcome, message) // a kind without numbers
}

// Receive decodes the next message. It fails after the time within; 0 for no limit.
func (l *Line) Receive(message any, within time.Duration) error {
	if err := l.conn.SetReadDeadline(deadline(within)); err != nil {
		return err
	}
	f, err := wire.Read(l.r, wire.BodyLimit)
	if err != nil {
		return err
	}
	return wire.Decode(f.Body, message)
}

func deadline(within time.Duration) (t time.Time) {
	if within > 0 {
		t = time.Now().Add(within)
	}
	return t
}

// Close ends the line, and the calls that wait on it.
func (l *Line) Close() {
	l.stop()
	_ = l.conn.Close() // nothing is buffered
}
