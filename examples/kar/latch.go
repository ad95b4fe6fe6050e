package kar

import (
	"context"

	"github.com/pawl-go/pawl"
)

// snippet: kar-latch

// Latch holds one number.
type Latch struct {
	value pawl.Value[int]
	note  Note // prints a line
}

// Swap stores a number and returns the one before it.
func (l *Latch) Swap(ctx context.Context, next int) (int, error) {
	old := l.value.Get(ctx)
	l.value.Set(ctx, next)
	l.note(ctx, "Swap replaces %d by %d", old, next)
	return old, nil
}

// end of snippet

// RegisterLatch lets an application host latches.
func RegisterLatch(app *pawl.App, note Note) {
	pawl.RegisterFunc(app, func(string) *Latch { return &Latch{note: note} })
}
