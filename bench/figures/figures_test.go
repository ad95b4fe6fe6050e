package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/bench/rounds"
)

func TestPagesShowTheData(t *testing.T) {
	all, err := load("../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range pages {
		text, err := os.ReadFile("../../" + page)
		if err != nil {
			t.Fatal(err)
		}
		if want, err := all.fill(string(text)); err != nil || want != string(text) {
			t.Errorf("%s differs from %s (%v): go run ./bench/figures --render", page, dataFile, err)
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
		for _, key := range []string{e.one, e.many} {
			if !slices.ContainsFunc(tableNamed(e.table).rows, func(r row) bool { return r.key == key }) {
				t.Errorf("the table %s has no row %q", e.table, key)
			}
		}
	}
}

func TestEachTableHasThreeRuns(t *testing.T) {
	for _, table := range tables {
		own := 1
		_, rest, _ := strings.Cut(table.command, "--rounds ")
		_, _ = fmt.Sscan(rest, &own) // without the flag it stays 1
		if runs := own * max(table.runs, 1); runs < leastRuns || table.seconds == 0 {
			t.Errorf("the table %s has %d runs, which take %d s", table.name, runs, table.seconds)
		}
	}
}

func TestReportsBecomeATable(t *testing.T) {
	example := &table{
		name:    "example",
		columns: []column{p50, p99},
		details: []column{calls, {"memory", "rss_mib"}, {"WAL", "wal"}, {"server", "cpu_us_of_server"}},
		rows:    []row{{"a", "--flag"}, {"b", "--flag / after"}, {"c", "--flag / add / theirs"}},
	}
	taken := samples{}
	for runs, p50 := range []string{"9000", "500", "1234"} {
		if _, err := taken.shownBy(example, leastRuns); err == nil {
			t.Errorf("figures of %d runs are accepted", runs)
		}
		err := taken.read("--flag", []byte(`{"p50_us": `+p50+`} {"ops_per_s": 123456, "after": {"rss_mib": 48.04}, "bytes_per_op": {"theirs": {"wal": 4217}},
			"round_figures": [{"job": "add", "system": "theirs", "p50_us": 0.037, "cpu_us_per_op_of": {"server": 9}}]}`))
		if err != nil {
			t.Fatal(err)
		}
	}
	figures, err := taken.shownBy(example, leastRuns)
	got := results{"example": {Method: "count", Figures: figures}}.table(example)
	want := `|  | p50 | calls/s | memory | WAL | server |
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
	for c, want := range map[column]string{rate: "20 (10–30)", factor: "3 x (2–4)"} {
		if got := taken["disk, add / theirs"].showWithRange(c); got != want {
			t.Errorf("%s is %q, want %q", c.title, got, want)
		}
	}
}

func TestPagesNameTheirCommits(t *testing.T) {
	all := results{}
	for _, table := range tables {
		all[table.name] = result{origin: origin{Commit: "c0ffee"}, Figures: samples{}}
	}
	for _, late := range []string{"c0ffee", "decaf"} {
		all["kafka"] = result{origin: origin{Commit: late}, Figures: samples{}}
		for _, page := range []string{all.headline(), all.origins() + all.table(tableNamed("kafka")) + all.table(tableNamed("mesh"))} {
			if strings.Count(page, "c0ffee") != 1 || strings.Count(page, late) != 1 || strings.Contains(page, "several commits") != (late == "decaf") {
				t.Errorf("with Kafka's table from %s, a page has:\n%s", late, page)
			}
		}
	}
}
