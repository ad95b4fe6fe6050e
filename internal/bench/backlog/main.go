// Command backlog measures an engine with much waiting work. One process makes the work while no
// worker hosts it, and is killed. A second one takes over, and then works the tells off while it
// calls an unrelated actor. Workflows and methods that wait are begun by the first process.
//
//	go run ./internal/bench/backlog --tells 990000 --timers 300000 --json
//	go run ./internal/bench/backlog --tells 0 --timers 0 --sleeping 1000000 --retrying 100000
//	go run ./internal/bench/backlog --tells 0 --timers 0 --waking 50000
//	go run ./internal/bench/backlog --engine 'postgres://localhost/test?schema=%s'
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// work is the kind of a load.
type work int

const (
	tellsWait      work = iota
	timersWait          // reminders for tomorrow
	workflowsSleep      // for 30 days
	workflowsRetry      // an action, once a minute
	methodsRetry        // likewise
	workflowsWake       // at one moment
)

// load is the work that waits.
type load struct {
	Name   string `json:"name"`
	Engine string `json:"engine"`
	Count  int    `json:"count"`
	Actors int    `json:"actors"`
	Drain  int    `json:"drain"` // so many tells are worked off
	Work   work   `json:"work"`
}

// result holds the figures of a load.
type result struct {
	PeakMiB  float64 `json:"peak_mib"`               // the most resident memory of either process
	TakeOver float64 `json:"take_over_us,omitempty"` // from the start of the second process to its first answer
	PerS     float64 `json:"ops_per_s,omitempty"`    // tells that it has worked off, or runs that have woken
	Quiet    float64 `json:"p99_us,omitempty"`       // of the calls of the unrelated actor meanwhile, or of the events
	Calm     float64 `json:"calm_p99_us,omitempty"`  // of such calls before an outage
	Longest  float64 `json:"max_us,omitempty"`       // of those calls
}

func main() {
	spawn.Main(spawn.Roles{"fill": child(fill), "drain": child(drain), "begin": child(begin), "take over": child(takeOver), "wake": child(wake)})
	tells := flag.Int("tells", 990_000, "tells of 100 bytes")
	timers := flag.Int("timers", 300_000, "reminders")
	sleeping := flag.Int("sleeping", 0, "workflows that sleep")
	retrying := flag.Int("retrying", 0, "workflows that retry an action, and then as many methods")
	waking := flag.Int("waking", 0, "workflows that wake at one moment, while others get events")
	times := flag.Int("times", 1, "multiplies all five; no more than --tells are worked off")
	engine := flag.String("engine", "", "URL of the engine, with %s for a name of the load; default: a temporary directory")
	compare := flag.Bool("compare", false, "also measure with all of the work in memory")
	asJSON := flag.Bool("json", false, "print JSON")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, *engine, *compare, *asJSON, []load{
		{Name: "lines", Count: *tells * *times, Actors: 1 + *tells**times/9_900, Drain: *tells},
		{Name: "actors", Count: *tells * *times, Actors: *tells * *times, Drain: *tells},
		{Name: "timers", Count: *timers * *times, Actors: *timers * *times, Work: timersWait},
		{Name: "sleeping", Count: *sleeping * *times, Work: workflowsSleep},
		{Name: "retrying", Count: *retrying * *times, Work: workflowsRetry},
		{Name: "methods", Count: *retrying * *times, Work: methodsRetry},
		{Name: "waking", Count: *waking * *times, Work: workflowsWake},
	})
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, "backlog:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, engine string, compare, asJSON bool, loads []load) error {
	dir, err := os.MkdirTemp("", "pawl-backlog")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	if engine == "" {
		engine = "local:" + filepath.Join(dir, "%s") + "?durability=process"
	}
	sides := [][2]string{{"", ""}}
	if compare {
		sides = append(sides, [2]string{"_in_memory", "&in_memory=2000000000"})
	}
	all := map[string]result{}
	for _, l := range loads {
		for i := 0; i < len(sides) && l.Count > 0; i++ {
			name := l.Name + sides[i][0]
			l.Engine = strings.ReplaceAll(engine, "%s", name) + sides[i][1]
			r, err := measure(ctx, l)
			if err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
			if all[name] = r; !asJSON {
				fmt.Printf("%-17s %9d  peak %6.0f MiB  take-over %5.2f s  %7.0f tells/s  unrelated calls: p99 %.2f ms (calm %.2f), max %.0f ms\n",
					name, l.Count, r.PeakMiB, r.TakeOver/1e6, r.PerS, r.Quiet/1e3, r.Calm/1e3, r.Longest/1e3)
			}
		}
	}
	if asJSON {
		return json.NewEncoder(os.Stdout).Encode(all)
	}
	return nil
}

func measure(ctx context.Context, l load) (result, error) {
	if l.Work == workflowsWake {
		return life(ctx, "wake", l)
	}
	first, second := "fill", "drain"
	if l.Work >= workflowsSleep {
		first, second = "begin", "take over"
	}
	filled, err := life(ctx, first, l)
	if err != nil {
		return result{}, err
	}
	r, err := life(ctx, second, l)
	r.PeakMiB, r.Quiet, r.Calm = max(r.PeakMiB, filled.PeakMiB), max(r.Quiet, filled.Quiet), filled.Calm
	return r, err
}

// life runs a child until it has printed its result, and kills it. An empty line is its first answer.
func life(ctx context.Context, role string, l load) (r result, err error) {
	arg, _ := json.Marshal(l) //nolint:errchkjson // our own struct
	began := time.Now()
	p, err := spawn.StartChild(spawn.Command(ctx, role, string(arg)))
	if err != nil {
		return r, err
	}
	defer p.Kill()
	var first time.Duration
	for line := range p.Lines {
		if line == "" {
			first = time.Since(began)
			continue
		}
		err := json.Unmarshal([]byte(line), &r)
		r.TakeOver = float64(first.Microseconds())
		return r, err
	}
	return r, fmt.Errorf("the process has ended: %w", p.Wait())
}
