package remote

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// A worker with shards has a session with each, and all end together. So the session with a shard that is away must not end: it
// waits for that shard, before its join and after it.

// ConnectLater is Connect for the shard o.Shard, and does not wait for its server. Away reports whether a shard has no working leader
// while another shard has one.
func ConnectLater(d Dialer, o engine.Options, away func(shard int) bool) *Client {
	c := dialingClient(d, o)
	c.noWait, c.away = false, away
	return c
}

// isAway reports whether the client's own shard is away.
func (c *Client) isAway() bool { return c.away != nil && c.away(c.shard.Index) }

func (c *Client) anyAway() bool {
	for shard := range c.shard.Count {
		if c.away(shard) {
			return true
		}
	}
	return false
}

// JoinLater is Join for a client of ConnectLater, and returns at once. The calls of the session wait until it has joined. The channel
// gets the result of the join, and after an error the session has ended.
func (c *Client) JoinLater(m engine.Worker, h engine.Handler) (engine.Session, <-chan error) {
	hello, lister := c.helloOf(m, h)
	s := newSession(c, m, h, lister, &wire.Welcome{Origin: c.shard.Origin})
	s.setLink(false)
	joined := make(chan error, 1)
	if err := c.add(s); err != nil {
		s.end()
		joined <- err
		return s, joined
	}
	go func() {
		conn, r, w, err := c.reach(s.ctx, hello)
		for err != nil && !final(err) && s.ctx.Err() == nil && c.anyAway() { // a shard puts joins off while it waits for another
			conn, r, w, err = c.reach(s.ctx, hello)
		}
		if err != nil {
			s.lost.Store(s.ctx.Err() == nil)
			joined <- err
			s.end()
			close(s.over)
			return
		}
		s.admit(w)
		s.sayDrain()
		s.setLink(true)
		joined <- nil
		s.run(conn, r)
	}()
	return s, joined
}

// patience returns a context that ends after a time, and a function that lets this time begin anew if the shard is away.
func (s *session) patience(limit time.Duration) (ctx context.Context, renew, release func()) {
	ctx, cancel := context.WithCancelCause(s.ctx)
	late := time.AfterFunc(limit, func() { cancel(context.DeadlineExceeded) })
	renew = func() {
		if s.lister != nil && s.c.isAway() {
			late.Reset(limit)
		}
	}
	return ctx, renew, func() {
		late.Stop()
		cancel(nil)
	}
}
