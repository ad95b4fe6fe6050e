//go:build !race

package burst

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/memory"
)

// shipped counts the actions of children in this process, which dies at the count dieAt.
var shipped, dieAt atomic.Int64

// crowd is a load of very many small things.
type crowd struct {
	containerMiB int
	register     func(*pawl.App)
	send         func(context.Context) error
}

var crowds = map[string]crowd{
	"children":                family(256, 1, inBranches),
	"children under a limit":  family(256, 1, inBranches, pawl.LimitRuns(pawl.Limit{Name: "parcels", AtOnce: 500})),
	"children in one wait":    family(256, 1, inOneWait),
	"ten parents":             family(512, 10, inBranches),
	"ten parents in one wait": family(512, 10, inOneWait),
	"nested children":         nested,
	"actors":                  visitors(360_000, 0),
	"large actors":            visitors(10_000, 32<<10),
	"slow actions":            slowActions(512, 5000),
	"slow tells":              slowTells(),
	"slow delayed tells":      slowTells(pawl.After(10 * time.Second)),
}

// inParallel calls f for the numbers below n, on some goroutines.
func inParallel(goroutines, n int, f func(int) error) error {
	failed := make([]error, goroutines)
	var all sync.WaitGroup
	for g := range failed {
		all.Go(func() {
			for i := g; i < n && failed[g] == nil; i += goroutines {
				failed[g] = f(i)
			}
		})
	}
	all.Wait()
	return errors.Join(failed...)
}

// keepCrowd is the role of the process that keeps the engine at a URL, and sends a crowd. Its further arguments are the size of its
// container in MiB, and dieAt. It prints its peak in KiB.
func keepCrowd(args []string) error {
	ctx, c := context.Background(), crowds[args[1]]
	var container, last int64
	if _, err := fmt.Sscan(args[2]+" "+args[3], &container, &last); err != nil {
		return err
	}
	memory.Assume(container << 20)
	dieAt.Store(last)
	app, err := pawl.Open(ctx, args[0], pawl.Config{App: "crowd", Logger: slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))})
	if err != nil {
		return err
	}
	defer app.Close()
	c.register(app)
	if err := app.Start(ctx); err != nil {
		return err
	}
	return errors.Join(c.send(app.Context(ctx)), printPeak())
}

func printPeak() error {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return err
	}
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	_, err = fmt.Fprintln(os.Stdout, strings.Fields(peak)[0])
	return err
}
