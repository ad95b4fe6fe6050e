//go:build linux && (systems || packages)

package apart

import (
	"context"
	"flag"
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"
	"time"
)

var speed = flag.Duration("speed", 0, "let TestSpeed measure each load for this time")

// TestSpeed measures three replicas over TCP and through the relay, in turns. It judges only the ledger.
func TestSpeed(t *testing.T) {
	if *speed == 0 {
		t.Skip("a benchmark: add -speed 10s")
	}
	needNamespaces(t)
	play(t, "in-turns", walled, shopInGo, measureInTurns)
}

// load is a number of customers at the last processes, so that a lone customer is not at the leader.
type load struct {
	name                        string
	processes, customers, bytes int
}

var loads = []load{{"1 client", 1, 1, usualBytes}, {"48 clients", 3, 16, usualBytes}, {"6 clients with documents", 3, 2, 200_000}}

// figures has the samples of each measure.
type figures map[string][]float64

var measures = []string{"orders/s", "p50 ms", "p99 ms", "transaction ids/s", "NOTIFY p50 ms", "NOTIFY p99 ms"}

func measureInTurns(p *platform) {
	ways, all := []string{"relayed", "over TCP"}, map[string]figures{} // the index of a way is the setting of ip_forward
	for round := range 3 {
		for forward, way := range ways {
			must(p.t, os.WriteFile("/proc/sys/net/ipv4/ip_forward", fmt.Append(nil, forward), 0))
			p.parameters.Set("schema", fmt.Sprintf("round%d_%d", round, forward))
			replicas := p.startHosts(3)
			for _, l := range loads {
				key := l.name + ", " + way
				if all[key] == nil {
					all[key] = figures{}
				}
				p.measure(l, replicas[3-l.processes:], all[key])
			}
			for _, c := range slices.Backward(replicas) {
				p.terminate(c)
				p.succeeds(c)
			}
			p.sql("DROP SCHEMA "+p.parameters.Get("schema")+" CASCADE", "CHECKPOINT")
		}
	}
	for _, l := range loads {
		for _, way := range ways {
			line := l.name + ", " + way + ":"
			for _, m := range measures {
				samples := all[l.name+", "+way][m]
				line += fmt.Sprintf(" | %.4g (%.4g to %.4g) %s", quantile(samples, 0.5), slices.Min(samples), slices.Max(samples), m)
			}
			p.t.Log(line)
		}
	}
}

func quantile(samples []float64, q float64) float64 {
	return slices.Sorted(slices.Values(samples))[int(q*float64(len(samples)))]
}

func (p *platform) measure(l load, at []*process, into figures) {
	const newestID = "SELECT pg_current_xact_id()::text::bigint"
	conn := p.connect("shop")
	defer conn.Close(p.t.Context())
	ctx, stop := context.WithTimeout(p.t.Context(), *speed)
	defer stop()
	began, firstID := now(), p.count(newestID)
	var customers sync.WaitGroup
	waits := make([][]float64, len(at)*l.customers)
	for i := range waits {
		customers.Go(func() {
			waits[i] = timeEach(ctx, 0, func() bool { return p.sendWithin(patience, at[i%len(at)], l.bytes) })
		})
	}
	notifications := timeEach(ctx, 20*time.Millisecond, func() bool { // of another program in the same database
		_, err := conn.Exec(p.t.Context(), "NOTIFY news")
		return err == nil
	})
	customers.Wait()
	seconds, orders := now().Sub(began).Seconds(), slices.Concat(waits...)
	if len(orders) == 0 || len(notifications) == 0 {
		p.t.Fatal("the load has failed")
	}
	ids := p.count(newestID) - firstID - len(notifications)
	for i, value := range []float64{
		float64(len(orders)) / seconds, quantile(orders, 0.5), quantile(orders, 0.99),
		float64(ids) / seconds, quantile(notifications, 0.5), quantile(notifications, 0.99),
	} {
		into[measures[i]] = append(into[measures[i]], value)
	}
}

// timeEach repeats an act with a pause, until the act fails or ctx ends. It returns the milliseconds of each.
func timeEach(ctx context.Context, pause time.Duration, act func() bool) (took []float64) {
	for began := now(); ctx.Err() == nil && act(); began = now() {
		if took = append(took, now().Sub(began).Seconds()*1000); pause > 0 {
			lasts(pause)
		}
	}
	return took
}
