package client

import (
	"context"
	"net/http"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/httpapi/v1"
)

// Request makes an offer with a key to a run, and returns its reply. Replied is false if the server's time for a wait ends first.
func (c *Client) Request(ctx context.Context, run engine.Actor, name, key string, value []byte) (reply []byte, replied bool, _ error) {
	header := http.Header{v1.HeaderKey: {v1.QuoteKey(key)}}
	response, reply, err := c.do(ctx, http.MethodPost, v1.ActorPath(run)+"/requests/"+v1.Segment(name), nil, header, value)
	if err != nil || response.StatusCode == http.StatusAccepted {
		return nil, false, err
	}
	return reply, true, nil
}
