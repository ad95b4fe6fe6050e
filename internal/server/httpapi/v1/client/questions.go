package client

import (
	"context"
	"iter"
	"net/http"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// Questions lists at most most open questions; 0: all. Empty names select all.
func (c *Client) Questions(ctx context.Context, a engine.Actor, name string, most int) iter.Seq2[v1.Question, error] {
	q := valuesOf(Filter{Type: a.Type, ID: a.ID}.Fields())
	if name != "" {
		q.Set("name", name)
	}
	return pages[v1.Question](ctx, c, "/v1/questions", q, most, pageSize)
}

// Reply answers a question by its id.
func (c *Client) Reply(ctx context.Context, id string, answer []byte) error {
	_, _, err := c.do(ctx, http.MethodPost, "/v1/questions/"+v1.Segment(id)+"/answer", nil, nil, answer)
	return err
}

// ReplyByName answers an actor's one open question with a name.
func (c *Client) ReplyByName(ctx context.Context, a engine.Actor, name string, answer []byte) error {
	_, _, err := c.do(ctx, http.MethodPost, v1.ActorPath(a)+"/answers/"+v1.Segment(name), nil, nil, answer)
	return err
}

// Offer gives an answer that waits for its question. The key may be empty.
func (c *Client) Offer(ctx context.Context, a engine.Actor, name, key string, value []byte) error {
	header := http.Header{}
	if key != "" {
		header.Set(v1.HeaderKey, v1.QuoteKey(key))
	}
	_, _, err := c.do(ctx, http.MethodPost, v1.ActorPath(a)+"/offers/"+v1.Segment(name), nil, header, value)
	return err
}

// Offers lists at most most unused offers; 0: all. Empty names select all.
func (c *Client) Offers(ctx context.Context, a engine.Actor, name string, most int) iter.Seq2[v1.Offer, error] {
	q := valuesOf(Filter{Type: a.Type, ID: a.ID}.Fields())
	if name != "" {
		q.Set("name", name)
	}
	return pages[v1.Offer](ctx, c, "/v1/offers", q, most, pageSize)
}
