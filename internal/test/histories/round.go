package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/test/crash"
	"github.com/pawl-go/pawl/internal/test/histories/history"
)

// round is one history on new data.
type round struct {
	workload   string
	durability string
	tuning     string
	seed       uint64
	kills      int
	clients    int
	operations int
	limit      time.Duration // of the check of a key
}

// result holds the counts of one or more rounds.
type result struct {
	operations, interrupted, repeated int
	kills, early                      int
	tally
}

// kept is the error of a round whose files are kept.
type kept struct {
	dir   string
	flags string
	err   error
}

func (k *kept) Error() string {
	return fmt.Sprintf("%v\n  kept in %s; to run a similar round: go run ./internal/test/histories %s", k.err, k.dir, k.flags)
}

func (k *kept) Unwrap() error { return k.err }

// do runs the round in a directory of its own, and checks the recorded history. If the
// history is refuted or its check is incomplete, the error is a *kept.
func (r *round) do(ctx context.Context) (*result, error) {
	dir, err := os.MkdirTemp("", "histories-")
	if err != nil {
		return nil, err
	}
	res, h, err := r.hurt(ctx, filepath.Join(dir, "data"))
	if err == nil {
		res.tally, err = judge(ctx, h, r.limit, dir)
	}
	if err == nil {
		return res, os.RemoveAll(dir)
	}
	_, saved := save(dir, "history.jsonl", func(f *os.File) error {
		_, err := h.WriteTo(f)
		return err
	})
	return res, &kept{dir: dir, flags: r.flags(), err: errors.Join(err, saved)}
}

func (r *round) flags() string {
	return fmt.Sprintf("--workload %s --durability %s --journal %s --seed %d --kills %d --round %d --clients %d",
		r.workload, r.durability, size(r.tuning), r.seed, r.kills, max(r.kills, 1), r.clients)
}

// errDone ends the server when the clients are done.
var errDone = errors.New("done")

// hurt records a history of clients and a server that is killed.
func (r *round) hurt(ctx context.Context, dir string) (*result, *history.History, error) {
	w := r.work(dir)
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	var server, clients sync.WaitGroup
	var died error
	server.Go(func() {
		died = w.lives.run(ctx)
		end(died)
	})
	for n := range r.clients {
		c := &client{work: w, rand: r.rand(2 + n), name: w.newName()}
		clients.Go(func() {
			if err := c.run(ctx); err != nil {
				end(err)
			}
		})
	}
	clients.Wait()
	end(errDone)
	server.Wait()
	err := context.Cause(ctx)
	switch {
	case errors.Is(err, errDone):
		err = died
	case !errors.Is(err, died):
		err = errors.Join(err, died)
	}
	h := w.recorder.History()
	return &result{
		operations: len(h.Operations), interrupted: int(w.interrupted.Load()), repeated: int(w.repeated.Load()),
		kills: w.lives.killed, early: w.lives.early,
	}, h, err
}

// work returns the common data of the clients and the server.
func (r *round) work(dir string) *work {
	due := make(chan struct{}, r.kills) // a kill that is due while the server is down waits for it
	recorder, deeds := history.NewRecorder(), workloads[r.workload]
	l := &lives{
		job:   crash.Job{App: "histories", Dir: dir, Durability: r.durability, Tuning: r.tuning},
		kills: r.kills, due: due, rand: r.rand(0), recorder: recorder,
		last: &life{}, born: make(chan struct{}),
	}
	return &work{
		seed: r.seed, deeds: deeds, types: types(deeds), limit: r.operations,
		lives: l, recorder: recorder,
		seen: map[string]int64{}, kills: points(r.rand(1), r.kills, r.operations), due: due,
	}
}

// rand returns the random source with number n.
func (r *round) rand(n int) *rand.Rand { return rand.New(rand.NewPCG(r.seed, uint64(n))) }
