package remote_test

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/localtest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestMain(m *testing.M) {
	spawn.Main(spawn.Roles{"component": hostA, "server": serveLimits, "teller": hostTellers})
	os.Exit(m.Run())
}

// hostA hosts A, says when it has something, and tries to finish it when it is
// told to by a line.
func hostA(args []string) error {
	ctx := context.Background()
	eng, err := engine.Open(ctx, args[0], engine.Options{App: "world"})
	if err != nil {
		return err
	}
	h := newSink()
	s, err := eng.Join(ctx, engine.Worker{Name: "child", Types: hosting}, h)
	if err != nil {
		return err
	}
	fmt.Fprintln(os.Stdout, "joined")
	d := <-h.delivered
	fmt.Fprintln(os.Stdout, "delivered")
	bufio.NewScanner(os.Stdin).Scan()
	_, err = s.Finish(engine.Attempt{ID: d.Request.ID, Step: 1, N: 1}, &engine.Effects{}, &engine.Outcome{})
	fmt.Fprintln(os.Stdout, "finished:", engine.CodeOf(err))
	return nil
}

// family is a server, a worker in another process that has a request, and
// one in this process that could take it over.
type family struct {
	child *rig.Child
	other *sink
	id    engine.ID
}

func newFamily(t *testing.T, cfg remote.ServerConfig) *family {
	t.Helper()
	cfg.App = "world"
	_, url := serve(t, localtest.New("disk").Open(t, engine.Options{App: "world"}), "unix", cfg)
	f := &family{child: rig.Again(t, "component", url), other: newSink()}
	f.child.Says("joined")
	eng, err := engine.Open(t.Context(), url, engine.Options{App: "world"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = eng.Close() })
	client, err := eng.Join(t.Context(), engine.Worker{Name: "client"}, newSink())
	if err != nil {
		t.Fatal(err)
	}
	r1 := tell(client, 1)
	f.id = r1.ID
	if _, err := client.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{r1}}); err != nil {
		t.Fatal(err)
	}
	f.child.Says("delivered")
	if _, err := eng.Join(t.Context(), engine.Worker{Name: "other", Types: hosting}, f.other); err != nil {
		t.Fatal(err)
	}
	return f
}

// moved waits until the request of the child is at the other worker, and
// logs how long it took.
func (f *family) moved(t *testing.T, fail func(pid int) error) {
	t.Helper()
	began := time.Now() //nolint:forbidigo // the test measures time
	if err := fail(f.child.PID()); err != nil {
		t.Fatal(err)
	}
	d := <-f.other.delivered
	t.Logf("moved after %v", time.Since(began)) //nolint:forbidigo // the test measures time
	if d.Request.ID != f.id || d.Attempts != 1 || d.Lost != 1 {
		t.Errorf("moved: %v with %d attempts, %d lost", d.Request.ID, d.Attempts, d.Lost)
	}
}

// TestKilledWorker: the work of a process that dies moves after the grace, and does
// not wait for the heartbeat timeout.
func TestKilledWorker(t *testing.T) {
	f := newFamily(t, remote.ServerConfig{Heartbeat: time.Hour})
	f.moved(t, system.Kill)
}

// TestStoppedWorker: a process that hangs is fenced after the heartbeat
// timeout, and nothing that it does when it wakes counts.
func TestStoppedWorker(t *testing.T) {
	f := newFamily(t, remote.ServerConfig{Heartbeat: 4 * time.Second}) // the others are to be heard on a busy machine
	f.moved(t, system.Pause)
	if _, err := fmt.Fprintln(f.child.In); err != nil {
		t.Fatal(err)
	}
	if err := system.Resume(f.child.PID()); err != nil {
		t.Fatal(err)
	}
	f.child.Says("finished: pawl: fenced")
}
