package report

import (
	"maps"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestTheFilterOfACauseSelectsItsCount(t *testing.T) {
	for _, c := range []struct{ given, want map[string]int }{
		{map[string]int{"ship": 12, "": 4}, map[string]int{"": 16}},
		{map[string]int{"ship/all": 12, "ship/*": 4}, map[string]int{"": 16}},
		{map[string]int{"ship": 12, "shipped": 1, "mail/*": 4}, map[string]int{"ship": 12, "shipped": 1, "mail/*": 4}},
	} {
		var causes []*RunsOfCause
		for at, n := range c.given {
			causes = append(causes, &RunsOfCause{Cause: "c", Status: engine.StatusRetrying, At: at, Count: n})
		}
		got := map[string]int{}
		for _, x := range MostUrgent(causes) {
			got[x.At] = x.Count
		}
		if !maps.Equal(got, c.want) {
			t.Errorf("the counts by step are %v, want %v", got, c.want)
		}
	}
}
