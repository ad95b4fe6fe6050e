// Package viewers makes the requests of people who have the console open, for measurements.
package viewers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/sys/owner"
)

// poll is a request that a screen repeats, with the arguments of its useLive in seconds.
type poll struct {
	path  string
	every float64
	stale int
}

// Crowd is twenty viewers, spread over the screens.
type Crowd struct {
	URL        string // above /v1
	Type       string // a type with many actors
	Actor      string // TYPE/ID
	Invocation string
	// Took, if set, is called concurrently with the duration of each request.
	Took func(path string, d time.Duration)
}

func (c *Crowd) screens() [][]poll {
	waits := []poll{{"waits", 1.5, 0}}
	actor, invocation := "actors/"+c.Actor, "invocations/"+c.Invocation
	return [][]poll{
		waits,
		{{"stats", 3, 15}, {"waits", 3, 0}, {"problems", 3, 0}, {"components", 3, 15}},
		{{"problems", 3, 0}},
		{{"invocations?form=call%2Ctell", 3, 15}, {"invocations:count", 3, 15}},
		{{invocation + "/story", 1.5, 3}, {invocation, 1.5, 3}},
		waits,
		{{"types", 10, 60}, {"actors?indexed=true&type=" + c.Type, 10, 60}},
		{{actor + "/history", 3, 3}, {actor + "/story", 3, 3}, {actor + "/state", 3, 0}, {actor + "/reminders", 10, 15}, {"waits", 3, 0}},
		{{"events:latest?values=true", 3, 15}},
		{{"schedules", 3, 15}},
	}
}

// Watch polls as the pages do until ctx ends. The viewers arrive within the first 1.5 seconds.
func (c *Crowd) Watch(ctx context.Context) error {
	const viewers = 20
	client := owner.Client(&http.Transport{MaxIdleConnsPerHost: 3 * viewers})
	defer client.CloseIdleConnections()
	polling, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var all sync.WaitGroup
	for i := range viewers {
		screens := c.screens()
		for _, p := range append(screens[i%len(screens)], poll{"problems", 5, 15}, poll{"limits", 3, 0}) {
			all.Go(func() { fail(c.repeat(polling, client, p, time.Duration(i)*75*time.Millisecond)) })
		}
	}
	all.Wait()
	if err := context.Cause(polling); !errors.Is(err, ctx.Err()) {
		return err
	}
	return nil
}

func (c *Crowd) repeat(ctx context.Context, client *http.Client, p poll, pause time.Duration) error {
	for etag := ""; ; pause = time.Duration(p.every * float64(time.Second)) {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pause):
		}
		r, err := http.NewRequestWithContext(ctx, http.MethodGet, c.URL+"/v1/"+p.path, nil)
		if err != nil {
			return err
		}
		r.Header.Set("Cache-Control", fmt.Sprintf("max-age=%d, max-stale=%d", int(p.every), p.stale))
		r.Header.Set("If-None-Match", etag)
		began := time.Now()
		resp, err := client.Do(r)
		if err != nil {
			return err
		}
		_, err = io.Copy(io.Discard, resp.Body)
		if err = errors.Join(err, resp.Body.Close()); err != nil {
			return err
		}
		if resp.StatusCode >= 400 {
			return fmt.Errorf("view %s: %s", p.path, resp.Status)
		}
		if etag = resp.Header.Get("ETag"); c.Took != nil {
			c.Took(p.path, time.Since(began))
		}
	}
}
