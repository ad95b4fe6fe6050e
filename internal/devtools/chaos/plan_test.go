package chaos

import (
	"encoding/json"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

const small = `
nodes:
- {name: a, processes: [{name: p, run: [x, "${DIR}/$1"]}]}
- {name: b, processes: [{name: q, run: [x]}]}
- {name: c, spared: true, processes: [{name: r, run: [x]}]}
works: http://here
failures: [{kind: pair, count: 20}, {kind: all, count: 3}]
`

func parse(text string) (*Plan, error) {
	return Parse([]byte(text), func(name string) (string, bool) { return "d", name == "DIR" })
}

func TestMistakes(t *testing.T) {
	for _, tc := range [][3]string{
		{"works:", "work:", "line 6"},
		{"works: http://here", "", "works is missing"},
		{"http://here", "curl here", "as a list"},
		{"DIR", "HOMME", "${HOMME} has no value"},
		{"name: b", "name: a", "its own name"},
		{"run: [x]", "run: []", "run: [COMMAND"},
		{"pair", "two", "not one of"},
		{"20", "0", "a count from 1"},
		{"20", "1, nodes: [a]", "too few"},
		{"20", "1, nodes: [z]", "unknown"},
		{"works:", "signs: {agreed: (}\nworks:", "signs"},
	} {
		if _, err := parse(strings.Replace(small, tc[0], tc[1], 1)); err == nil || !strings.Contains(err.Error(), tc[2]) {
			t.Errorf("%q: %v", tc, err)
		}
	}
}

func TestPlanOfTheGuide(t *testing.T) {
	guide, _ := os.ReadFile("../../../docs/operate/chaos.md")
	if _, err := parse(strings.TrimPrefix(strings.Split(string(guide), "```")[1], "yaml")); err != nil {
		t.Error(err)
	}
}

func TestSeedDecidesBlows(t *testing.T) {
	p, err := parse(small)
	if err != nil || p.Nodes[0].Processes[0].Run[1] != "d/$1" {
		t.Fatalf("%+v, %v", p, err)
	}
	blows := p.Blows(1)
	if len(blows) != 23 || !reflect.DeepEqual(blows, p.Blows(1)) || reflect.DeepEqual(blows, p.Blows(2)) {
		t.Errorf("%+v", blows)
	}
	for _, b := range blows {
		if !slices.Equal(slices.Sorted(slices.Values(b.Nodes)), []string{"a", "b"}) {
			t.Errorf("%+v", b)
		}
	}
}

func TestPhases(t *testing.T) {
	at := func(ms ...int64) (times []time.Time) {
		for _, n := range ms {
			times = append(times, time.UnixMilli(n))
		}
		return times
	}
	for want, o := range map[Failure]outage{
		{Detection: 10, Agreement: 30, Recovery: 60}: {detections: at(10, 30), agreements: at(20, 40, 101)},
		{Agreement: 20, Recovery: 80}:                {detections: at(101), agreements: at(20)},
		{Detection: 30, Recovery: 70}:                {detections: at(30), agreements: at(20)},
	} {
		var got Failure
		o.began = time.UnixMilli(0)
		if (&watch{outage: &o}).end(time.UnixMilli(100), &got); got != want {
			t.Errorf("%+v, want %+v", got, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(small)
	f.Fuzz(func(_ *testing.T, text string) {
		if p, err := parse(text); err == nil {
			p.Blows(1)
			newWatch(p.Signs)
		}
	})
}

func FuzzFailure(f *testing.F) {
	f.Add([]byte(`["one","a",true,1,2,3,4,5,6]`))
	f.Fuzz(func(t *testing.T, b []byte) {
		var first, second Failure
		if json.Unmarshal(b, &first) != nil {
			return
		}
		if b, _ = json.Marshal(first); json.Unmarshal(b, &second) != nil || first != second {
			t.Errorf("%+v became %+v", first, second)
		}
	})
}
