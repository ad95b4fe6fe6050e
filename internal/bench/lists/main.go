// Command lists measures a page of one customer's runs among many runs, in turns with the same page among a tenth of them.
//
//	go run ./internal/bench/lists
//	go run ./internal/bench/lists --ended 100000 --open 10000
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

type options struct {
	ended, open, rounds int
	duration            time.Duration
}

func main() {
	spawn.Main(spawn.Roles{"shop": serve})
	var o options
	flag.IntVar(&o.ended, "ended", 1_000_000, "ended runs of the larger side; at least 10,000")
	flag.IntVar(&o.open, "open", 100_000, "its open runs")
	flag.IntVar(&o.rounds, "rounds", 5, "rounds of each job")
	flag.DurationVar(&o.duration, "duration", time.Second, "of one side in one round")
	asJSON := flag.Bool("json", false, "print JSON")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	report, err := o.run(ctx)
	if stop(); err == nil && *asJSON {
		err = json.NewEncoder(os.Stdout).Encode(report)
	} else if err == nil {
		report.Print(os.Stdout)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "lists:", err)
		os.Exit(1)
	}
}

func (o options) run(ctx context.Context) (_ *rounds.Report, err error) {
	if o.ended < 10_000 || o.open < 0 {
		return nil, errors.New("full pages need --ended of at least 10000, and --open must not be negative")
	}
	dir, err := os.MkdirTemp("", "pawl-lists-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	all := make([]rounds.Job, len(jobs))
	for _, size := range []struct {
		name    string
		divisor int
	}{{"many", 1}, {"a tenth", 10}} {
		p, failed := start(ctx, filepath.Join(dir, strconv.Itoa(size.divisor)), o.ended/size.divisor, o.open/size.divisor)
		if failed != nil {
			return nil, failed
		}
		defer func() { err = errors.Join(err, p.requests.Close(), p.wait()) }()
		if _, err := p.do(task{Duration: o.duration}); err != nil { // waits for the runs, and for their index
			return nil, err
		}
		for i, j := range jobs {
			side := rounds.Side{Name: size.name, Do: func(context.Context) (rounds.Figure, error) { return p.do(task{i, o.duration}) }}
			all[i] = rounds.Job{Name: j.name, Sides: append(all[i].Sides, side)}
		}
	}
	return rounds.Run(ctx, fmt.Sprintf("pages of %d among %d ended and %d open runs", pageSize, o.ended, o.open), all, o.rounds, nil)
}

// process has one shop, so that each size has its own heap.
type process struct {
	requests io.WriteCloser
	replies  *json.Decoder
	wait     func() error
}

func start(ctx context.Context, dir string, ended, open int) (*process, error) {
	cmd := spawn.Command(ctx, "shop", dir, strconv.Itoa(ended), strconv.Itoa(open))
	cmd.Stderr = os.Stderr
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr); err != nil {
		return nil, err
	}
	return &process{in, json.NewDecoder(out), cmd.Wait}, cmd.Start()
}

func (p *process) do(t task) (f rounds.Figure, err error) {
	if err = json.NewEncoder(p.requests).Encode(t); err == nil {
		err = p.replies.Decode(&f)
	}
	return f, err
}
