package engine

import (
	"context"
	"time"
)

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
