// Command overload starts orders faster than Pawl can finish them. It first measures the best rate of an engine with 64 clients
// that wait for their results, and then sends starts at a multiple of that rate. Meanwhile it sends events to runs that are open,
// each of which then waits for a child. Each load has a new process and new data.
//
//	go run ./internal/bench/overload --duration 2m
//	go run ./internal/bench/overload --on local --times 3 --work 1ms
//	go run ./internal/bench/overload --on local --times 3 --hang 2s
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/internal/bench/internal/flood"
	"github.com/pawl-go/pawl/internal/bench/internal/peer"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

type options struct {
	on, times  string
	duration   time.Duration
	work, hang time.Duration
	peer, json bool
}

// figure is a row of the report.
type figure struct {
	flood.Result
	OfBest float64 `json:"of_best,omitempty"`   // the rate of ends, divided by the engine's best rate
	Lead   float64 `json:"ops_ratio,omitempty"` // of DBOS: Pawl's rate of ends under this load, divided by its own
}

func main() {
	spawn.Main(roles())
	var o options
	flag.StringVar(&o.on, "on", "local,postgres", "engines")
	flag.StringVar(&o.times, "times", "3,10", "rates of the starts, as multiples of the best rate")
	flag.DurationVar(&o.duration, "duration", 10*time.Second, "duration of a load")
	flag.DurationVar(&o.work, "work", 0, "processor time of the code of an order, so that the worker lags and not the engine")
	flag.DurationVar(&o.hang, "hang", 0, "time for which the orders hang at first, so that the load meets a backlog on disk")
	flag.BoolVar(&o.peer, "dbos", true, "give DBOS Transact the first load on PostgreSQL too")
	flag.BoolVar(&o.json, "json", false, "print JSON")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := o.run(ctx, os.Stdout)
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, "overload:", err)
		os.Exit(1)
	}
}

func (o *options) run(ctx context.Context, w io.Writer) error {
	var factors []float64
	for text := range strings.SplitSeq(o.times, ",") {
		factor, err := strconv.ParseFloat(text, 64)
		if err != nil || factor <= 0 || o.duration <= 0 {
			return errors.New("--times and --duration must be positive numbers")
		}
		factors = append(factors, factor)
	}
	dir, err := os.MkdirTemp("", "pawl-overload-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	all := map[string]figure{}
	show := func(name string, f figure) {
		if all[name] = f; !o.json {
			fmt.Fprintf(w, "%-20s %7.0f starts/s %7.0f ends/s (%.2f of the best)  peak %5.0f MiB  p99 of an event %.0f ms, of a child's result %.0f ms, of the whole run %.0f ms\n",
				name, f.Started, f.Ended, f.OfBest, f.PeakMiB, f.EventP99/1e3, f.ChildP99/1e3, f.P99/1e3)
		}
	}
	for on := range strings.SplitSeq(o.on, ",") {
		if err := o.measure(ctx, on, dir, factors, show); err != nil {
			return fmt.Errorf("%s: %w", on, err)
		}
	}
	if o.json {
		return json.NewEncoder(w).Encode(all)
	}
	return nil
}

// measure shows the rows of one engine.
func (o *options) measure(ctx context.Context, on, dir string, factors []float64, show func(string, figure)) error {
	urlOf, server := func(name string) string { return "local:" + filepath.Join(dir, name) }, ""
	if on == "postgres" {
		p, err := servers.StartPostgres(ctx, "")
		if err != nil {
			return err
		}
		defer p.Close()
		urlOf, server = func(name string) string { return p.URL() + "?schema=" + name }, p.URL()
	} else if on != "local" {
		return errors.New("--on takes local and postgres")
	}
	best, err := resultOf(spawn.Command(ctx, "steady", urlOf("steady"), encode(flood.Load{Duration: min(o.duration, 3*time.Second), Work: o.work})))
	if err != nil {
		return err
	}
	show(on+", steady", figure{Result: best})
	for i, factor := range factors {
		load := encode(flood.Load{PerS: factor * best.Ended, Duration: o.duration, Work: o.work, Hang: o.hang})
		r, err := resultOf(spawn.Command(ctx, "flood", urlOf(fmt.Sprint("flood", i)), load))
		if err != nil {
			return err
		}
		show(fmt.Sprintf("%s, %v times", on, factor), figure{Result: r, OfBest: r.Ended / best.Ended})
		if i == 0 && server != "" && o.peer && o.work+o.hang == 0 {
			theirs, err := floodPeer(ctx, dir, server, load)
			if err != nil {
				return err
			}
			show("DBOS", figure{Result: theirs, Lead: r.Ended / max(theirs.Ended, 1)})
		}
	}
	return nil
}

func floodPeer(ctx context.Context, dir, server, load string) (flood.Result, error) {
	dbos, err := peer.Go(ctx, dir, "--worker", server, "--flood")
	if err != nil {
		return flood.Result{}, err
	}
	return resultOf(dbos(load))
}

func encode(l flood.Load) string {
	text, _ := json.Marshal(l) //nolint:errchkjson // the numbers are finite
	return string(text)
}

// resultOf runs a process until it has printed its result, and kills it.
func resultOf(cmd *exec.Cmd) (r flood.Result, _ error) {
	p, err := spawn.StartChild(cmd)
	if err != nil {
		return r, err
	}
	defer p.Kill()
	for line := range p.Lines {
		return r, json.Unmarshal([]byte(line), &r)
	}
	return r, fmt.Errorf("the process has ended: %w", p.Wait())
}
