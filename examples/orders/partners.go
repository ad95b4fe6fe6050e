package orders

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/pawl-go/pawl"
)

// Charge is a request to the bank.
type Charge struct {
	Order, Customer string
	Amount          int
}

// Mail is a request to the mail service.
type Mail struct{ Order, To, Text string }

// Partners is the URL of the bank and the mail service.
type Partners string

// ErrDeclined is the declared (non-retryable) error of a partner, such as a declined card.
var ErrDeclined = errors.New("declined")

func init() { pawl.RegisterError("orders.declined", ErrDeclined) }

// undecided are the statuses below 500 that leave a doubt. With 409 a partner says that it is
// still working on an earlier request with the key.
var undecided = []int{http.StatusRequestTimeout, http.StatusConflict}

// turnedAway are the statuses of a request that was stopped before any work, and may succeed later.
var turnedAway = []int{http.StatusUnauthorized, http.StatusForbidden, http.StatusTooManyRequests}

// Post implements Shop.Partners. It has no loop and no timeout: pawl.ActOn ends an attempt that takes too
// long, and retries after each error except ErrDeclined.
func (p Partners) Post(ctx context.Context, path, key string, body any) (string, error) {
	b, err := json.Marshal(body)
	if err != nil {
		return "", err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, string(p)+path, bytes.NewReader(b))
	if err != nil {
		return "", err
	}
	r.Header.Set("Idempotency-Key", key)
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return "", err
	}
	defer func() { _ = resp.Body.Close() }()
	text, err := io.ReadAll(resp.Body)
	switch {
	case resp.StatusCode >= 500, slices.Contains(undecided, resp.StatusCode): // the request may have taken effect
		return "", fmt.Errorf("%s: %s", path, resp.Status)
	case slices.Contains(turnedAway, resp.StatusCode):
		return "", pawl.NotDone(fmt.Errorf("%s: %s", path, resp.Status))
	case resp.StatusCode == http.StatusPaymentRequired: // the bank's answer for this key: no attempt charged
		return "", pawl.HoldsForKey(fmt.Errorf("%s is %w: %s", path, ErrDeclined, bytes.TrimSpace(text)))
	case resp.StatusCode >= 400: // this attempt had no effect; Pawl remembers whether an earlier one may have
		return "", fmt.Errorf("%s is %w: %s", path, ErrDeclined, bytes.TrimSpace(text))
	}
	return string(text), err
}
