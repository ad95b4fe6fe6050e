package remote

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// Dialer finds the server of an engine that moves from one process to another. Its String says where it looks.
type Dialer interface {
	fmt.Stringer
	// Dial connects to the server as it is now, and returns the token that it wants to see proved.
	Dial(ctx context.Context) (conn net.Conn, token string, err error)
}

// Connect is Open for an engine whose server a dialer finds. When the server ends, or has moved, the component
// resumes its session at the next one. It waits for that server without a limit: a process that ended would be restarted,
// and would then create empty data in the place of missing ones.
func Connect(ctx context.Context, d Dialer, o engine.Options) (*Client, error) {
	c := dialingClient(d, o)
	if err := c.probe(ctx); err != nil {
		return nil, err
	}
	return c, nil
}

func dialingClient(d Dialer, o engine.Options) *Client {
	c := emptyClient(o)
	c.dialer, c.addr, c.mostPause = d, d.String(), 20*time.Millisecond
	c.rejoin = forever
	return c
}
