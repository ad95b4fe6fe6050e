package main

import (
	"os"
	"slices"
	"strings"
	"testing"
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

func TestHeadlineTakesRowsOfTables(t *testing.T) {
	for _, h := range headline {
		for _, key := range []string{h.one, h.many} {
			if !slices.ContainsFunc(tableNamed(h.table).rows, func(r row) bool { return r.key == key }) {
				t.Errorf("the table %s has no row %q", h.table, key)
			}
		}
	}
}

func TestPeersTakeRowsOfTables(t *testing.T) {
	for _, p := range peers {
		for _, key := range append(p.theirs[:], p.ours[:]...) {
			if key != "" && !slices.ContainsFunc(tableNamed(p.table).rows, func(r row) bool { return r.key == key }) {
				t.Errorf("the table %s has no row %q", p.table, key)
			}
		}
	}
}

func TestReportsBecomeATable(t *testing.T) {
	taken := samples{}
	for _, p50 := range []string{"9000", "1234", "0.5"} {
		err := taken.read("--flag", []byte(`{"p50_us": `+p50+`} {"ops_per_s": 1234567, "after": {"rss_mib": 48.04},
			"figures": [{"job": "add", "system": "theirs", "p50_us": 0.037, "cpu_us_per_op_of": {"server": 9}}], "bytes_per_op": {"theirs": {"wal": 4217}},
			"ratios": [{"job": "add", "system": "ours", "against": "theirs", "ops_ratio": 2.5}]}`))
		if err != nil {
			t.Fatal(err)
		}
	}
	example := &table{
		name:    "example",
		columns: []column{p50, p99, calls, {"memory", "rss_mib"}, {"WAL", "wal"}, {"ours", "ops_ratio"}, {"server", "cpu_us_of_server"}},
		rows:    []row{{"a", "--flag"}, {"b", "--flag / after"}, {"c", "--flag / add / theirs"}},
	}
	figures, err := example.medians(taken)
	got := results{"example": {Machine: "one abacus", Method: "`count`", Figures: figures}}.table(example)
	want := `|  | p50 | calls/s | memory | WAL | ours | server |
| --- | ---: | ---: | ---: | ---: | ---: | ---: |
| a | 1.23 ms | 1,230,000 |  |  |  |  |
| b |  |  | 48 MiB |  |  |  |
| c | 37 ns |  |  | 4,220 B | 2.5 x | 9 us |

Method: ` + "`count`. Machine: one abacus.\n"
	if got != want || err != nil {
		t.Errorf("got (%v)\n%s\nwant\n%s", err, got, want)
	}
	example.rows[0].key = "renamed"
	if _, err := example.medians(taken); err == nil {
		t.Error("a row without a figure is accepted")
	}
}

func TestRatioStandsInForARow(t *testing.T) {
	example := &table{
		name: "example", columns: []column{rate, factor},
		rows: []row{{"", "ours"}, {"theirs", "theirs"}}, against: map[string]string{"theirs": "ours"},
	}
	figures := map[string]figure{"ours": {"ops_per_s": 500}, "theirs": {"ops_per_s": 200}}
	got := results{"example": {Figures: figures}}.table(example)
	if !strings.Contains(got, "| theirs | 200 | 2.5 x |") || strings.Contains(got, "500") || len(figures["theirs"]) != 1 {
		t.Errorf("the table is\n%s\nand the figures are %v", got, figures)
	}
}
