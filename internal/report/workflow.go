package report

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Sleep is a sleep of a workflow's run.
type Sleep struct {
	Name  string    `json:"name"`
	Began time.Time `json:"began"`
	Until time.Time `json:"until"`
	Ended time.Time `json:"ended,omitzero"` // is zero if the run has not seen the end, such as after a cancel
}

// Span is a period. It has no end while it lasts.
type Span struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to,omitzero"`
}

// waited takes an event of a run, and reports whether the event is also one of an ordinary step. A suspension is no
// attempt, so waited corrects the numbers of the later ones.
func (s *Step) waited(e *engine.Event) bool {
	switch e.Kind {
	case engine.EventSleep:
		if len(s.Sleeps) == mostNotes {
			s.Sleeps = slices.Delete(s.Sleeps, 10, 11)
		}
		s.begun(e.Time)
		s.Sleeps = append(s.Sleeps, Sleep{Name: e.Name, Began: e.Time, Until: e.Due})
		return false
	case engine.EventWake:
		if i := slices.IndexFunc(s.Sleeps, func(x Sleep) bool { return x.Name == e.Name }); i >= 0 {
			s.Sleeps[i].Ended = e.Time
		}
		return false
	case engine.EventSuspend:
		if s.suspensions++; len(s.OnDisk) < mostNotes {
			s.OnDisk = append(s.OnDisk, Span{From: e.Time})
		}
		s.begun(e.Time)
		s.Status, s.OnDisk[len(s.OnDisk)-1].To = e.Status(), time.Time{}
		return false
	case engine.EventAsk:
		s.begun(e.Time)
	case engine.EventBegin, engine.EventRetry, engine.EventPark:
		e.Attempt -= min(e.Attempt, s.suspensions)
	}
	if n := len(s.OnDisk); n > 0 && s.OnDisk[n-1].To.IsZero() && e.Status() != "" {
		s.OnDisk[n-1].To = e.Time
	}
	return true
}
