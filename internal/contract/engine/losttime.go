package engine

import (
	"context"
	"time"
)

// LostTime is the time between a backup and its restore. The original may have continued the open work then, and no record shows that.
type LostTime struct{ From, Until time.Time }

// LostTimes has the lost times of some data, in the order of their restores.
type LostTimes []LostTime

// EndingAfter returns the lost times from the first one that ends after t, or nil.
func (all LostTimes) EndingAfter(t time.Time) LostTimes {
	for i, lost := range all {
		if lost.Until.After(t) {
			return all[i:]
		}
	}
	return nil
}

// FirstFrom returns the first moment of a lost time that is not before t, or zero if there is none.
func (all LostTimes) FirstFrom(t time.Time) time.Time {
	switch rest := all.EndingAfter(t); {
	case rest == nil:
		return time.Time{}
	case rest[0].From.After(t):
		return rest[0].From
	}
	return t
}

type lostSinceKey struct{}

// WithLostSince returns a context in which Archive.Import records a [LostTime] from the time of the backup until now. Without it
// the import is a move: the original has run nothing since the backup.
func WithLostSince(ctx context.Context, backup time.Time) context.Context {
	return context.WithValue(ctx, lostSinceKey{}, backup)
}

// LostSince returns the time of WithLostSince, or zero.
func LostSince(ctx context.Context) time.Time {
	backup, _ := ctx.Value(lostSinceKey{}).(time.Time)
	return backup
}

// Earliest returns the earliest time at which the request can have begun, in these data or in work that a restore has lost.
func (r *Request) Earliest() time.Time {
	switch {
	case r.Reached != 0:
		return time.Unix(0, r.Reached)
	case r.Undo != nil && !r.Undo.Since.IsZero(): // an error or a cancel may have sent it at any time
		return r.Undo.Since
	case r.NotBefore.After(r.Created), r.Reminder != "" && !r.NotBefore.IsZero(): // a missed firing was due before it was made
		return r.NotBefore
	}
	return r.Created
}

// Reached is the id of a note of a run, which each later one replaces. Its Result.Ended takes the place of Request.Earliest for the rest of the step.
var Reached = Derive("reached")
