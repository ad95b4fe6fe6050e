package webhook

import (
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/report"
)

func TestAnActorThatStaysBehindIsAnnounced(t *testing.T) {
	hot := &report.Problem{
		Name: report.Name{Type: "Counter", Actor: "hot", Method: "Add"}, Cause: "c", Count: 500, Error: "Counter/hot falls behind: 500 requests wait",
		Advice: &report.Advice{Text: "Spread the work.", Commands: []string{"pawl waits"}},
	}
	a, causes, now := &announcer{Config: &Config{App: "shop", Interval: time.Second}}, map[string]*cause{}, time.Unix(1000, 0)
	behind := &report.Problems{Behind: []*report.Problem{hot}}
	a.note(causes, behind, now)
	if a.note(causes, &report.Problems{}, now); len(causes) > 0 {
		t.Errorf("an actor that has caught up in time leaves %v", causes)
	}
	if a.note(causes, behind, now); len(causes) != 1 {
		t.Fatalf("the causes are %v", causes)
	}
	for name, c := range causes {
		n := a.noticeOf(c.Notice, name, hot)
		if n.fit(usualRoom); n.Event != "behind" || n.Example != "Counter/hot" || !c.Retry.Equal(now.Add(a.calm())) ||
			!strings.HasPrefix(n.Text, "shop: Counter/hot falls behind: 500 requests wait\nSpread the work.\npawl waits") {
			t.Errorf("the notice is %+v, at %v", n, c.Retry.Sub(now))
		}
	}
}
