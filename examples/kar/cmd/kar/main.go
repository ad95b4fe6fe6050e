// Command kar shows an idea of KAR's paper in a process that it kills with -9 and starts
// again. docs/coming-from/kar.md explains the output.
//
//	go run ./examples/kar/cmd/kar latch|callback|accumulator|disconnection|cancellation
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/test/crash"
	"github.com/pawl-go/pawl/internal/test/examples/karrun"
)

func main() {
	crash.Main(karrun.Children)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, strings.Join(os.Args[1:], " "), os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "kar:", err)
		os.Exit(1)
	}
}

// run shows a scene, with its data in a temporary directory.
func run(ctx context.Context, name string, out io.Writer) error {
	scene := karrun.Scenes[name]
	if scene == nil {
		return fmt.Errorf("no scene %q: choose one of %s", name, strings.Join(slices.Sorted(maps.Keys(karrun.Scenes)), ", "))
	}
	dir, err := os.MkdirTemp("", "kar-")
	if err != nil {
		return err
	}
	return errors.Join(scene(ctx, dir, out), os.RemoveAll(dir))
}
