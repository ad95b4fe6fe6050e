package client

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/httpapi/v1"
)

// SetLimit replaces the override of a limit; the zero Override removes it.
func (c *Client) SetLimit(ctx context.Context, name string, o engine.Override) (err error) {
	method, body := http.MethodDelete, []byte(nil)
	if o != (engine.Override{}) {
		method = http.MethodPut
		if body, err = json.Marshal(o); err != nil {
			return err
		}
	}
	_, _, err = c.do(ctx, method, "/v1/limits/"+v1.Segment(name), nil, nil, body)
	return err
}
