package client

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// These methods return the whole of a value for which a document has a v1.Large. An error with the status 410 says that it is no longer kept.

func (c *Client) value(ctx context.Context, path string, query url.Values) ([]byte, error) {
	_, b, err := c.do(ctx, http.MethodGet, path, query, nil, nil)
	return b, err
}

// Input returns the input of an invocation.
func (c *Client) Input(ctx context.Context, id string) ([]byte, error) {
	return c.value(ctx, "/v1/invocations/"+v1.Segment(id)+"/input", nil)
}

// StepValue returns a part of the step with a name or an id. The kind may be empty.
func (c *Client) StepValue(ctx context.Context, id, step, kind string, part engine.PartOfStep) ([]byte, error) {
	query := url.Values{"part": {string(part)}}
	if kind != "" {
		query.Set("kind", kind)
	}
	return c.value(ctx, "/v1/invocations/"+v1.Segment(id)+"/steps/"+v1.Segment(step), query)
}

// ReminderInput returns the input of a reminder.
func (c *Client) ReminderInput(ctx context.Context, a engine.Actor, name string) ([]byte, error) {
	return c.value(ctx, v1.ActorPath(a)+"/reminders/"+v1.Segment(name)+"/input", nil)
}

// Subject returns the subject of a listed question.
func (c *Client) Subject(ctx context.Context, q *v1.Question) ([]byte, error) {
	if q.SubjectLarge == nil {
		return q.Subject, nil
	}
	path := v1.ActorPath(engine.Actor{Type: q.Type, ID: q.Actor}) + "/questions/" + v1.Segment(q.Name) + "/subject"
	return c.value(ctx, path, url.Values{"invocation": {q.Invocation}})
}

// OfferValue returns the value of a listed offer.
func (c *Client) OfferValue(ctx context.Context, o *v1.Offer) ([]byte, error) {
	if o.ValueLarge == nil {
		return o.Value, nil
	}
	query := url.Values{"made": {o.Made.Format(time.RFC3339Nano)}, "size": {strconv.Itoa(o.ValueLarge.Size)}}
	if o.Key != "" {
		query.Set("key", o.Key)
	}
	return c.value(ctx, v1.ActorPath(engine.Actor{Type: o.Type, ID: o.Actor})+"/offers/"+v1.Segment(o.Name)+"/value", query)
}

// withValues returns a listed invocation with its large values in Input and Value. One that is no longer kept stays a v1.Large.
// The id may have another step or another run by now. The result then describes that.
func (c *Client) withValues(ctx context.Context, listed v1.Invocation) (v1.Invocation, error) {
	for listed.InputLarge != nil || listed.ValueLarge != nil {
		in := listed
		badInput := complete(&in.Input, &in.InputLarge, func() ([]byte, error) { return c.Input(ctx, in.ID) })
		badValue := complete(&in.Value, &in.ValueLarge, func() ([]byte, error) {
			r, err := c.Wait(ctx, in.ID, 0)
			return r.Value, err
		})
		now, err := c.Invocation(ctx, in.ID)
		switch {
		case errors.Is(err, engine.ErrNotFound):
			return listed, nil
		case err != nil:
			return listed, err
		case now.Created.Equal(in.Created) && now.Step == in.Step && (listed.ValueLarge == nil || now.Ended.Equal(in.Ended)):
			return in, errors.Join(badInput, badValue)
		}
		listed = now
	}
	return listed, nil
}

// complete replaces the description of a value by that value, if it is kept.
func complete(value *json.RawMessage, described **v1.Large, fetch func() ([]byte, error)) error {
	if *described == nil {
		return nil
	}
	b, err := fetch()
	if err == nil {
		*value, *described = view.JSON(b), nil
	}
	if errors.Is(err, engine.ErrNotFound) {
		return nil
	}
	return err
}
