package client

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"net/url"

	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/worker/live"
)

// Follow passes the updates of a log to take, behind the cursor in after, which it keeps up to date. It
// returns the error of take or of the stream, or nil at the end of a run's log; a stream that breaks ends with [Unreachable].
func (c *Client) Follow(ctx context.Context, a engine.Actor, log string, after *string, take func(*v1.Update) error) error {
	q := url.Values{}
	if *after != "" {
		q.Set("after", *after)
	}
	hasEnded := false
	err := c.live(ctx, v1.ActorPath(a)+"/follow/"+v1.Segment(log), q, after, func(data []byte) error {
		var u v1.Update
		if err := decode(data, &u); err != nil {
			return err
		}
		err := take(&u)
		hasEnded = err == nil && u.Kind == live.End
		return err
	})
	if hasEnded {
		return nil
	}
	return err
}

// Watch passes the results of a read-only method to take, and ends as Follow does.
func (c *Client) Watch(ctx context.Context, t Target, input []byte, take func(result []byte) error) error {
	q := url.Values{}
	if len(input) > 0 {
		q.Set("input", string(input))
	}
	return c.live(ctx, t.path("watch"), q, new(string), take)
}

// live reads a stream, and keeps the last id in cursor.
func (c *Client) live(ctx context.Context, path string, q url.Values, cursor *string, take func(data []byte) error) error {
	resp, err := c.send(ctx, http.MethodGet, path, q, http.Header{"Accept": {"text/event-stream"}}, nil)
	if err != nil {
		return c.broke(ctx, err)
	}
	defer resp.Body.Close()
	if resp.StatusCode >= http.StatusBadRequest {
		b, err := io.ReadAll(resp.Body)
		if err != nil {
			return c.broke(ctx, err)
		}
		return problemIn(resp, b)
	}
	for m, err := range messages(resp.Body) {
		switch *cursor = cmp.Or(m.id, *cursor); {
		case err != nil:
			return c.broke(ctx, err)
		case m.event == v1.EventEnd:
			p := &v1.Problem{}
			if err = decode(m.data, p); err == nil {
				err = p
			}
		case len(m.data) > 0:
			err = take(m.data)
		}
		if err != nil {
			return err
		}
	}
	return c.broke(ctx, io.ErrUnexpectedEOF)
}
