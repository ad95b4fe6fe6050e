// Command dbos runs the durable-counter job of pawl bench call with DBOS Transact for
// Go, in one process and with the same flags, or its order of three actions. It adds one to a counter by its key in a
// workflow that survives kill -9, and returns the new value. With --beside, it also
// runs the job with the command pawl in turns, in a separate process.
//
//	go run . --beside ../../../bin/pawl --clients 64 --keys 1000 --json
//
// It is a separate module, so that Pawl does not depend on DBOS. The counter is written
// in DBOS's own database (RunAsTransaction on the system database), which is its
// fastest method: one transaction holds the counter and the record of the step. Both
// stores flush every commit.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/dbos-inc/dbos-transact-golang/dbos"

	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

type options struct {
	job, store string
	dir        string
	clients    int
	keys       int
	depth      int
	rounds     int
	duration   time.Duration
	ops        int
	json       bool
	beside     string
	worker     string
	flood      string
	shapes     string
	server     *server // nil with SQLite
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var o options
	flag.StringVar(&o.job, "job", "counter", "counter, or order: a workflow of three steps")
	flag.StringVar(&o.store, "store", "postgres", "postgres (a private server is started) or sqlite")
	flag.StringVar(&o.beside, "beside", "", "path of the command pawl, to run the job with Pawl too, and compare")
	flag.StringVar(&o.dir, "dir", "", "directory for the data (default a temporary one)")
	flag.IntVar(&o.clients, "clients", 1, "number of clients, each with one call at a time")
	flag.IntVar(&o.keys, "keys", 1, "number of counters")
	flag.IntVar(&o.depth, "depth", 1, "number of nested workflows in one operation")
	flag.IntVar(&o.rounds, "rounds", 5, "number of rounds, in which all sides take turns, each with new data; the result is the median")
	flag.DurationVar(&o.duration, "duration", 2*time.Second, "duration of a round of one side")
	flag.IntVar(&o.ops, "ops", 0, "number of operations, instead of duration")
	flag.BoolVar(&o.json, "json", false, "print JSON")
	flag.StringVar(&o.worker, "worker", "", "URL of a PostgreSQL: be a worker of internal/bench/aged")
	flag.StringVar(&o.flood, "flood", "", "with --worker: take this load of internal/bench/overload instead")
	flag.StringVar(&o.shapes, "shapes", "", "be a worker of internal/bench/shapes, with this set-up")
	flag.Parse()
	if err := run(ctx, &o, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "dbos:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, o *options, w io.Writer) error {
	if o.shapes != "" {
		return workOnShapes(ctx, o.shapes)
	}
	if o.flood != "" {
		return takeFlood(ctx, o.worker, o.flood)
	}
	if o.worker != "" {
		return work(ctx, o.worker)
	}
	if o.job != "counter" && o.job != "order" {
		return fmt.Errorf("--job %s: must be counter or order", o.job)
	}
	if o.store == "postgres" {
		p, err := servers.StartPostgres(ctx, o.dir)
		if err != nil {
			return fmt.Errorf("%w; install it, or use --store sqlite", err)
		}
		defer p.Close()
		o.server = &server{p, map[string]written{}}
	}
	title := fmt.Sprintf("add to a durable counter and return the new value, disk durability, %d client(s), %d key(s)", o.clients, o.keys)
	job := rounds.Job{Name: fmt.Sprintf("%d deep", o.depth), Sides: o.sides()}
	if o.job == "order" {
		title, job.Name = fmt.Sprintf("an order of three actions, disk durability, %d client(s)", o.clients), o.job
	}
	r, err := rounds.Run(ctx, title, []rounds.Job{job}, o.rounds, nil)
	if err != nil {
		return err
	}
	var bytes map[string]written
	if o.server != nil {
		bytes = o.server.Written
	}
	if o.json {
		e := json.NewEncoder(w)
		e.SetIndent("", "  ")
		return e.Encode(struct {
			*rounds.Report
			Bytes map[string]written `json:"bytes_per_op,omitempty"`
		}{r, bytes})
	}
	r.Print(w)
	for _, name := range slices.Sorted(maps.Keys(bytes)) {
		fmt.Fprintf(w, "%s: %d bytes of WAL and %d of tables for each operation\n", name, bytes[name].WAL, bytes[name].Tables)
	}
	return nil
}

// sides returns the sides; the first is compared with the others.
func (o *options) sides() (sides []rounds.Side) {
	s := o.server
	if o.beside != "" && s != nil {
		sides = append(sides, s.side("pawl/postgres", o.pawl("--on", s.URL())), s.side("the same, one commit", o.pawl("--on", s.URL(), "--actions-only")))
	}
	if o.beside != "" {
		sides = append(sides, rounds.Side{Name: "pawl", Do: o.pawl()})
	}
	if s != nil {
		return append(sides, s.side("dbos/postgres", o.dbos), s.side("two bare commits", o.commits))
	}
	return append(sides, rounds.Side{Name: "dbos/" + o.store, Do: o.dbos}, rounds.Side{Name: "bare flush", Do: o.flushes})
}

// flushes measures bare mapped appends with a flush each, with as many bytes as a call
// of Pawl writes.
func (o *options) flushes(ctx context.Context) (f rounds.Figure, err error) {
	dir, err := os.MkdirTemp(o.dir, "dbos")
	if err != nil {
		return f, err
	}
	defer os.RemoveAll(dir)
	h, err := measure.Flushes(ctx, dir, 140, min(o.duration/4, time.Second))
	if err != nil {
		return f, err
	}
	return rounds.Of(&measure.Result{Ops: h.TotalCount(), Latencies: h}), nil
}

// dbos opens a new store and runs the job.
func (o *options) dbos(ctx context.Context) (f rounds.Figure, err error) {
	dir, err := os.MkdirTemp(o.dir, "dbos")
	if err != nil {
		return f, err
	}
	defer os.RemoveAll(dir)
	s, err := o.openStore(ctx, dir)
	if err != nil {
		return f, err
	}
	defer s.close()
	c, err := dbos.NewContext(ctx, dbos.Config{
		AppName: "counter-bench", Logger: slog.New(slog.DiscardHandler),
		SystemDBPool: s.pool, SQLiteSystemDB: s.sqlite,
	})
	if err != nil {
		return f, fmt.Errorf("open dbos: %w", err)
	}
	job, err := newJob(c, s)
	if err != nil {
		return f, err
	}
	if err := dbos.Launch(c); err != nil {
		return f, fmt.Errorf("launch dbos: %w", err)
	}
	defer dbos.Shutdown(c, 5*time.Second)

	load := measure.Load{Clients: o.clients, Duration: o.duration, Ops: o.ops}
	random := make([]*rand.Rand, o.clients)
	for i := range random {
		random[i] = rand.New(rand.NewPCG(1, uint64(i)))
	}
	res, err := load.Run(ctx, func(client, _ int) error {
		if o.job == "order" {
			return place(c)
		}
		key := strconv.Itoa(random[client].IntN(o.keys))
		h, err := dbos.RunWorkflow(c, job.add, input{Key: key, Depth: o.depth})
		if err != nil {
			return err
		}
		v, err := h.GetResult()
		if err == nil && v < 1 {
			err = fmt.Errorf("counter %s answered %d", key, v)
		}
		return err
	})
	if err != nil {
		return f, err
	}
	return rounds.Of(res), nil
}
