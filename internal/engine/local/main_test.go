package local

import (
	"context"
	"fmt"
	"os"
	"testing"

	"go.uber.org/goleak"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

func TestMain(m *testing.M) {
	spawn.Main(spawn.Roles{"count": countForEver})
	goleak.VerifyTestMain(m)
}

// countForEver adds one to a counter, call by call, and prints each value once
// it is committed. Its argument is the URL of the engine.
func countForEver(args []string) error {
	e, err := engine.Open(context.Background(), args[0], engine.Options{App: "test"})
	if err != nil {
		return err
	}
	p := newProbe()
	s, err := e.Join(context.Background(), engine.Worker{Name: "c", Types: []engine.Type{{Name: "A", Indexes: []engine.Index{{Name: "n", Fields: []string{"n"}}}}}}, p)
	if err != nil {
		return err
	}
	a := engine.Actor{Type: "A", ID: "1"}
	n := 0
	v, ok, err := s.Lookup(context.Background(), a, engine.Key{Field: "n"})
	if err != nil {
		return err
	}
	if ok {
		fmt.Sscan(string(v), &n)
	}
	fmt.Fprintln(os.Stdout, "begins", n)
	for {
		n++
		r := call(s, "A", "1")
		if _, err := s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{r}}); err != nil {
			return err
		}
		at, err := s.Finish(attempt(r, 1), &engine.Effects{Writes: []engine.Write{put("n", fmt.Sprint(n))}}, value(fmt.Sprint(n)))
		if err != nil {
			return err
		}
		if err := s.Wait(context.Background(), at); err != nil {
			return err
		}
		fmt.Fprintln(os.Stdout, n)
		p.mu.Lock()
		p.deliveries = nil
		clear(p.responses)
		p.mu.Unlock()
	}
}
