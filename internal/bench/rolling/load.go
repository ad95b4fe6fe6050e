package main

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"time"
)

// The kinds of requests. Of the runs, a tenth are slow, and half of each sort call an actor.
const (
	call        = "call"         // a method with one action
	plain       = "plain"        // a run with three actions
	calling     = "calling"      // a run whose second action is that of a call
	slow        = "slow"         // as plain, with a slow second action
	slowCalling = "slow-calling" // as calling, with a slow action on an actor of its own
)

const (
	// patience ends a request that hangs.
	patience = 2 * time.Minute
	// noteworthy is the wait from which a request is logged.
	noteworthy = 250 * time.Millisecond
)

var client = http.Client{Timeout: patience, Transport: &http.Transport{MaxIdleConnsPerHost: 100}}

// request lasts from the moment at which it was due until its answer. The answer to a slow run only says that the run has started.
type request struct {
	period
	n           int
	kind, meter string
	err         error
}

func kindOf(n int) string {
	run := n / 5
	switch {
	case n%5 != 0:
		return call
	case run%20 == 0:
		return slow
	case run%20 == 10:
		return slowCalling
	case run%2 == 0 || run%20 == 1:
		return plain
	}
	return calling
}

func (r *request) isSlow() bool { return r.kind == slow || r.kind == slowCalling }

// load sends requests at a fixed rate, however long the earlier ones wait.
type load struct {
	fleet        *fleet
	rate, meters int
	requests     []*request
}

// send sends requests until stop is closed, and then waits for their answers.
func (l *load) send(ctx context.Context, stop <-chan struct{}) {
	var answered sync.WaitGroup
	defer answered.Wait()
	for n, due := 0, time.Now(); ; n, due = n+1, due.Add(time.Second/time.Duration(l.rate)) {
		select {
		case <-time.After(time.Until(due)):
		case <-stop:
			return
		}
		r, route := &request{period: period{from: due}, n: n, kind: kindOf(n), meter: fmt.Sprint(rand.IntN(l.meters))}, "run"
		if r.kind == call {
			route = "call"
		} else if r.isSlow() {
			route, r.meter = "start", fmt.Sprint("own-", n)
		}
		l.requests = append(l.requests, r)
		to := l.fleet.pick(n)
		answered.Go(func() {
			r.err = r.post(ctx, to, route)
			if r.to = time.Now(); r.err != nil || r.length() > noteworthy {
				l.fleet.log.Printf("request %d (%s, actor %s) through %s has waited %v: %v", n, r.kind, r.meter, to.name, r.length(), r.err)
			}
		})
	}
}

// awaitSlowRuns returns when the slow runs have ended. A second start of a run waits for the first.
func (l *load) awaitSlowRuns(ctx context.Context) error {
	for _, r := range l.requests {
		if !r.isSlow() {
			continue
		}
		if err := r.post(ctx, l.fleet.pick(r.n), "run"); err != nil {
			return fmt.Errorf("wait for the run %d: %w", r.n, err)
		}
	}
	return nil
}

func (r *request) post(ctx context.Context, to *replica, route string) error {
	defer to.requests.Done()
	post, err := http.NewRequestWithContext(ctx, http.MethodPost, fmt.Sprintf("http://%s/%s/%s/%s/%d", to.address, route, r.kind, r.meter, r.n), nil)
	if err != nil {
		return err
	}
	response, err := client.Do(post)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s answers: %s", to.name, strings.TrimSpace(string(text)))
	}
	return err
}

// ledger counts the attempts of each action, outside of Pawl.
type ledger struct {
	mu       sync.Mutex
	attempts map[string]int
}

func (l *ledger) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.attempts[r.URL.Path]++
}

// count returns the number of actions, and of the attempts after their first.
func (l *ledger) count() (actions, repeated int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, attempts := range l.attempts {
		repeated += attempts - 1
	}
	return len(l.attempts), repeated
}
