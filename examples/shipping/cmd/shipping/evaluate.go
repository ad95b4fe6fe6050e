package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/chaos"
)

// evaluation is the flags of the command evaluate.
type evaluation struct {
	site
	out         io.Writer
	results     string
	size, stops int
	rate        float64
	commit      string
}

func evaluate(ctx context.Context, args []string) error {
	e := evaluation{out: os.Stdout}
	f := flag.NewFlagSet("evaluate", flag.ExitOnError)
	e.flags(f)
	f.StringVar(&e.results, "results", "chaos-results", "directory of the results, with one for each engine in it")
	f.IntVar(&e.size, "size", 20, "total failures of a sitting; it has twice as many single and paired ones")
	f.IntVar(&e.stops, "stops", 0, "further failures of a sitting, in which a node is stopped and woken")
	f.Float64Var(&e.rate, "rate", 2, "orders per second, besides those just before each failure")
	first := f.Uint64("seed", 1, "seed of the first sitting; seeds that have a result are skipped")
	f.StringVar(&e.commit, "commit", "", "commit of the code, which each new result names")
	count := f.Int("sittings", 0, "number of seeds (default: those of the whole evaluation)")
	parallel := f.Int("parallel", 1, "sittings side by side, 1 to 4")
	limit := f.Duration("for", 1000*time.Hour, "begin no sitting after this time")
	_ = f.Parse(args) // it exits
	if e.size < 1 || *count < 0 || *parallel < 1 || *parallel > 4 {
		return errors.New("--size and --sittings are at least 1, and --parallel is 1 to 4")
	}
	defer e.close()
	if err := e.open(ctx); err != nil {
		return err
	}
	var next atomic.Uint64
	var workers sync.WaitGroup
	errs, began := make([]error, cmp.Or(*count, e.Sittings)), time.Now()
	for range *parallel {
		workers.Go(func() {
			for i := next.Add(1) - 1; i < uint64(len(errs)) && ctx.Err() == nil && time.Since(began) < *limit; i = next.Add(1) - 1 {
				if err := e.sit(ctx, *first+i); err != nil {
					errs[i] = fmt.Errorf("seed %d: %w", *first+i, err)
				}
			}
		})
	}
	workers.Wait()
	return errors.Join(errs...)
}

// sit runs the sitting of a seed, unless it has a result. One that has failed stays on record.
func (e *evaluation) sit(ctx context.Context, seed uint64) error {
	dir := filepath.Join(e.results, e.Name)
	file := filepath.Join(dir, chaos.FileName(seed))
	switch kept, err := chaos.Read(os.DirFS(dir), chaos.FileName(seed)); {
	case err != nil:
		return err
	case len(kept) == 0:
	case kept[0].Name != e.Title:
		return fmt.Errorf("%s is a result of %q: name another directory with --results", file, kept[0].Name)
	case kept[0].Error != "":
		return fmt.Errorf("%s; delete %s to run it again", kept[0].Error, file)
	case !kept[0].Interrupted:
		fmt.Fprintf(e.out, "%s has a result already\n", file)
		return nil
	}
	p, err := e.plan(seed, "", "--provoke", "--audit", "0", "--day", "10s", "--rate", fmt.Sprint(e.rate))
	if err != nil {
		return err
	}
	p.Pause = 200 * time.Millisecond
	p.Failures = []chaos.Series{{Kind: chaos.One, Count: 2 * e.size}, {Kind: chaos.Pair, Count: 2 * e.size}, {Kind: chaos.All, Count: e.size}}
	if e.Name == single {
		p.Failures = append(p.Failures, chaos.Series{Kind: chaos.Restart, Count: e.size, Nodes: []string{single}})
	}
	if e.stops > 0 {
		p.Failures = append(p.Failures, chaos.Series{Kind: chaos.Stop, Count: e.stops})
	}
	return errors.Join(e.chaos(ctx, p, seed, dir, e.out), e.addCommit(dir, seed))
}

// addCommit writes the commit into the result of a seed, if there is a result.
func (e *evaluation) addCommit(dir string, seed uint64) error {
	kept, err := chaos.Read(os.DirFS(dir), chaos.FileName(seed))
	if err != nil || len(kept) == 0 {
		return err
	}
	kept[0].Commit = e.commit
	return kept[0].Write(filepath.Join(dir, chaos.FileName(seed)))
}
