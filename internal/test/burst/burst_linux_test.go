//go:build !race

package burst

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/memory"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

const containerMiB = 256

// load is a burst of runs, each with an input of Input bytes and Steps results of Result bytes.
type load struct{ Runs, Senders, Input, Steps, Result int }

var loads = map[string]load{
	"documents":    {Runs: 500, Senders: 500, Steps: 4, Result: 256 << 10},
	"large inputs": {Runs: 1000, Senders: 32, Input: 256 << 10, Steps: 2, Result: 8},
	"orders":       {Runs: 10_000, Senders: 1000, Steps: 5, Result: 2 << 10},
}

type job struct {
	Load  load
	Input string
}

const work pawl.Workflow[job, int] = "work"

// text returns text that compression shrinks by only a quarter.
func text(_ context.Context, bytes int) (string, error) {
	random := make([]byte, bytes/4*3)
	_, err := rand.NewChaCha8([32]byte{byte(rand.Uint32()), byte(rand.Uint32())}).Read(random)
	return base64.StdEncoding.EncodeToString(random), err
}

func run(ctx context.Context, j job) (int, error) {
	sum := len(j.Input)
	for range j.Load.Steps {
		page, err := pawl.ActOn(ctx, "fetch", text, j.Load.Result)
		if err != nil {
			return 0, err
		}
		sum += len(page)
	}
	return sum, nil
}

// send starts every Senders-th run, and then checks their results.
func (l load) send(ctx context.Context, sender int) error {
	for i := sender; i < l.Runs; i += l.Senders {
		input, err := text(ctx, l.Input)
		if err := errors.Join(err, work.Start(ctx, strconv.Itoa(i), job{l, input}).Err()); err != nil {
			return err
		}
	}
	for i := sender; i < l.Runs; i += l.Senders {
		if sum, err := work.Attach(ctx, strconv.Itoa(i)).Wait(ctx); err != nil || sum != l.Input+l.Steps*l.Result {
			return fmt.Errorf("run %d returns %d: %w", i, sum, err)
		}
	}
	return nil
}

// keep is the role of the process that keeps the engine at a URL, runs the workflow, and sends a load. It prints its peak in MiB.
func keep(args []string) error {
	memory.Assume(containerMiB << 20)
	ctx, l := context.Background(), loads[args[1]]
	app, err := pawl.Open(ctx, args[0], pawl.Config{App: "burst", Logger: slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))})
	if err != nil {
		return err
	}
	defer app.Close()
	pawl.RegisterWorkflow(app, work, run)
	if err := app.Start(ctx); err != nil {
		return err
	}
	failed := make([]error, l.Senders)
	var senders sync.WaitGroup
	for i := range failed {
		senders.Go(func() { failed[i] = l.send(app.Context(ctx), i) })
	}
	senders.Wait()
	status, err := os.ReadFile("/proc/self/status")
	if err := errors.Join(append(failed, err)...); err != nil {
		return err
	}
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	_, err = fmt.Fprintln(os.Stdout, strings.Fields(peak)[0])
	return err
}

func TestMain(m *testing.M) {
	spawn.Main(spawn.Roles{"keep": keep, "crowd": keepCrowd})
	m.Run()
	rig.Clean()
}

// survives sends each load to a new engine.
func survives(t *testing.T, newEngine func(*testing.T) string) {
	if testing.Short() {
		t.Skip("the bursts take a minute")
	}
	for name := range loads {
		t.Run(name, func(t *testing.T) {
			ctx, stop := context.WithTimeout(t.Context(), rig.Patience)
			defer stop()
			cmd := spawn.Command(ctx, "keep", newEngine(t), name)
			cmd.Env, cmd.Stderr = append(cmd.Environ(), "GOGC=", "GOMEMLIMIT="), t.Output()
			said, err := cmd.Output()
			if err != nil {
				t.Fatal(err)
			}
			kiB, err := strconv.Atoi(strings.TrimSpace(string(said)))
			if t.Logf("peak: %d MiB", kiB>>10); err != nil || kiB>>10 >= containerMiB {
				t.Errorf("want a peak below %d MiB; the keeper has printed %q", containerMiB, said)
			}
		})
	}
}

func TestBurstOnADirectory(t *testing.T) {
	survives(t, func(t *testing.T) string { return "local:" + t.TempDir() })
}
