package webhook

import (
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/report"
)

func TestAFaultThatLastsIsAnnounced(t *testing.T) {
	a, causes, now := &announcer{Config: &Config{App: "shop", Interval: time.Second}}, map[string]*cause{}, time.Unix(1000, 0)
	full := &report.Problems{Faults: []report.Fault{
		{Cause: "state_full", Error: "shard 1: Redis is full", Remedy: "Make room."}, {Cause: "state_full", Error: "shard 0: Redis is full"},
	}}
	a.note(causes, full, now)
	if a.note(causes, &report.Problems{}, now); len(causes) != 0 {
		t.Errorf("a fault that is over has the causes %v", causes)
	}
	if a.note(causes, full, now); len(causes) != 1 {
		t.Fatalf("the causes are %v", causes)
	}
	for name, c := range causes {
		n := a.noticeOf(c.Notice, name, subjects(full)[name])
		if n.fit(usualRoom); n.Event != "fault" || n.Cause != "state_full" || n.Count != 2 || !c.Retry.Equal(now.Add(a.calm())) ||
			n.Text != "shop: the engine needs an operator: shard 1: Redis is full\nMake room.\npawl problems" {
			t.Errorf("the notice is %+v, at %v", n, c.Retry)
		}
	}
}
