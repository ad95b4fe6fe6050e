// Command shapes measures workflows with payloads under a sustained load: compaction, the history and the deletion of ended runs
// all work during the measurement. Pawl's engines and other systems take turns, each with new data.
//
//	go run ./internal/bench/shapes --shape order,document
//	go run ./internal/bench/shapes --shape mixed --side pawl,dbos
//	go run ./internal/bench/shapes --shape order --side pawl,temporal,temporal-local,restate --keep 1h
//	go run ./internal/bench/shapes --shape document --side pawl --keep 1m --warm 1m --periods 9
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/internal/bench/internal/shape"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// loads holds the loads that run together, by the name of the shape.
var loads = map[string][]shape.Load{
	"empty":     {{Shape: shape.Empty, Clients: 64}},
	"order":     {{Shape: shape.Order, Clients: 64}},
	"agent":     {{Shape: shape.Agent, Clients: 16}},
	"document":  {{Shape: shape.Document, Clients: 8}},
	"large":     {{Shape: shape.Large, Clients: 4}},
	"call":      {{Shape: call, Clients: 64}},
	"lone-call": {{Shape: call, Clients: 1}},
	// The percentiles are those of the first load.
	"paced-call":       {pacedCalls},
	"call-beside-film": {pacedCalls, {Shape: shape.Film, Clients: 1, PerS: 0.2}},
	// Each client has a run in a second, so a shorter stall does not delay the arrivals.
	"mixed": {{Shape: shape.Order, Clients: 100, PerS: 100}, {Shape: shape.Document, Clients: 10, PerS: 10}},
}

var pacedCalls = shape.Load{Shape: call, Clients: 200, PerS: 200}

type options struct {
	shapes, sides, language string
	keep, warm, period      time.Duration
	periods                 int
	beside                  time.Duration
	json                    bool
}

func main() {
	spawn.Main(roles())
	var o options
	flag.StringVar(&o.shapes, "shape", "empty,order,agent,document,large", "shapes of the runs")
	flag.StringVar(&o.sides, "side", "pawl,dbos,embedded", "systems that take turns, and are compared with the first: "+sideNames)
	flag.StringVar(&o.language, "language", "go", "language of the worker: go or python")
	flag.DurationVar(&o.keep, "keep", 20*time.Second, "time for which ended runs and the history are kept; the journal is kept for a sixth of it")
	flag.DurationVar(&o.warm, "warm", 30*time.Second, "duration of the load before the first period")
	flag.DurationVar(&o.period, "period", time.Minute, "duration of a period")
	flag.IntVar(&o.periods, "periods", 1, "number of periods; the report has each period, and compares it with the first")
	flag.DurationVar(&o.beside, "beside", 0, "after the documents, time small orders for so long beside half that rate of documents")
	flag.BoolVar(&o.json, "json", false, "print JSON")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := o.run(ctx, os.Stdout)
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, "shapes:", err)
		os.Exit(1)
	}
}

func (o *options) run(ctx context.Context, w io.Writer) error {
	if o.keep <= 0 || o.period <= 0 || o.periods < 1 {
		return errors.New("--keep, --period and --periods must be positive")
	}
	names := strings.Split(o.shapes, ",")
	for _, name := range names {
		if loads[name] == nil {
			return fmt.Errorf("--shape %s: must be one of %s", name, strings.Join(slices.Sorted(maps.Keys(loads)), ", "))
		}
	}
	dir, err := os.MkdirTemp("", "pawl-shapes-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	sides, err := o.prepare(ctx, dir)
	if err != nil {
		return err
	}
	all := map[string]figure{}
	for _, name := range names {
		for _, s := range sides {
			if loads[name][0].Shape == call && (s.isPeer || o.language != "go") {
				return fmt.Errorf("--shape %s: only Pawl's worker in Go has actors", name)
			}
			show := func(job, part string, f figure) {
				if job == name && loads[name][0].PerS == 0 { // a fixed rate is the same for all
					f.compare(s, all[job+" / "+sides[0].name+part])
				}
				if all[job+" / "+s.name+part] = f; !o.json {
					fmt.Fprintf(w, "%-8s %-18s %v\n", job, s.name+part, f)
				}
			}
			if err := o.measure(ctx, s, name, show); err != nil {
				return fmt.Errorf("%s with %s: %w", name, s.name, err)
			}
		}
	}
	if o.json {
		return json.NewEncoder(w).Encode(all)
	}
	return nil
}
