package remote

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"
)

// TestFinderFollowsEpochs: a deposed leader that wakes does not win its workers back, but
// hosts that begin again with older data are found.
func TestFinderFollowsEpochs(t *testing.T) {
	a, b := &probed{client: &Client{addr: "a"}}, &probed{client: &Client{addr: "b"}}
	f := &finder{hosts: []*probed{a, b}, moved: make(chan struct{})}
	for i, step := range []struct {
		host   *probed
		epoch  uint64
		err    error
		leader *probed
	}{{a, 5, nil, a}, {b, 0, io.EOF, a}, {b, 6, nil, b}, {a, 5, nil, b}, {b, 0, io.EOF, b}, {a, 1, nil, a}} {
		if f.note(step.host, step.epoch, step.err); f.leader != step.leader {
			t.Fatalf("step %d: the keeper is %s", i, f.leader.client.addr)
		}
	}
}

// TestRouteEndsDial: an attempt to connect to a leader that hangs ends when the route moves.
func TestRouteEndsDial(t *testing.T) {
	var r Route
	r.Move(func(ctx context.Context) (net.Conn, string, error) {
		r.Move(nil)
		<-ctx.Done()
		return nil, "", ctx.Err()
	})
	if _, _, err := r.Dial(t.Context()); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}
