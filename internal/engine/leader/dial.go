package leader

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/engine/relay"
)

// stage says how far the direct part of an attempt has received.
type stage int32

const (
	connecting stage = iota
	shaking
)

// reconsiderEvery is the time between two looks of an attempt at whether to try the relay.
const reconsiderEvery = 50 * time.Millisecond

var errReadOnly = fmt.Errorf("the leader can be reached only through the database, and %w: use a role that may insert into the table log", relay.ErrRefused)

// dialed is the result of one way.
type dialed struct {
	conn   net.Conn
	stream *relay.Stream // below conn; nil for the direct way
	err    error
}

// direct connects to a door over the network. It calls connected before the handshake.
func (w *ways) direct(ctx context.Context, h home, bulletins bool, connected func()) (net.Conn, error) {
	plain, err := w.e.cfg.Network.Dial(ctx, h.Addr)
	if err != nil {
		return nil, err
	}
	connected()
	return h.secure(ctx, plain, bulletins)
}

// dial connects to a door by the rules of ways.go. It calls refused when the direct way has failed, and the relay may still succeed.
func (w *ways) dial(ctx context.Context, h home, bulletins bool, refused func()) (net.Conn, error) {
	if w.node == nil || h.Relay == nil {
		return w.direct(ctx, h, bulletins, func() {})
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	a := &attempt{ways: w, door: h, bulletins: bulletins, began: time.Now(), directs: make(chan dialed, 1)}
	go func() {
		c, err := w.direct(ctx, h, bulletins, func() { a.stage.Store(int32(shaking)) })
		a.directs <- dialed{conn: c, err: err}
	}()
	won := a.race(ctx, refused)
	stop()
	return a.settle(ctx, won)
}

// attempt tries both ways to a door.
type attempt struct {
	*ways
	door      home
	bulletins bool
	began     time.Time
	stage     atomic.Int32

	directs, relays chan dialed // each is nil while its way is not being tried
}

// race returns the first connection, or an error once the direct way has failed and the relay is not being tried.
func (a *attempt) race(ctx context.Context, refused func()) dialed {
	look := time.NewTicker(reconsiderEvery)
	defer look.Stop()
	var directErr error
	for mayTry := true; ; {
		if mayTry && a.relays == nil && ctx.Err() == nil && a.mayRelay(a.door, time.Since(a.began), stage(a.stage.Load())) {
			a.relays = make(chan dialed, 1)
			go a.relay(ctx, a.relays)
		}
		if a.directs == nil && a.relays == nil {
			return dialed{err: a.bothFailed(directErr)}
		}
		select {
		case <-look.C:
			mayTry = a.directs != nil
		case d := <-a.directs:
			a.directs, directErr, mayTry = nil, d.err, true
			if !errors.Is(d.err, context.Canceled) {
				a.with(a.door, func(way *way) { way.noteDirect(a.began, d.err) })
			}
			if d.err == nil {
				return d
			}
			refused()
		case d := <-a.relays:
			a.relays, mayTry = nil, false
			if d.err == nil || ctx.Err() == nil {
				a.with(a.door, func(way *way) { way.noteRelay(d.err, a.e.opts.Random()) })
			}
			if d.err == nil {
				return d
			}
		}
	}
}

func (a *attempt) relay(ctx context.Context, result chan<- dialed) {
	var d dialed
	if d.stream, d.err = a.node.Dial(ctx, a.e.cfg.Bus.Bell(), a.door.Relay); d.err == nil {
		d.conn, d.err = a.door.secure(ctx, d.stream, a.bulletins)
	}
	result <- d
}

// bothFailed returns the error of an attempt. If the relay was tried, the error does not wrap the causes: another server at the door's address
// causes TLS errors, and a worker does not retry after those.
func (a *attempt) bothFailed(direct error) (err error) {
	a.with(a.door, func(d *way) { err = d.relayErr })
	switch {
	case err == nil:
		return direct
	case errors.Is(err, relay.ErrRefused):
		return fmt.Errorf("%s; %w", direct.Error(), errReadOnly)
	}
	return errors.New(direct.Error() + "; through the database: " + err.Error())
}

// settle waits for the way that has lost, whose context has ended, and notes a relayed connection.
func (a *attempt) settle(ctx context.Context, won dialed) (net.Conn, error) {
	for _, lost := range []chan dialed{a.directs, a.relays} {
		if lost == nil {
			continue
		}
		if d := <-lost; d.err == nil {
			_ = d.conn.Close()
		}
	}
	if won.stream == nil {
		return won.conn, won.err
	}
	a.with(a.door, func(d *way) {
		if d.noteDirect(a.began, context.DeadlineExceeded); len(d.streams) == 0 {
			d.probePause, d.nextProbe = leastProbe, time.Now().Add(leastProbe)
		}
		if ctx.Value(pinKey{}) == nil && !a.e.opts.Guest {
			d.streams = append(d.streams, relayed{won.stream, time.Now()})
		}
	})
	return won.conn, nil
}
