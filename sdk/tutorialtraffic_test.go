//go:build packages

package sdk

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"
)

// startTraffic places orders at both services of a tutorial in turns, and returns after the first 30. The orders stay open, so a
// release that begins one of them can never go.
func (r *reader) startTraffic() (stop func()) {
	const first = 30
	for n := range first {
		if err := r.placeOrder(n); err != nil {
			r.Fatal(err)
		}
	}
	ctx, cancel := context.WithCancel(r.Context())
	var customers sync.WaitGroup
	customers.Go(func() {
		pace := time.Tick(50 * time.Millisecond)
		for n := first; ctx.Err() == nil; n++ {
			if err := r.placeOrder(n); err != nil && ctx.Err() == nil {
				r.Error(err)
				return
			}
			<-pace
		}
	})
	stop = func() { cancel(); customers.Wait() }
	r.Cleanup(stop)
	return stop
}

func (r *reader) placeOrder(n int) error {
	url := fmt.Sprintf("http://localhost:%s/orders/%d", r.ports[n%2], 1000+n)
	req, err := http.NewRequestWithContext(r.Context(), http.MethodPost, url, strings.NewReader(`{"name": "Flo Gray", "cents": 100}`))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("post %s: %s", url, resp.Status)
	}
	return nil
}
