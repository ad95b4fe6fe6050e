//go:build systems && !race

package burst

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	sizes "github.com/pawl-go/pawl/internal/contract/large"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// serveInContainer starts pawl serve with the limit that it gives Go in the container, and returns a client of its /v1. This process
// hosts the workflow echo. When the test ends, the server's peak must be below the container's limit.
func serveInContainer(t *testing.T) *client.Client {
	dir := t.TempDir()
	env := []string{"GOGC=100", fmt.Sprintf("GOMEMLIMIT=%dMiB", containerMiB/4*3)}
	leader := rig.Start(t, "leader", env, rig.Pawl(t), "serve", "--app", "burst", "--data", dir, "--listen=", "--heartbeat-timeout=5m")
	leader.Line("serving")
	t.Cleanup(func() {
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", leader.PID()))
		_, peak, found := strings.Cut(string(status), "VmHWM:")
		if !found {
			t.Fatal("the leader has ended: ", err)
		}
		kiB, _ := strconv.Atoi(strings.Fields(peak)[0])
		if t.Logf("peak: %d MiB", kiB>>10); kiB>>10 >= containerMiB {
			t.Errorf("want a peak below %d MiB", containerMiB)
		}
	})
	app, err := pawl.Open(t.Context(), "pawl:"+dir, pawl.Config{App: "burst", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = app.Close() })
	pawl.RegisterWorkflow(app, "echo", func(_ context.Context, document string) (string, error) { return document, nil })
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	c, err := client.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// echoes starts runs with new documents of a size, some at a time, and checks their results.
func echoes(t *testing.T, c *client.Client, runs, atOnce, size int) {
	var senders sync.WaitGroup
	for sender := range atOnce {
		senders.Go(func() {
			for i := sender; i < runs && !t.Failed(); i += atOnce {
				random, _ := text(t.Context(), size) // its source never fails
				document := bytes.Repeat([]byte{'"'}, size)
				copy(document[1:], strconv.Itoa(i)+random[:size-2-len(strconv.Itoa(i))])
				sum := sha256.Sum256(document)
				r, err := c.Tell(t.Context(), client.Target{Type: "echo", ID: strconv.Itoa(i), Method: engine.WorkflowMethod}, document, "", time.Time{})
				if err == nil {
					r, err = c.Wait(t.Context(), r.ID, 5*time.Minute)
				}
				if err != nil || sha256.Sum256(r.Value) != sum {
					t.Errorf("run %d returns %d bytes: %v", i, len(r.Value), err)
				}
			}
		})
	}
	senders.Wait()
}

func TestConcurrentStartsOverHTTP(t *testing.T) {
	echoes(t, serveInContainer(t), 64, 64, sizes.Inspected)
}

func TestAListWithValues(t *testing.T) {
	for name, load := range map[string]struct{ runs, size int }{"documents": {70, 1 << 20}, "values that stay in their records": {1000, sizes.From - 4}} {
		t.Run(name, func(t *testing.T) {
			c := serveInContainer(t)
			echoes(t, c, load.runs, 2, load.size)
			var readers sync.WaitGroup
			for range 4 {
				readers.Go(func() {
					n := 0
					err := c.Export(t.Context(), client.Filter{}, true, func(in *v1.Invocation) error {
						if n++; len(in.Input) != load.size || len(in.Value) != load.size {
							return fmt.Errorf("run %s has %d and %d bytes", in.Actor, len(in.Input), len(in.Value))
						}
						return nil
					})
					if err != nil || n != load.runs {
						t.Errorf("the list has %d runs: %v", n, err)
					}
				})
			}
			readers.Wait()
		})
	}
}

func TestALeaderPassesTheLargestValue(t *testing.T) {
	echoes(t, serveInContainer(t), 1, 1, sizes.Limit)
}
