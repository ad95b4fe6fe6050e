//go:build linux && (systems || packages)

package apart

import (
	"bufio"
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	usualBytes = 2 << 10
	noGate     = "-"
)

// send places an order and waits for its answer. It reports a failure to the test, and may be called concurrently.
func (p *platform) send(ctx context.Context, at *process, o order) bool {
	began := now()
	answer, err := exchange(ctx, at.socket, fmt.Sprintln(o.ID, o.Bytes, o.Gate))
	if p.t.Context().Err() != nil {
		return false // the scene has failed already
	}
	if err != nil || answer != strconv.Itoa(len(steps)*o.Bytes) {
		p.t.Errorf("the order %s, placed at %s at %s, has failed after %.1f s: answer %q, error %v",
			o.ID, at.name, began.Format("15:04:05.000"), now().Sub(began).Seconds(), answer, err)
		return false
	}
	p.books.add(o, now().Sub(began))
	return true
}

func exchange(ctx context.Context, socket, request string) (string, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "unix", socket)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.SetDeadline(now()) })()
	if _, err := conn.Write([]byte(request)); err != nil {
		return "", err
	}
	answer, err := bufio.NewReader(conn).ReadString('\n')
	return strings.TrimSpace(answer), err
}

// sendWithin is send for a new order whose charge does not wait.
func (p *platform) sendWithin(limit time.Duration, at *process, bytes int) bool {
	ctx, cancel := context.WithTimeout(p.t.Context(), limit)
	defer cancel()
	return p.send(ctx, at, order{rand.Text(), bytes, noGate})
}

// order places an order at each of the processes, one after the other.
func (p *platform) order(bytes int, at ...*process) {
	for _, c := range at {
		if !p.sendWithin(patience, c, bytes) {
			p.t.FailNow()
		}
	}
}

// traffic is four customers, each of which places one order after the other.
type traffic struct {
	targets   atomic.Pointer[[]*process]
	answered  atomic.Int64
	stopped   atomic.Bool
	customers sync.WaitGroup
}

// startTraffic begins to place orders at some processes in turn. The customers wait for an outage, and then as long as usual.
func (p *platform) startTraffic(bytes int, outage time.Duration, at ...*process) *traffic {
	tr := new(traffic)
	tr.routeTo(at...)
	for first := range 4 {
		tr.customers.Go(func() {
			for turn := first; !tr.stopped.Load(); turn++ {
				targets := *tr.targets.Load()
				if !p.sendWithin(outage+patience, targets[turn%len(targets)], bytes) {
					return
				}
				tr.answered.Add(1)
				lasts(20 * time.Millisecond)
			}
		})
	}
	p.background.Go(tr.customers.Wait)
	p.awaitAnswers(tr, 4)
	return tr
}

func (tr *traffic) routeTo(at ...*process) {
	targets := slices.Clone(at)
	tr.targets.Store(&targets)
}

// stop waits for the answers to the open orders.
func (tr *traffic) stop() {
	tr.stopped.Store(true)
	tr.customers.Wait()
}

// awaitAnswers waits until the customers have received a number of further answers.
func (p *platform) awaitAnswers(tr *traffic, count int64) {
	p.t.Helper()
	for next, last := tr.answered.Load()+1, tr.answered.Load()+count; next <= last; next++ {
		p.await("the next answer to a customer", func() bool { return tr.answered.Load() >= next })
	}
}

// slowCharges are orders whose charges have begun, and continue until the scene lets them end.
type slowCharges struct {
	p      *platform
	gate   string
	orders sync.WaitGroup
}

// beginSlowCharges places orders at each process of at, until a charge is under way in each process of in.
func (p *platform) beginSlowCharges(at, in []*process) *slowCharges {
	p.t.Helper()
	s := &slowCharges{p: p, gate: "gate-" + rand.Text()}
	idle := slices.Clone(in)
	for turn := 0; turn < len(at) || len(idle) > 0; turn++ {
		if turn == 200 {
			p.t.Fatalf("%s has got none of %d orders", idle[0].name, turn)
		}
		o, answered := order{rand.Text(), usualBytes, s.gate}, make(chan struct{})
		p.background.Go(func() {
			defer close(answered)
			p.send(p.t.Context(), at[turn%len(at)], o)
		})
		s.orders.Go(func() { <-answered })
		p.await("the charge of the order "+o.ID, func() bool {
			_, rest, _ := strings.Cut(p.read(p.path("ledger")), o.ID+" charge ")
			name, _, begun := strings.Cut(rest, "\n")
			idle = slices.DeleteFunc(idle, func(c *process) bool { return begun && c.name == name })
			return begun
		})
	}
	return s
}

// release lets the charges end.
func (s *slowCharges) release() { must(s.p.t, os.WriteFile(s.p.path(s.gate), nil, 0o600)) }

// finish lets the charges end, and waits for the answers to their orders.
func (s *slowCharges) finish() {
	s.p.t.Helper()
	s.release()
	var answered atomic.Bool
	s.p.background.Go(func() {
		s.orders.Wait()
		answered.Store(true)
	})
	s.p.await("the answers to the orders with slow charges", answered.Load)
}
