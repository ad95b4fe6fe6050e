package v1

import (
	"testing"

	"github.com/pawl-go/pawl/internal/report"
)

func TestLabelsOfMetricsHaveNoControlCharacters(t *testing.T) {
	if got := methodLabels(&report.MethodStats{Type: "A\x1b[2J", Method: "m\r\n\xff"}); got != `type="A\\x1b[2J",method="m\\r\n\\xff"` {
		t.Errorf("%q", got)
	}
}
