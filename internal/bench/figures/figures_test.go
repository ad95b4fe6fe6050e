package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/rounds"
)

func TestPagesShowTheData(t *testing.T) {
	all, err := load("../../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range pages {
		text, err := os.ReadFile("../../../" + page)
		if err != nil {
			t.Fatal(err)
		}
		if want, err := all.fill(string(text)); err != nil || want != string(text) {
			t.Errorf("%s differs from %s (%v): go run ./internal/bench/figures --render", page, dataFile, err)
		}
		for _, table := range tables {
			if page == pages[0] && !strings.Contains(string(text), "<!-- figures: "+table.name+" -->") {
				t.Errorf("%s lacks the table %s", page, table.name)
			}
		}
	}
}

func TestHeadlinesTakeRowsOfTables(t *testing.T) {
	for _, e := range headlines {
		table := tableNamed(e.table)
		if table.runs != leastRuns || !slices.ContainsFunc(table.rows, func(r row) bool { return r.key == e.key }) {
			t.Errorf("the table %s has no row %q of three runs", e.table, e.key)
		}
	}
}

func TestEachTableHasThreeRunsOrSaysSo(t *testing.T) {
	for _, table := range tables {
		own := 1
		_, rest, _ := strings.Cut(table.command, "--rounds ")
		_, _ = fmt.Sscan(rest, &own) // without the flag it stays 1
		runs := own * max(table.runs, 1)
		if runs < leastRuns != strings.HasSuffix(table.method(), "a single run") || table.seconds == 0 {
			t.Errorf("the table %s has %d runs, which take %d s, and the method %s", table.name, runs, table.seconds, table.method())
		}
	}
}

func TestRatesHaveLongRoundsWithMemoryAndP99(t *testing.T) {
	for _, table := range tables {
		has := func(suffix string) bool {
			return slices.ContainsFunc(slices.Concat(table.columns, table.details), func(c column) bool { return strings.HasSuffix(c.measure, suffix) })
		}
		if !has(rate.measure) {
			continue
		}
		round, err := time.ParseDuration(regexp.MustCompile(`--(?:period|duration) (\S+)`).FindStringSubmatch(table.command)[1])
		if err != nil || round < 10*time.Second {
			t.Errorf("the table %s has rounds of %v (%v)", table.name, round, err)
		}
		if !has(p99.measure) || !has("_mib") {
			t.Errorf("the table %s lacks the p99 or the memory", table.name)
		}
	}
}

func TestReportsBecomeATable(t *testing.T) {
	example := &table{
		name:    "example",
		columns: []column{p50, p99},
		details: []column{rate, {"memory", "rss_mib"}, {"WAL", "wal_bytes"}, {"server", "cpu_us_of_server"}},
		rows:    []row{{"a", "--flag"}, {"b", "--flag / after"}, {"c", "--flag / add / theirs"}},
	}
	taken := samples{}
	for runs, p50 := range []string{"9000", "500", "1234"} {
		if _, err := taken.shownBy(example, leastRuns); err == nil {
			t.Errorf("figures of %d runs are accepted", runs)
		}
		err := taken.read("--flag", []byte(`{"p50_us": `+p50+`} {"ops_per_s": 123456, "after": {"rss_mib": 48.04},
			"round_figures": [{"job": "add", "system": "theirs", "p50_us": 0.037, "wal_bytes": 4217, "cpu_us_of_server": 9}]}`))
		if err != nil {
			t.Fatal(err)
		}
	}
	figures, err := taken.shownBy(example, leastRuns)
	got := results{"example": {Method: "count", Figures: figures}}.table(example)
	want := `|  | p50 | per second | memory | WAL | server |
| --- | ---: | ---: | ---: | ---: | ---: |
| a | 1.23 ms (0.5–9) | 123,000 |  |  |  |
| b |  |  | 48 MiB |  |  |
| c | 37 ns (37–37) |  |  | 4,220 B | 9 us |

Method: count.
`
	if got != want || err != nil {
		t.Errorf("got (%v)\n%s\nwant\n%s", err, got, want)
	}
}

func TestEachRoundIsARun(t *testing.T) {
	side := func(name string, rates ...float64) rounds.Side {
		return rounds.Side{Name: name, Do: func(context.Context) (f rounds.Figure, _ error) {
			f.OpsPerS, rates = rates[0], rates[1:]
			return f, nil
		}}
	}
	part, err := rounds.Run(t.Context(), "", []rounds.Job{{Name: "add", Sides: []rounds.Side{side("ours", 20, 90, 80), side("theirs", 10, 30, 20)}}}, 3, nil)
	if err != nil {
		t.Fatal(err)
	}
	report, taken := rounds.Report{}, samples{}
	report.Add("disk, ", part)
	out, err := json.Marshal(report)
	if err := errors.Join(err, taken.read("", out)); err != nil {
		t.Fatal(err)
	}
	if got, want := taken["disk, add / theirs"].showWithRange(rate), "20 (10–30)"; got != want {
		t.Errorf("the rate is %q, want %q", got, want)
	}
}

func TestPagesNameTheirCommits(t *testing.T) {
	all := results{}
	for _, table := range tables {
		all[table.name] = result{origin: origin{Commit: "c0ffee"}, Figures: samples{}}
	}
	for _, late := range []string{"c0ffee", "decaf"} {
		all["restate"] = result{origin: origin{Commit: late}, Figures: samples{}}
		for _, page := range []string{all.headline(), all.origins() + all.table(tableNamed("restate")) + all.table(tableNamed("calls"))} {
			if strings.Count(page, "c0ffee") != 1 || strings.Count(page, late) != 1 || strings.Contains(page, "several commits") != (late == "decaf") {
				t.Errorf("with Restate's table from %s, a page has:\n%s", late, page)
			}
		}
	}
}
