//go:build systems

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/test/examples/flightsrun"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// A real Prometheus scrapes the demo. The query of each panel of the dashboard, and that of each
// alert without its threshold, returns a number; and the demo's parked flight raises its alert.
func TestDashboardAndAlerts(t *testing.T) {
	if _, err := exec.LookPath("prometheus"); err != nil {
		t.Skip("no Prometheus: run tools/needs")
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, files := t.TempDir(), filepath.Join(rig.Root(t), "deploy", "monitoring")
	o, err := parseFlags([]string{"--dir", filepath.Join(dir, "data")})
	must(err)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- stay(ctx, o) }()
	defer func() { stop(); must(<-ended) }()

	addrs, err := ports.Addresses(1)
	must(err)
	config, alerts := filepath.Join(dir, "prometheus.yml"), filepath.Join(files, "alerts.yml")
	must(os.WriteFile(config, fmt.Appendf(nil, `{global: {scrape_interval: 1s, evaluation_interval: 1s}, rule_files: [%q],
  scrape_configs: [{job_name: pawl, authorization: {credentials: %q}, static_configs: [{targets: [%q]}]}]}`, alerts, flightsrun.Key(o.console), o.console), 0o600))
	rig.Start(t, "Prometheus", nil, "prometheus", "--config.file", config, "--storage.tsdb.path", filepath.Join(dir, "series"),
		"--web.listen-address", addrs[0]).Line("ready to receive")

	queries := []string{
		`ALERTS{alertname="PawlNeedsAPerson"}`, `pawl_waiting_calls > 0`, `pawl_longest_wait_seconds > 1`,
		`pawl_step_work_seconds_sum{type="Flight",method="Fly"} > 0.1`, `pawl_step_errors_total > 0`,
	}
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	b, err := os.ReadFile(filepath.Join(files, "dashboard.json"))
	must(err)
	must(json.Unmarshal(b, &dashboard))
	for _, p := range dashboard.Panels {
		for _, target := range p.Targets {
			queries = append(queries, strings.NewReplacer("$job", "pawl", "$__rate_interval", "1m").Replace(target.Expr))
		}
	}
	b, err = os.ReadFile(alerts)
	must(err)
	rules := regexp.MustCompile(`expr: (.*) [<>] `).FindAllStringSubmatch(string(b), -1)
	for _, rule := range rules {
		queries = append(queries, rule[1])
	}
	if len(dashboard.Panels) == 0 || len(rules) != strings.Count(string(b), "- alert:") {
		t.Fatalf("found %d panels and %d rules: has their form changed?", len(dashboard.Panels), len(rules))
	}
	number, late := regexp.MustCompile(`"value":\[[\d.]+,"\d`), time.After(3*time.Minute)
	for _, q := range queries {
		for address := "http://" + addrs[0] + "/api/v1/query?query=" + url.QueryEscape(q); !number.MatchString(fetch(t, address)); {
			select {
			case <-late:
				t.Fatalf("%s returns no number: %s", q, fetch(t, address))
			case <-time.After(200 * time.Millisecond):
			}
		}
	}

	for _, args := range [][]string{{"check", "metrics"}, {"test", "rules", filepath.Join(files, "alerts_test.yml")}} {
		cmd := exec.CommandContext(ctx, "promtool", args...)
		cmd.Stdin = strings.NewReader(fetch(t, "http://"+o.console+"/metrics"))
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("promtool %v: %v\n%s", args, err, out)
		}
	}
}

func fetch(t *testing.T, address string) string {
	r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	r.Header.Set("Authorization", "Bearer "+flightsrun.Key(r.Host)) // Prometheus ignores it
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	b, _ := io.ReadAll(resp.Body)
	return string(b)
}
