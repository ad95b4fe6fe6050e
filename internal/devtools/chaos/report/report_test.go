package report

import (
	"encoding/json"
	"encoding/xml"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/devtools/chaos"
)

func TestFormatsAgree(t *testing.T) {
	runs := []chaos.Result{{Seed: 1, Name: "<b>"}, {Seed: 2, Name: "<b>"}}
	for i := range 100 {
		runs[i%2].Failures = append(runs[i%2].Failures, chaos.Failure{Kind: chaos.One, Nodes: "a", Leader: i >= 90, Detection: 1000, Recovery: 10 * i})
	}
	dir := t.TempDir()
	if err := Of(runs...).Write(dir); err != nil {
		t.Fatal(err)
	}
	read := func(name string) []byte { b, _ := os.ReadFile(filepath.Join(dir, name)); return b }
	var r Report
	if err := json.Unmarshal(read("report.json"), &r); err != nil {
		t.Fatal(err)
	}
	if g := r.Group(chaos.One); g.All.Outage != (Spread{1000, 1500, 1495, 1980, 1990}) || g.Leader.Outage.Min != 1900 || g.Others.Count != 90 {
		t.Errorf("%+v", g)
	}
	for name, between := range map[string]string{"report.md": " | ", "report.html": "</td><td>"} {
		for _, want := range []string{"Outage;1.5 s;1.5 s;1 s;1.98 s;1.99 s", "seed 2, no. 50: a;1 s;0 ms;990 ms", "No invariants were checked"} {
			if !strings.Contains(string(read(name)), strings.ReplaceAll(want, ";", between)) {
				t.Errorf("%s lacks %q", name, want)
			}
		}
	}
	if html := string(read("report.html")); strings.Contains(html, "<b>") || strings.Contains(html, "%!") {
		t.Errorf("the name is not escaped, or a format is wrong:\n%s", html)
	}
	for name, mark := range map[string]string{"report-one-1.svg": "h1", "report-one-2.svg": "h0"} {
		if err := xml.Unmarshal(read(name), new(any)); err != nil || strings.Count(string(read(name)), mark) < 100 {
			t.Errorf("%s: %v\n%s", name, err, read(name))
		}
	}
}

func TestViolationsDoNotCancel(t *testing.T) {
	run := func(got int) chaos.Result {
		return chaos.Result{Invariants: []chaos.Invariant{{Name: "Sum", Got: got, Want: 5}}}
	}
	if r := Of(run(4), run(6)); !r.Bad() || !strings.Contains(r.Verdict(), "does not hold: Sum") {
		t.Error(r.Verdict())
	}
	if r := Of(run(5), chaos.Result{Error: "late"}); !r.Bad() || !strings.Contains(r.Verdict(), "1 of 2 runs") {
		t.Error(r.Verdict())
	}
}
