package main

import (
	"bytes"
	"encoding/json"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

func TestMain(m *testing.M) {
	spawn.Main(roles())
	m.Run()
}

func TestReportHasARowForEachLoad(t *testing.T) {
	if testing.Short() {
		t.Skip("starts processes")
	}
	var out bytes.Buffer
	o := options{on: "local", times: "3", duration: 50 * time.Millisecond, json: true}
	if err := o.run(t.Context(), &out); err != nil {
		t.Fatal(err)
	}
	var rows map[string]figure
	err := json.Unmarshal(out.Bytes(), &rows)
	if _, flooded := rows["local, 3 times"]; err != nil || !flooded || rows["local, steady"].Ended == 0 {
		t.Errorf("want a steady rate and a load (%v): %s", err, &out)
	}
}
