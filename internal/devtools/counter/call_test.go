//go:build systems

package counter_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/counter"
)

func TestCallSmoke(t *testing.T) {
	for _, o := range []counter.CallOptions{
		{Durability: "process"},
		{Durability: "process", Clients: 8, Keys: 20},
		{Durability: "disk", Clients: 8, Keys: 20, Depth: 3},
		{Durability: "process", Clients: 3, Keys: 2, Depth: 2, Ops: 100},
	} {
		o.Duration, o.Dir = 100*time.Millisecond, t.TempDir()
		r, err := counter.Call(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		if r.Ops == 0 || r.P50 == 0 || r.ProbeOpsPerS == 0 || r.FlushP50 == 0 {
			t.Errorf("%+v", r)
		}
		t.Logf("%s, %d clients, %d deep: %.0f/s, p50 %v us, %d bytes", o.Durability, r.Clients, r.Depth, r.OpsPerS, r.P50, r.ProbeBytes)
	}
}

func TestOrderSmoke(t *testing.T) {
	r, err := counter.Call(t.Context(), counter.CallOptions{Job: counter.JobOrder, ActionsOnly: true, Durability: "disk", Clients: 2, Ops: 10, Dir: t.TempDir()})
	if err != nil || r.Ops != 10 {
		t.Errorf("%+v, %v", r, err)
	}
}

func TestWarmUpShowsProgressAndEnds(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var last string
	_, err := counter.Call(ctx, counter.CallOptions{Durability: "disk", Keys: 1_000_000, NoProbe: true, Dir: t.TempDir(), Progress: func(what string, _ float64, _ int64) {
		last = what
		stop()
	}})
	if !errors.Is(err, context.Canceled) || last != "warm-up" {
		t.Errorf("it ends with %v during %q", err, last)
	}
}

func TestCallRefusesADurability(t *testing.T) {
	if _, err := counter.Call(t.Context(), counter.CallOptions{Durability: "hope"}); err == nil {
		t.Error("no error")
	}
}
