//go:build peers

package main

import (
	"bytes"
	"encoding/json"
	"testing"
	"time"

	"github.com/pawl-go/pawl/bench/rounds"
	"github.com/pawl-go/pawl/internal/testkit/rig"
)

func TestBeside(t *testing.T) {
	if _, err := program(); err != nil {
		t.Skip(err)
	}
	t.Chdir("../..") // the module of the command pawl
	defer rig.Clean()
	for job, sides := range map[string]int{"counter": 3, "order": 4} {
		o := options{job: job, dir: t.TempDir(), beside: rig.Pawl(t), clients: 2, keys: 3, rounds: 1, ops: 6, duration: time.Second, json: true}
		var out bytes.Buffer
		if err := run(t.Context(), &o, &out); err != nil {
			t.Fatal(err)
		}
		var r rounds.Report
		if err := json.Unmarshal(out.Bytes(), &r); err != nil || len(r.Figures) != sides {
			t.Fatalf("%s: %v: %s", job, err, &out)
		}
		for _, f := range r.Figures {
			if f.Ops != 6 || f.P50 == 0 {
				t.Errorf("%s: %+v", job, f)
			}
		}
	}
}
