package client

import (
	"context"
	"errors"
	"io"
	"iter"
	"net/http"

	"github.com/pawl-go/pawl/internal/engine/backup"
)

// Backup yields the records of a copy of all that the engine keeps. A record is valid
// until the next one.
func (c *Client) Backup(ctx context.Context) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		resp, err := c.send(ctx, http.MethodGet, "/v1/backup", nil, nil, nil)
		if err != nil {
			yield(nil, err)
			return
		}
		defer resp.Body.Close()
		if resp.StatusCode >= 400 {
			b, err := io.ReadAll(resp.Body)
			if err == nil {
				err = problemIn(resp, b)
			}
			yield(nil, err)
			return
		}
		for record, err := range backup.Receive(resp.Body) {
			if errors.Is(err, backup.ErrCut) && ctx.Err() != nil {
				err = context.Cause(ctx)
			}
			if !yield(record, err) {
				return
			}
		}
	}
}
