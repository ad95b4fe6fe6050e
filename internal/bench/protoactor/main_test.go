//go:build systems

package main

import (
	"bytes"
	"encoding/json"
	"os"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/bench/messages"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

func TestMain(m *testing.M) {
	spawn.Main(messages.Roles(systems()))
	os.Exit(m.Run())
}

func TestSmoke(t *testing.T) {
	o := options{json: true}
	o.Rounds, o.Duration = 1, 20*time.Millisecond
	var out bytes.Buffer
	if err := run(t.Context(), &o, &out); err != nil {
		t.Fatal(err)
	}
	var r rounds.Report
	if err := json.Unmarshal(out.Bytes(), &r); err != nil || len(r.Figures) != 3*7+5+2 {
		t.Errorf("%v: %s", err, out.String())
	}
}
