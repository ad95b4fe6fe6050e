package remote

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/sys/backoff"
	"github.com/pawl-go/pawl/internal/sys/handshake"
)

const (
	// quietFor is how long reach waits before it says so, and sayEvery how often it does then.
	quietFor, sayEvery = time.Second, time.Minute
	// putOffFor bounds how long a server that answers may put a worker off. The usual
	// cause is the session that the worker's process of before has left behind, or is
	// still draining.
	putOffFor = time.Minute
	// olderPause is the time between two greetings to a server of an older release, which logs each.
	olderPause = time.Second
)

// reach greets the server until it takes the worker, refuses it for good, or ctx ends:
// a worker may start before its server.
func (c *Client) reach(ctx context.Context, h wire.Hello) (net.Conn, *bufio.Reader, *wire.Welcome, error) {
	began := time.Now()
	say, answered := began.Add(quietFor), time.Time{}
	var why error // of the last attempt that ctx has not cut short
	waits := backoff.Doubling{Wait: 5 * time.Millisecond, Most: c.mostPause}
	for {
		conn, r, w, err := c.greet(ctx, h)
		if err == nil || c.noWait || final(err) {
			return conn, r, w, err
		}
		isOlder := errors.Is(err, handshake.ErrOlder)
		if isOlder && c.isGuest { // a person waits for the command
			return nil, nil, nil, err
		}
		now := time.Now()
		if end, timed := ctx.Deadline(); why == nil || ctx.Err() == nil && (!timed || now.Before(end)) {
			why = err
		}
		switch {
		case isOlder: // an operator has to stop that server, however long that takes
			answered, waits.Wait = time.Time{}, olderPause
		case errors.Is(err, errUnreached):
			answered = time.Time{}
		case answered.IsZero():
			answered = now
		case now.Sub(answered) > putOffFor:
			return nil, nil, nil, err
		}
		if now.After(say) {
			c.log.Warn("waiting for the engine's server", "address", c.addr, "waited", now.Sub(began).Round(time.Second), "error", err)
			say = now.Add(sayEvery)
		}
		if backoff.Sleep(ctx, waits.Next()) != nil {
			return nil, nil, nil, unavailable("gave up after %v: %w: %w", time.Since(began).Round(time.Millisecond), context.Cause(ctx), why)
		}
	}
}

// errUnreached is the error of a server that nobody can connect to now.
var errUnreached = errors.New("connect to the engine's server (is pawl serve running there?)")

// final reports whether an error of greet is one that waiting does not mend: a refusal
// for good, another protocol, or certificates that do not fit. A server of an older release is waited for.
func final(err error) bool {
	if r, ok := errors.AsType[*refused](err); ok {
		return !r.later
	}
	if errors.Is(err, handshake.ErrOlder) {
		return false
	}
	for _, misfit := range []error{handshake.ErrProtocol, handshake.ErrVersion, handshake.ErrSecret, handshake.ErrPlaintext} {
		if errors.Is(err, misfit) {
			return true
		}
	}
	_, plain := errors.AsType[tls.RecordHeaderError](err)
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	op, _ := errors.AsType[*net.OpError](err)
	alert := op != nil && op.Op == "remote error" // the name of a peer's alert in crypto/tls
	return plain || untrusted || alert || errors.Is(err, wire.ErrMalformed) || !errors.Is(err, engine.ErrUnavailable)
}
