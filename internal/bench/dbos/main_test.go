//go:build systems

package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func report(t *testing.T, o options) (r rounds.Report) {
	t.Helper()
	o.clients, o.keys, o.depth, o.ops, o.duration, o.json = 2, 3, 2, 20, time.Second, true
	o.job = cmp.Or(o.job, "counter")
	var out bytes.Buffer
	if err := run(t.Context(), &o, &out); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(out.Bytes(), &r); err != nil {
		t.Fatalf("%v: %s", err, out.String())
	}
	return r
}

func TestSmoke(t *testing.T) {
	for _, store := range []string{"sqlite", "postgres"} {
		t.Run(store, func(t *testing.T) {
			r := report(t, options{store: store, rounds: 2})
			if len(r.Figures) != 2 || r.Figures[0].System != "dbos/"+store || r.Figures[0].Ops != 40 || r.Figures[1].P50 == 0 {
				t.Errorf("%+v", r)
			}
		})
	}
}

func TestOrder(t *testing.T) {
	if r := report(t, options{job: "order", store: "sqlite", rounds: 1}); r.Figures[0].Job != "order" || r.Figures[0].Ops != 20 {
		t.Errorf("%+v", r)
	}
}

func TestBeside(t *testing.T) {
	t.Chdir("../../..") // the module of the command pawl
	defer rig.Clean()
	r := report(t, options{store: "sqlite", rounds: 1, beside: rig.Pawl(t)})
	if len(r.Figures) != 3 || r.Figures[0].System != "pawl" || r.Figures[0].Ops != 20 || r.Figures[0].CPUPerOp == 0 {
		t.Errorf("%+v", r)
	}
	if len(r.Ratios) != 2 || r.Ratios[0].Against != "dbos/sqlite" || r.Ratios[0].P50 == 0 || r.Ratios[1].Against != "bare flush" {
		t.Errorf("%+v", r.Ratios)
	}
}
