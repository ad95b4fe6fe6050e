package views

import (
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// slowSource has a large census, which takes longer than any census is used again.
type slowSource struct {
	Source
	now      time.Time
	censuses int
}

func (*slowSource) Acts() uint64 { return 0 }
func (*slowSource) Len() int     { return 2 * smallCensus }

func (s *slowSource) TakeCensus(c *report.Census) {
	for range s.Len() {
		c.Calls = append(c.Calls, report.Call{Request: &engine.Request{}, On: -1})
	}
	s.now = s.now.Add(2 * longestReuse)
	s.censuses++
}

func TestInquiriesShareASlowCensus(t *testing.T) {
	s := &slowSource{now: time.Unix(1, 0)}
	v := New(s, Config{Now: func() time.Time { return s.now }})
	for range 3 {
		v.RecentProblems()
		s.now = s.now.Add(time.Millisecond)
	}
	if s.censuses != 1 {
		t.Errorf("three inquiries in a row have taken %d censuses, want 1", s.censuses)
	}
	s.now = s.now.Add(longestReuse)
	if v.RecentProblems(); s.censuses != 2 {
		t.Error("a later inquiry has used the outdated census")
	}
}
