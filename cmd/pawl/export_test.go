package main

import (
	"encoding/csv"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// exported returns the rows of pawl runs ls -o csv by their ids, each with its cells by their columns.
func exported(t *testing.T, url string, flags ...string) map[string]map[string]string {
	t.Helper()
	out, code := command(t, append([]string{"--engine", url, "runs", "ls", "-o", "csv"}, flags...)...)
	text, marked := strings.CutPrefix(out, "\ufeff")
	records, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if code != 0 || !marked || err != nil {
		t.Fatalf("exit code %d, %v: %s", code, err, out)
	}
	rows := map[string]map[string]string{}
	for _, record := range records[1:] {
		row := map[string]string{}
		for i, column := range records[0] {
			row[column] = record[i]
		}
		if rows[row["id"]] != nil {
			t.Errorf("the run %s is there twice", row["id"])
		}
		rows[row["id"]] = row
	}
	return rows
}

func TestExportKeepsTextAsText(t *testing.T) {
	s := openSubscriptions(t, freshEngine(t), "1.10")
	guarded := []string{"007", "1e5", "=1+1", "+49 30", "-2", "@SUM(A1)", "\tx", " =1", "＝1", "'x", "2027-01-02", "true", "SEPT2", "Mar-1", "$5", "#N/A"}
	want := []string{"ann", "a,b", `a "b"`, "a\nb", "Zoë", "東京", "market-1", "123e4567-e89b-12d3-a456-426614174000"}
	for _, id := range slices.Concat(guarded, want) {
		s.start(id, "bo")
	}
	for _, id := range guarded {
		want = append(want, "'"+id)
	}
	s.reaches(`waiting +24\n`, "invocations count")
	s.says("", "runs cancel subscription/ann --yes")
	s.reaches("ann", "runs ls --status canceled")
	rows := exported(t, s.url, "--values")
	if slices.Sort(want); !slices.Equal(slices.Sorted(maps.Keys(rows)), want) {
		t.Errorf("the ids are %q, want %q", slices.Sorted(maps.Keys(rows)), want)
	}
	if r := rows["ann"]; r["release"] != "'1.10" || r["labels"] != `{"customer":"bo"}` || r["input"] != `"bo"` || r["ended"] == "" {
		t.Errorf("the ended run is %q", r)
	}
	if n := len(exported(t, s.url, "--limit", "3")); n != 3 {
		t.Errorf("--limit 3 gives %d rows", n)
	}
	s.says("-w works only with", "runs ls -o csv -w")
	s.says("--values needs -o csv", "runs ls --values")
	s.says("use table, json, jsonl or id", "runs cancel subscription/Zoë -o csv")
}

// A spreadsheet that expects semicolons or tabs ignores the quotes, and begins a cell after each of those and each line break.
func TestExportHasNoFormulaAfterASeparator(t *testing.T) {
	s := openSubscriptions(t, freshEngine(t), "v1")
	ids := map[string]string{"a;=1+1": "a;'=1+1", "a\n@A1": "a\n'@A1", "a\t +1": "a\t' +1", `a;"-1`: `a;'"-1`, "a;'b": "a;''b", "a; b": "a; b"}
	for id := range ids {
		s.start(id, "bo;=1+1")
	}
	s.reaches(`waiting +6\n`, "invocations count")
	rows := exported(t, s.url, "--values")
	for id, cell := range ids {
		if row := rows[cell]; row["input"] != `"bo\u003b=1+1"` || row["labels"] != `{"customer":"bo\u003b=1+1"}` {
			t.Errorf("the run %q has the row %q", id, row)
		}
	}
}

func TestExportHasRunsThatChangeBetweenPages(t *testing.T) {
	s := openSubscriptions(t, freshEngine(t), "v1")
	const runs = 60
	for i := range runs {
		s.start("r"+strconv.Itoa(i), "ann")
	}
	s.reaches(`waiting +60\n`, "invocations count")
	var pages atomic.Int64
	shortPages := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		q := r.URL.Query()
		if q.Get("limit") == "10000" {
			q.Set("limit", "7")
		}
		if r.URL.RawQuery = q.Encode(); q.Has("cursor") && pages.Add(1) == 1 {
			for i := 0; i < runs; i += 3 { // they fill several pages at the top
				s.says("", "runs cancel --yes subscription/r"+strconv.Itoa(i))
			}
			s.reaches(`canceled +20\n`, "invocations count")
		}
		s.console.Config.Handler.ServeHTTP(w, r)
	}))
	defer shortPages.Close()
	if n := len(exported(t, shortPages.URL)); n != runs || pages.Load() < 5 || pages.Load() > 10 {
		t.Errorf("the export has %d of %d runs, from %d further pages", n, runs, pages.Load())
	}
}

func TestAdjacentWindowsHaveEachRunOnce(t *testing.T) {
	s := openSubscriptions(t, freshEngine(t), "v1")
	s.start("early", "ann")
	s.reaches(`waiting +1\n`, "invocations count")
	midnight := time.Now().Format(time.RFC3339Nano) //nolint:forbidigo // a time between two starts
	s.start("late", "ann")
	s.says("", "runs cancel subscription/early --yes")
	s.reaches("early", "runs ls --status canceled")
	for flags, want := range map[string]string{
		"--until": "early", "--since": "early late",
		"--by created --until": "early", "--by created --since": "late",
		"--by ended --until": "", "--by ended --since": "early",
	} {
		rows := exported(t, s.url, append(strings.Fields(flags), midnight)...)
		if got := strings.Join(slices.Sorted(maps.Keys(rows)), " "); got != want {
			t.Errorf("%s selects %q, want %q", flags, got, want)
		}
	}
	s.says("created or ended", "runs ls --by changed")
	s.says("needs ids, or a filter", "runs cancel --by created --yes")
}

func TestLabelsOfTheStartAreShown(t *testing.T) {
	s := openSubscriptions(t, freshEngine(t), "v1")
	ctx := s.app.Context(t.Context())
	for key, value := range map[string]string{"tenant": "acme", "customer": "unknown", "traceparent": "00-1-2-01"} {
		ctx = pawl.WithLabel(ctx, key, value)
	}
	succeeds(t, subscription.Start(ctx, "1", "ann").Err())
	s.reaches(`labels +customer=ann,? tenant=acme\n`, "runs show subscription/1")
	s.serves("/v1/invocations?only=runs", `"labels":{"customer":"ann","tenant":"acme"}`)
}
