package explore

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/server/lines"
)

func TestStoryHidesMarks(t *testing.T) {
	if got := brief(args.WithMarks([]byte(`"2026"`), "Date")); got != `"2026"` {
		t.Errorf("the timeline shows %q", got)
	}
}

func TestStoryAddsNoGuessToAReport(t *testing.T) {
	s := story{doubts: []string{"a report"}, again: []*lines.Target{{}}}
	var text strings.Builder
	if s.write(&text, nil); text.String() != "\nhint: a report\n" {
		t.Errorf("the hints are %q", text.String())
	}
}
