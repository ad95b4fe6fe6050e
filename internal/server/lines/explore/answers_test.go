package explore

import (
	"maps"
	"testing"

	"github.com/pawl-go/pawl/internal/server/lines"
)

func TestTheRefusalIsForTheActionWhoseAnswerIsLost(t *testing.T) {
	w := &world{story: newStory(), answers: newAnswers(), points: 1, schedule: schedule{refusal.at(1)}}
	for n, key := range []string{"ann", "bob"} {
		w.story.asked[int64(n)] = &lines.Message{Op: "act", Run: 1, Body: lines.Body{Name: "pay"}}
		w.refuseAttempt(&lines.Message{Op: "done", N: int64(n), Key: key})
	}
	w.loseAtPoint(&lines.Message{Op: "acted", Run: 1, Key: "ann", Body: lines.Body{Name: "pay"}})
	if !maps.Equal(w.answers.doomed, map[string]bool{"ann": true}) {
		t.Errorf("the refusals are for %v", w.answers.doomed)
	}
}
