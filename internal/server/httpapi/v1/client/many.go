package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/pawltype"
)

// Many sends a bulk command for invocations: cancel, resume, skip or answer.
func (c *Client) Many(ctx context.Context, verb string, in v1.Many) (v1.Acted, error) {
	return posted[v1.Acted](ctx, c, "/v1/invocations:"+verb, in)
}

// PurgeMany purges many actors.
func (c *Client) PurgeMany(ctx context.Context, in v1.PurgeMany) (v1.Acted, error) {
	return posted[v1.Acted](ctx, c, "/v1/actors:purge", in)
}

// Convert converts the state of a page of actors.
func (c *Client) Convert(ctx context.Context, in v1.Convert) (v1.Converted, error) {
	return posted[v1.Converted](ctx, c, "/v1/actors:convert", in)
}

// Redo plans or does the redo of runs.
func (c *Client) Redo(ctx context.Context, in v1.Redo) (v1.Redone, error) {
	return posted[v1.Redone](ctx, c, "/v1/invocations:redo", in)
}

// refuseGaps returns the header by which a command that needs a missing shard is refused, and does not wait for it.
func refuseGaps() http.Header { return http.Header{v1.HeaderPartial: {"true"}} }

func posted[T any](ctx context.Context, c *Client, path string, in any) (out T, err error) {
	b, err := json.Marshal(in)
	if err != nil {
		return out, fmt.Errorf("encode %s: %w", path, err)
	}
	_, b, err = c.do(ctx, http.MethodPost, path, nil, refuseGaps(), b)
	if err != nil {
		return out, err
	}
	return out, decode(b, &out)
}

// Drain tells a worker to finish its running attempts, to give the rest back and to end.
// Grace limits the time for these attempts; 0 means the worker's own setting.
func (c *Client) Drain(ctx context.Context, worker string, grace time.Duration) error {
	var in v1.Drain
	if grace > 0 {
		in.Grace = grace.String()
	}
	b, err := json.Marshal(in)
	if err != nil {
		return fmt.Errorf("encode drain: %w", err)
	}
	_, _, err = c.do(ctx, http.MethodPost, "/v1/components/"+v1.Segment(worker)+"/drain", nil, nil, b)
	return err
}

// Erase performs an erasure, or its dry run.
func (c *Client) Erase(ctx context.Context, x pawltype.Erasure) (pawltype.Erased, error) {
	return posted[pawltype.Erased](ctx, c, "/v1/actors:erase", x)
}
