package client

import (
	"context"
	"iter"
	"net/url"

	"github.com/pawl-go/pawl/internal/httpapi/v1"
)

// Report decodes the answer of a route such as /v1/waits into v. Empty parameters are left out.
func (c *Client) Report(ctx context.Context, path string, parameters map[string]string, v any) error {
	return c.get(ctx, path, valuesOf(parameters), v)
}

// FindActors is Actors with the parameters of the route. Empty ones are left out.
func (c *Client) FindActors(ctx context.Context, parameters map[string]string, most int) iter.Seq2[v1.Actor, error] {
	return pages[v1.Actor](ctx, c, "/v1/actors", valuesOf(parameters), most, pageSize)
}

// CountActors counts the actors of a type for at most most values of an indexed cell; 0: all.
func (c *Client) CountActors(ctx context.Context, typ, by string, most int) iter.Seq2[v1.Tally, error] {
	return pages[v1.Tally](ctx, c, "/v1/actors:count", url.Values{"type": {typ}, "by": {by}}, most, pageSize)
}

func valuesOf(parameters map[string]string) url.Values {
	q := url.Values{}
	for name, v := range parameters {
		if v != "" {
			q.Set(name, v)
		}
	}
	return q
}
