package client

import (
	"context"
	"net/http"

	"github.com/pawl-go/pawl/internal/httpapi/v1"
)

// Bar keeps a release from getting work, or lets it get work again.
func (c *Client) Bar(ctx context.Context, version string, on bool) error {
	verb := "/unbar"
	if on {
		verb = "/bar"
	}
	_, _, err := c.do(ctx, http.MethodPost, "/v1/releases/"+v1.Segment(version)+verb, nil, refuseGaps(), nil)
	return err
}
