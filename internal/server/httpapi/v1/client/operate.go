package client

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// Filter selects invocations; empty fields select all.
type Filter struct {
	Type, ID, Method, Status, Root, Key string
	Prefix, Form, Error, Cause          string
	Label, At, Release                  string // of runs
	Only                                string // runs or reports
	Order                               string // of a list
	Since, Until                        string // a time, or how long ago
	By                                  string // the time that those bound: created or ended
}

// Empty reports whether the filter selects all. By does not count, since it only qualifies a range.
func (f Filter) Empty() bool { return f == Filter{By: f.By} }

// Fields are those that select something, by their names on /v1.
func (f Filter) Fields() map[string]string {
	fields := map[string]string{
		"type": f.Type, "id": f.ID, "method": f.Method, "status": f.Status,
		"root": f.Root, "key": f.Key, "since": f.Since, "until": f.Until, "by": f.By,
		"prefix": f.Prefix, "form": f.Form, "error": f.Error, "cause": f.Cause, "order": f.Order,
		"label": f.Label, "at": f.At, "release": f.Release, "only": f.Only,
	}
	maps.DeleteFunc(fields, func(_, v string) bool { return v == "" })
	return fields
}

// Invocations lists newest first, page by page, at most most of them; 0: all.
func (c *Client) Invocations(ctx context.Context, f Filter, most int) iter.Seq2[v1.Invocation, error] {
	return pages[v1.Invocation](ctx, c, "/v1/invocations", valuesOf(f.Fields()), most, v1.MostInvocations)
}

// Actors lists the actors of a type in byte order of their ids.
func (c *Client) Actors(ctx context.Context, typ string, most int) iter.Seq2[v1.Actor, error] {
	return pages[v1.Actor](ctx, c, "/v1/actors", url.Values{"type": {typ}}, most, pageSize)
}

const pageSize = 500

func pages[T any](ctx context.Context, c *Client, path string, q url.Values, most, perPage int) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for n := 0; ; {
			size := perPage
			if most > 0 {
				size = min(size, most-n)
			}
			q.Set("limit", strconv.Itoa(size))
			var p v1.Page[T]
			if err := c.get(ctx, path, q, &p); err != nil {
				var none T
				yield(none, err)
				return
			}
			for _, item := range p.Items {
				if !yield(item, nil) {
					return
				}
				if n++; n == most {
					return
				}
			}
			if p.Next == "" {
				return
			}
			q.Set("cursor", p.Next)
		}
	}
}

// Invocation returns one.
func (c *Client) Invocation(ctx context.Context, id string) (v1.Invocation, error) {
	var in v1.Invocation
	err := c.get(ctx, "/v1/invocations/"+v1.Segment(id), nil, &in)
	return in, err
}

// Act is the result of an operator's action on an invocation.
type Act struct {
	v1.Invocation
	// Dropped: nothing is kept of it. Otherwise Pending: it ends, or continues,
	// when its code has returned or its turn comes.
	Dropped, Pending bool
}

// Cancel ends an invocation with the error canceled.
func (c *Client) Cancel(ctx context.Context, id string, in v1.Cancel) (Act, error) {
	return c.act(ctx, id, "cancel", in)
}

// Answer ends an invocation with an outcome.
func (c *Client) Answer(ctx context.Context, id string, in v1.Answer) (Act, error) {
	return c.act(ctx, id, "answer", in)
}

// Settle sends an operator's finding on an action in doubt.
func (c *Client) Settle(ctx context.Context, id string, in v1.Settlement) (Act, error) {
	return c.act(ctx, id, "settle", in)
}

// SettleMany lists or settles many actions in doubt.
func (c *Client) SettleMany(ctx context.Context, in v1.SettleMany) (v1.SettledMany, error) {
	return posted[v1.SettledMany](ctx, c, "/v1/invocations:settle", in)
}

// Resume puts a parked invocation back into the flow.
func (c *Client) Resume(ctx context.Context, id string, in v1.Resume) (Act, error) {
	return c.act(ctx, id, "resume", in)
}

// TryNow begins the next attempt of a retrying invocation, after it has cleared the saved progress of some actions.
func (c *Client) TryNow(ctx context.Context, id string, clearProgress ...string) (Act, error) {
	return c.act(ctx, id, "retry", v1.Retry{ClearProgress: clearProgress})
}

// Skip drops a parked step and releases its actor.
func (c *Client) Skip(ctx context.Context, id string) (Act, error) {
	return c.act(ctx, id, "skip", nil)
}

func (c *Client) act(ctx context.Context, id, verb string, in any) (Act, error) {
	var body []byte
	if in != nil {
		var err error
		if body, err = json.Marshal(in); err != nil {
			return Act{}, fmt.Errorf("encode %s: %w", verb, err)
		}
	}
	resp, b, err := c.do(ctx, http.MethodPost, "/v1/invocations/"+v1.Segment(id)+"/"+verb, nil, nil, body)
	if err != nil {
		return Act{}, err
	}
	a := Act{Dropped: resp.StatusCode == http.StatusNoContent, Pending: resp.StatusCode == http.StatusAccepted}
	a.ID = id
	if a.Dropped {
		return a, nil
	}
	return a, decode(b, &a.Invocation)
}

// Pause begins nothing on the actor until Unpause.
func (c *Client) Pause(ctx context.Context, a engine.Actor) error {
	_, _, err := c.do(ctx, http.MethodPost, v1.ActorPath(a)+"/pause", nil, nil, nil)
	return err
}

// Unpause lets an actor continue.
func (c *Client) Unpause(ctx context.Context, a engine.Actor) error {
	_, _, err := c.do(ctx, http.MethodPost, v1.ActorPath(a)+"/unpause", nil, nil, nil)
	return err
}

// State lists the durable fields of an actor.
func (c *Client) State(ctx context.Context, a engine.Actor) ([]v1.Field, error) {
	var p v1.Page[v1.Field]
	err := c.get(ctx, v1.ActorPath(a)+"/state", nil, &p)
	return p.Items, err
}

// Field returns the value of a durable field, or of the entry of a map if entry is not
// empty. For a map it returns the JSON of a v1.Field with its entries.
func (c *Client) Field(ctx context.Context, a engine.Actor, key, entry string) ([]byte, error) {
	path := v1.ActorPath(a) + "/state/" + v1.Segment(key)
	if entry != "" {
		path += "/" + v1.Segment(entry)
	}
	_, b, err := c.do(ctx, http.MethodGet, path, nil, nil, nil)
	return b, err
}

// Workers lists the members, with the counts of the engine.
func (c *Client) Workers(ctx context.Context) (v1.Workers, error) {
	var out v1.Workers
	err := c.get(ctx, "/v1/components", nil, &out)
	return out, err
}

// Types lists the actor types that are hosted, stored or waited for.
func (c *Client) Types(ctx context.Context) ([]v1.Type, error) {
	var p v1.Page[v1.Type]
	// Commands check a name first, and must not wait for another shard. Only a type that no worker hosts may be missing.
	_, b, err := c.do(ctx, http.MethodGet, "/v1/types", nil, http.Header{v1.HeaderPartial: {"true"}}, nil)
	if err == nil {
		err = decode(b, &p)
	}
	return p.Items, err
}

// Ready asks whether the application is ready, for at most a moment.
func (c *Client) Ready(ctx context.Context, within time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	resp, _, err := c.do(ctx, http.MethodGet, "/v1/health/ready", nil, nil, nil)
	if err == nil && c.OnGaps == nil && resp.Header.Get(v1.HeaderMissingShards) != "" {
		err = &engine.Error{Code: engine.ErrUnavailable, Err: fmt.Errorf("these shards do not answer: %s", resp.Header.Get(v1.HeaderMissingShards))}
	}
	return err
}

// UseRelease makes a release current.
func (c *Client) UseRelease(ctx context.Context, version string) error {
	_, _, err := c.do(ctx, http.MethodPost, "/v1/releases/"+v1.Segment(version)+"/use", nil, refuseGaps(), nil)
	return err
}

// Bar keeps a release from getting work, or lets it get work again.
func (c *Client) Bar(ctx context.Context, version string, on bool) error {
	verb := "/unbar"
	if on {
		verb = "/bar"
	}
	_, _, err := c.do(ctx, http.MethodPost, "/v1/releases/"+v1.Segment(version)+verb, nil, refuseGaps(), nil)
	return err
}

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

// Report decodes the answer of a route such as /v1/waits into v. Empty parameters are left out.
func (c *Client) Report(ctx context.Context, path string, parameters map[string]string, v any) error {
	return c.get(ctx, path, valuesOf(parameters), v)
}

// FindActors is Actors with the parameters of the route, and its parameter where any number of times. Empty ones are left out.
func (c *Client) FindActors(ctx context.Context, parameters map[string]string, most int, where ...string) iter.Seq2[v1.Actor, error] {
	return pages[v1.Actor](ctx, c, "/v1/actors", withWhere(valuesOf(parameters), where), most, pageSize)
}

// CountActors counts the actors of a type for at most most values of an indexed durable field; 0: all.
func (c *Client) CountActors(ctx context.Context, typ, by string, most int, where ...string) iter.Seq2[v1.Tally, error] {
	return pages[v1.Tally](ctx, c, "/v1/actors:count", withWhere(url.Values{"type": {typ}, "by": {by}}, where), most, pageSize)
}

func withWhere(q url.Values, where []string) url.Values {
	for _, text := range where {
		if text != "" {
			q.Add("where", text)
		}
	}
	return q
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
