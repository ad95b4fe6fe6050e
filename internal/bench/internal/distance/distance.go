// Package distance puts a server of a benchmark far away.
package distance

import (
	"bytes"
	"context"
	"net"
	"sync"
	"time"
)

// Serve passes the connections of l on to target, and delays each direction. The delay does not bound the bandwidth.
// It returns when l and all connections are closed.
func Serve(ctx context.Context, l net.Listener, target string, oneWay time.Duration) {
	var directions sync.WaitGroup
	defer directions.Wait()
	for {
		near, err := l.Accept()
		if err != nil {
			return
		}
		far, err := new(net.Dialer).DialContext(ctx, "tcp", target)
		if err != nil {
			_ = near.Close() // its client reports the failure
			continue
		}
		directions.Go(func() { copyLater(far, near, oneWay) })
		directions.Go(func() { copyLater(near, far, oneWay) })
	}
}

// copyLater copies one direction until from ends, and then closes to.
func copyLater(to, from net.Conn, delay time.Duration) {
	defer to.Close()
	type piece struct {
		data []byte
		due  time.Time
	}
	underWay := make(chan piece, 4096)
	go func() {
		defer close(underWay)
		for b := make([]byte, 64<<10); ; {
			n, err := from.Read(b)
			if err != nil {
				return
			}
			underWay <- piece{bytes.Clone(b[:n]), time.Now().Add(delay)}
		}
	}()
	for p := range underWay {
		time.Sleep(time.Until(p.due))
		_, _ = to.Write(p.data) // after an error, the other direction closes from
	}
}
