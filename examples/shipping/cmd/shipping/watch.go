package main

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/chaos"
)

func watch(ctx context.Context, args []string) error {
	var s site
	f := flag.NewFlagSet("watch", flag.ExitOnError)
	s.flags(f)
	listen := f.String("listen", "127.0.0.1:8095", "address of the page")
	kind := f.String("kind", "one", fmt.Sprint("kind of the failures, one of ", chaos.Kinds))
	count := f.Int("failures", 100, "number of failures")
	pause := f.Duration("pause", 15*time.Second, "mean time between them")
	seed := f.Uint64("seed", rand.Uint64N(1e9), "seed of failures and orders")
	_ = f.Parse(args) // it exits
	defer s.close()
	if err := s.open(ctx); err != nil {
		return err
	}
	p, err := s.plan(*seed, *listen)
	if err != nil {
		return err
	}
	p.Pause, p.Failures = *pause, []chaos.Series{{Kind: chaos.Kind(*kind), Count: *count, Down: 3 * time.Second}}
	fmt.Printf("Open http://%s in a few seconds. Ctrl-C ends all processes.\n", *listen)
	if err := s.chaos(ctx, p, *seed, filepath.Join("chaos-results", "watch-"+s.Name), os.Stdout); ctx.Err() == nil {
		return err
	}
	return nil
}
