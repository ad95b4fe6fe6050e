// Command turns measures how runs take turns. Many runs wait for a place under a limit on open runs, with ten runs for each tenant; a
// tenth of that load shows whether the cost of a place grows with them. And in Python, urgent orders arrive behind another tenant's import.
//
//	go run ./internal/bench/turns
//	go run ./internal/bench/turns --waiting 1000000 --import 0
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// figure is a row of the report.
type figure struct {
	PeakMiB float64 `json:"peak_mib,omitempty"`
	Started float64 `json:"starts_per_s,omitempty"`
	P50     float64 `json:"p50_us"` // of a delay, as for Max
	Max     float64 `json:"max_us"`
}

// figureOf sums up some delays in seconds.
func figureOf(delays []float64) figure {
	slices.Sort(delays)
	return figure{P50: delays[len(delays)/2] * 1e6, Max: slices.Max(delays) * 1e6}
}

func main() {
	spawn.Main(spawn.Roles{"places": passPlacesOn})
	waiting := flag.Int("waiting", 100_000, "runs that wait for a place; 0 for none")
	imported := flag.Int("import", 20_000, "orders of the import; 0 for none")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, *waiting, *imported)
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, "turns:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, waiting, imported int) error {
	dir, err := os.MkdirTemp("", "pawl-turns-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	all := map[string]figure{}
	for name, runs := range map[string]int{"few": waiting / 10, "many": waiting} {
		if tenants := runs / waitingPerTenant; tenants > 0 {
			if all[name], err = outputOf[figure](spawn.Command(ctx, "places", "local:"+filepath.Join(dir, name), strconv.Itoa(tenants))); err != nil {
				return err
			}
		}
	}
	if imported > 0 {
		if err := placeUrgentOrders(ctx, dir, imported, all); err != nil {
			return err
		}
	}
	return json.NewEncoder(os.Stdout).Encode(all)
}

// placeUrgentOrders adds a figure for each priority of the urgent orders.
func placeUrgentOrders(ctx context.Context, dir string, imported int, all map[string]figure) error {
	root, err := spawn.Root()
	if err != nil {
		return fmt.Errorf("the benchmark runs in a checkout of Pawl: %w", err)
	}
	program, err := spawn.Pawl(ctx, dir)
	if err != nil {
		return err
	}
	for _, priority := range []string{"high", "normal"} {
		cmd := exec.CommandContext(ctx, "python3", filepath.Join(root, "internal", "bench", "turns", "urgent.py"), strconv.Itoa(imported), priority)
		cmd.Env = append(os.Environ(), "PAWL_BIN="+program, "PAWL_ENGINE=local:"+filepath.Join(dir, priority), spawn.PythonPath(root))
		delays, err := outputOf[[]float64](cmd)
		if err != nil {
			return err
		}
		all[priority] = figureOf(delays)
	}
	return nil
}

// outputOf runs a process that prints JSON.
func outputOf[T any](cmd *exec.Cmd) (result T, _ error) {
	var log strings.Builder
	cmd.Stderr = &log
	out, err := cmd.Output()
	if err != nil {
		return result, fmt.Errorf("run %v: %w\n%s", cmd.Args, err, &log)
	}
	return result, json.Unmarshal(out, &result)
}
