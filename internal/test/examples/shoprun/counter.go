package shoprun

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/pawl-go/pawl/examples/shop"
	"github.com/pawl-go/pawl/internal/test/crash"
)

// counter sends the customers' orders to the front, until it has answered.
type counter struct {
	front  *crash.Member
	client http.Client

	mu      sync.Mutex
	again   int
	longest time.Duration
}

func newCounter(front *crash.Member) *counter {
	return &counter{front: front, client: http.Client{
		Transport: &http.Transport{MaxIdleConnsPerHost: 64},
	}}
}

var errDeclined = errors.New("the payment was declined")

// pause is the time before a customer repeats a request.
const pause = 20 * time.Millisecond

// order sends an order, and repeats it until there is an answer.
func (c *counter) order(ctx context.Context, order string, p shop.Purchase) (shop.Receipt, error) {
	begun := time.Now()
	for {
		r, last, err := c.ask(ctx, order, p)
		if last {
			if err == nil {
				c.done(time.Since(begun))
			}
			return r, err
		}
		c.mu.Lock()
		c.again++
		c.mu.Unlock()
		if !crash.Pause(ctx, pause) {
			return shop.Receipt{}, fmt.Errorf("%s has no answer: %w; last: %w", order, context.Cause(ctx), err)
		}
	}
}

// ask sends a request once. If last is false, the outcome is unknown, and the request
// can be repeated.
func (c *counter) ask(ctx context.Context, order string, p shop.Purchase) (r shop.Receipt, last bool, err error) {
	app, err := c.front.Wait(ctx)
	if err != nil {
		return r, true, err
	}
	body, err := json.Marshal(p)
	if err != nil {
		return r, true, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, app.URL()+"/orders/"+url.PathEscape(order), bytes.NewReader(body))
	if err != nil {
		return r, true, err
	}
	resp, err := c.client.Do(request)
	if err != nil {
		return r, false, err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	switch {
	case err != nil:
		return r, false, err
	case resp.StatusCode == http.StatusOK:
		return r, true, json.Unmarshal(b, &r)
	case resp.StatusCode == http.StatusPaymentRequired:
		return r, true, fmt.Errorf("%w: %s", errDeclined, b)
	case resp.StatusCode >= http.StatusInternalServerError:
		return r, false, fmt.Errorf("%s: %s", resp.Status, b)
	}
	return r, true, fmt.Errorf("%s was refused: %s: %s", order, resp.Status, b)
}

func (c *counter) done(took time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.longest = max(c.longest, took)
}
