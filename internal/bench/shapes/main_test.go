//go:build systems || peers

package main

import (
	"bytes"
	"encoding/json"
	"math"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/bench/internal/shape"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

func TestMain(m *testing.M) {
	spawn.Main(roles())
	m.Run()
}

func report(t *testing.T, o options) (all map[string]figure) {
	t.Helper()
	o.language, o.keep, o.period, o.json = "go", time.Second, 30*time.Millisecond, true
	var out bytes.Buffer
	if err := o.run(t.Context(), &out); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(out.Bytes(), &all); err != nil {
		t.Fatalf("%v: %s", err, &out)
	}
	return all
}

func TestAllSidesCompleteDocuments(t *testing.T) {
	all := report(t, options{shapes: "document", sides: "pawl,encrypted,dbos,embedded", periods: 2, beside: 30 * time.Millisecond})
	if len(all) != 12 {
		t.Fatalf("want four sides, each with two periods and the orders beside: %v", all)
	}
	first, ours, theirs := all["document / pawl, period 1"], all["document / pawl, period 2"], all["document / dbos, period 2"]
	if ours.WAL == 0 || theirs.WAL == 0 || theirs.Lead != ours.PerS/theirs.PerS {
		t.Errorf("want the WAL of both sides, and the ratio of their rates: %v", all)
	}
	if ours.ToFirst != ours.PerS/first.PerS {
		t.Errorf("want the ratio to the first period: %v", all)
	}
}

// In so short a period, each client has one run.
func TestMixedCountsOrdersAndDocuments(t *testing.T) {
	f := report(t, options{shapes: "mixed", sides: "pawl", periods: 1})["mixed / pawl"]
	perRun := float64(100*shape.Order.Payload()+10*shape.Document.Payload()) / 110
	if math.Abs(f.RunWAL/f.WAL-perRun) > 1 || f.SecondP99 == 0 || f.Slowest < f.SecondP99 {
		t.Errorf("want %.0f bytes of payload for a run, and the durations of the documents: %v", perRun, f)
	}
}

func TestCallsAreTimed(t *testing.T) {
	if f := report(t, options{shapes: "lone-call", sides: "pawl", periods: 1})["lone-call / pawl"]; f.P50 == 0 || f.RunWAL == 0 {
		t.Errorf("want the time and the WAL of a call: %v", f)
	}
}
