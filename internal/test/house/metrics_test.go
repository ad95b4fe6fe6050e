package house

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

var metricInCode = regexp.MustCompile(`= desc\("(\w+)", "[^"]+"(?:, (.*))?\)`)

// The pages of the queue and the mesh have a row for each metric of their collectors, with its labels, and for no other.
func TestPagesListTheMetrics(t *testing.T) {
	for part, collector := range map[string]string{"queue": "queue/replica/gauges/gauges.go", "mesh": "mesh/gauges/gauges.go"} {
		page := "docs/parts/" + part + ".md"
		text, metrics := read(t, page), metricInCode.FindAllStringSubmatch(read(t, collector), -1)
		if rows := strings.Count(text, "\n| `pawl_"+part+"_"); rows == 0 || rows != len(metrics) {
			t.Errorf("%s lists %d metrics, and %s has %d", page, rows, collector, len(metrics))
		}
		for _, m := range metrics {
			row := fmt.Sprintf("| `pawl_%s_%s` | %s |", part, m[1], strings.ReplaceAll(m[2], `"`, "`"))
			if row = strings.Join(strings.Fields(row), " "); !strings.Contains(text, row) {
				t.Errorf("%s lacks the row %s", page, row)
			}
		}
	}
}
