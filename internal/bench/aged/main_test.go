//go:build systems

package main

import (
	"bytes"
	"encoding/json"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

func TestMain(m *testing.M) {
	spawn.Main(roles())
	m.Run()
}

func TestAllSidesCompleteOrders(t *testing.T) {
	p, err := servers.StartPostgres(t.Context(), "", "max_connections=200")
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	o := options{age: age{ended: 100, waiting: 15}, languages: "go", postgres: p.URL(), rounds: 1, duration: 30 * time.Millisecond, json: true}
	var out bytes.Buffer
	if err := o.run(t.Context(), &out); err != nil {
		t.Fatal(err)
	}
	var r rounds.Report
	if err := json.Unmarshal(out.Bytes(), &r); err != nil || len(r.Figures) != 6 {
		t.Fatalf("want three sides of two jobs: %v: %s", err, &out)
	}
	for _, f := range r.Figures {
		if f.Ops < workers {
			t.Errorf("%s with %s: %d orders from %d workers", f.Job, f.System, f.Ops, workers)
		}
	}
	conn, err := pgx.Connect(t.Context(), "postgres://postgres@"+p.Addr()+"/"+prefix+"dbos_go")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	var waiting int
	if err := conn.QueryRow(t.Context(), `SELECT count(*) FROM dbos.workflow_status WHERE status = 'PENDING'`).Scan(&waiting); err != nil || waiting != 16 {
		t.Errorf("DBOS has %d waiting runs, want the original and 15 copies: %v", waiting, err)
	}
}
