package ring

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"
)

// Each look lists its holders as TRANSACTION:XMIN. The table's data have ended before the first look, whose Xmax is 10.
func TestATableWaitsForOlderSnapshots(t *testing.T) {
	for name, looks := range map[string][]string{
		"nobody has a snapshot":                       {""},
		"a dump":                                      {"a:5", "a:5", "a:5", ""},
		"a later snapshot delays nothing":             {"a:5", "a:5 b:12", "b:12"},
		"a worker imports the snapshot":               {"a:5", "b:5", "b:5", ""},
		"the worker exports it again":                 {"a:5", "b:5", "b:5", "c:5", ""},
		"a transaction takes a new snapshot":          {"a:5", "a:8", "a:11"},
		"queries beside an idle writer with the id 5": {"a:5 b:5", "c:5 d:5", "e:5 f:5"},
	} {
		for _, base := range []uint32{100, math.MaxUint32 - 7} {
			var s Snapshots
			for i, text := range looks {
				look := Look{Xmax: base + 10 + uint32(i)*5}
				for word := range strings.FieldsSeq(text) {
					h := Holder{Transaction: word[:1]}
					fmt.Sscan(word[2:], &h.Xmin)
					h.Xmin += base
					look.Holders = append(look.Holders, h)
				}
				isLast := i == len(looks)-1
				got := s.Unneeded([]string{"t"}, look, time.Unix(int64(i), 0))["t"]
				if holders, since := s.Longest(); got != isLast || (holders == nil) != isLast || !isLast && since.Unix() != 0 {
					t.Errorf("%s: look %d gives %v, and waits for %v since %v", name, i, got, holders, since)
				}
			}
		}
	}
}

func TestAWrittenTableWaitsAnew(t *testing.T) {
	var s Snapshots
	later := Look{Xmax: 20, Holders: []Holder{{Transaction: "b", Xmin: 15}}}
	s.Unneeded([]string{"t"}, Look{Xmax: 10}, time.Time{})
	if s.Unneeded(nil, Look{}, time.Time{}); s.Unneeded([]string{"t"}, later, time.Time{})["t"] {
		t.Error("the table is truncated under a snapshot that has seen its new rows")
	}
}
