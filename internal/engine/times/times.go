// Package times keeps the times that applications choose within the range of the journal, which is from 1677 to 2262. JSON, the wire and
// all SDKs can read such a time, and it is the same after a restart.
package times

import (
	"log/slog"
	"math"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

var earliest, latest = time.Unix(0, math.MinInt64+1).UTC(), time.Unix(0, math.MaxInt64).UTC()

// Nearest returns t, or the nearest time of the range. The zero time stays.
func Nearest(t time.Time) time.Time {
	switch {
	case t.IsZero():
	case t.Before(earliest):
		return earliest
	case t.After(latest):
		return latest
	}
	return t
}

// Bound moves the due times of some effects into the range, with a warning. Such a time is not refused, since programs use it for "never".
func Bound(ef *engine.Effects, log *slog.Logger) {
	for _, r := range ef.Requests {
		bound(&r.NotBefore, r.Actor, log)
	}
	for i := range ef.Reminders {
		bound(&ef.Reminders[i].Due, ef.Reminders[i].Actor, log)
	}
	for i := range ef.Offers {
		if next := ef.Offers[i].NextRun; next != nil {
			bound(&next.NotBefore, ef.Offers[i].Actor, log)
		}
	}
}

func bound(t *time.Time, a engine.Actor, log *slog.Logger) {
	if near := Nearest(*t); !near.Equal(*t) {
		log.Warn("a due time is outside of the years that Pawl stores, and was moved: check whether the code passes milliseconds for seconds",
			"actor", a.String(), "year", t.Year(), "due", near)
		*t = near
	}
}
