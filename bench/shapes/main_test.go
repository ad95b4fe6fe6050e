//go:build systems

package main

import (
	"bytes"
	"encoding/json"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/testkit/spawn"
)

func TestMain(m *testing.M) {
	spawn.Main(roles())
	m.Run()
}

func TestAllSidesCompleteDocuments(t *testing.T) {
	o := options{shapes: "document", sides: "pawl,encrypted,dbos,embedded", language: "go", keep: time.Second, period: 30 * time.Millisecond, periods: 2, beside: 30 * time.Millisecond, json: true}
	var out bytes.Buffer
	if err := o.run(t.Context(), &out); err != nil {
		t.Fatal(err)
	}
	var all map[string]figure
	if err := json.Unmarshal(out.Bytes(), &all); err != nil || len(all) != 8 {
		t.Fatalf("want four sides of two jobs: %v: %s", err, &out)
	}
	if ours, theirs := all["document / pawl"], all["document / dbos"]; ours.WAL == 0 || theirs.WAL == 0 || theirs.Lead != ours.PerS/theirs.PerS {
		t.Errorf("want the WAL of both sides, and the ratio of their rates: %s", &out)
	}
}
