// Command aged measures an order as a workflow, with three actions and one awaited event, from four worker processes
// on a PostgreSQL that already holds many runs. Pawl takes turns with Pawl on an empty database, and with DBOS Transact.
//
//	go run ./internal/bench/aged --ended 1000000 --waiting 100000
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
	"strings"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

const workers, manyClients = 4, 64

const peerName = "DBOS"

type options struct {
	age                 age
	languages, postgres string
	rounds              int
	duration            time.Duration
	json                bool
}

func main() {
	spawn.Main(roles())
	var o options
	flag.IntVar(&o.age.ended, "ended", 1_000_000, "number of ended runs in the aged databases")
	flag.IntVar(&o.age.waiting, "waiting", 100_000, "number of waiting runs in the aged databases")
	flag.StringVar(&o.languages, "language", "go,python", "languages of the workers")
	flag.StringVar(&o.postgres, "postgres", os.Getenv("PAWL_BENCH_POSTGRES"),
		"superuser's URL of a PostgreSQL on this machine with max_connections=200, which keeps the databases "+prefix+"* for the next run (default PAWL_BENCH_POSTGRES, or a temporary server)")
	flag.IntVar(&o.rounds, "rounds", 5, "number of rounds, in which all sides take turns; the result is the median")
	flag.DurationVar(&o.duration, "duration", 3*time.Second, "duration of a round of one side")
	flag.BoolVar(&o.json, "json", false, "print JSON")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := o.run(ctx, os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "aged:", err)
		os.Exit(1)
	}
}

func (o *options) run(ctx context.Context, w io.Writer) error {
	if o.age.ended < 0 || o.age.waiting < 0 || o.rounds < 1 || o.duration <= 0 {
		return errors.New("--ended and --waiting must not be negative, and --rounds and --duration must be positive")
	}
	if o.postgres == "" {
		p, err := servers.StartPostgres(ctx, "", "max_connections=200") // each worker of DBOS has a pool of 20
		if err != nil {
			return err
		}
		defer p.Close()
		o.postgres = p.URL()
	}
	s, err := connect(ctx, o.postgres)
	if err != nil {
		return err
	}
	defer func() { _ = s.conn.Close(ctx) }() // no transaction is open
	all := &rounds.Report{}
	for language := range strings.SplitSeq(o.languages, ",") {
		r, err := o.compare(ctx, s, language)
		if err != nil {
			return err
		}
		all.Add("", r)
	}
	if o.json {
		return json.NewEncoder(w).Encode(all)
	}
	all.Print(w)
	return nil
}

// compare measures the three sides of a language. The workers of all languages use the same aged database of Pawl.
func (o *options) compare(ctx context.Context, s *server, language string) (*rounds.Report, error) {
	dir, err := os.MkdirTemp("", "pawl-aged-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	pawl, dbos, err := programs(ctx, language, dir)
	if err != nil {
		return nil, err
	}
	aged, err := s.aged(ctx, "aged", o.age, func(url string) error { return o.age.byRunning(goWorker(ctx), url) })
	if err != nil {
		return nil, err
	}
	peer, err := s.aged(ctx, "dbos_"+language, o.age, func(url string) error { return o.age.byCopying(ctx, dbos, url) })
	if err != nil {
		return nil, err
	}
	empty, err := s.empty(ctx, "empty")
	if err != nil {
		return nil, err
	}
	lone, many := rounds.Job{Name: language + ", clients 1"}, rounds.Job{Name: fmt.Sprint(language, ", clients ", manyClients)}
	for _, side := range []struct {
		name, url string
		program   program
	}{{"pawl", aged, pawl}, {"pawl, empty", empty, pawl}, {peerName, peer, dbos}} {
		f, err := startFleet(side.program, side.url, workers)
		if err != nil {
			return nil, fmt.Errorf("start %s: %w", side.name, err)
		}
		defer f.stop()
		loaded := f.side(side.name, s, manyClients, o.duration)
		if _, err := loaded.Do(ctx); err != nil {
			return nil, fmt.Errorf("warm up %s: %w", side.name, err)
		}
		lone.Sides, many.Sides = append(lone.Sides, f.side(side.name, s, 1, o.duration/3)), append(many.Sides, loaded)
	}
	return rounds.Run(ctx, fmt.Sprint("an order of three actions and one event, beside ", o.age), []rounds.Job{lone, many}, o.rounds, nil)
}
