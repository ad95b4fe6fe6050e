package explore

import (
	"context"
	"log/slog"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// mistakes is the log of a run. It keeps only the first mistake of the application that production
// would tolerate with a warning, or for which it would park an action; that mistake fails the run.
type mistakes struct {
	first   atomic.Pointer[string]
	skipped atomic.Pointer[string] // the first entry of dispatch.LogSkippedHandler, which may be meant
	parks   atomic.Bool            // there is a new entry with the level of an error, which each parked invocation has
}

// Enabled implements slog.Handler.
func (*mistakes) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelWarn }

// Handle implements slog.Handler.
func (m *mistakes) Handle(_ context.Context, r slog.Record) error {
	if r.Level >= slog.LevelError {
		m.parks.Store(true)
	}
	for a := range r.Attrs {
		if a.Key == dispatch.LogMistake || a.Key == dispatch.LogParkingError {
			m.first.CompareAndSwap(nil, new(r.Message+": "+a.Value.String()))
		} else if a.Key == dispatch.LogSkippedHandler {
			m.skipped.CompareAndSwap(nil, new(a.Value.String()))
		}
	}
	return nil
}

// WithAttrs implements slog.Handler.
func (m *mistakes) WithAttrs([]slog.Attr) slog.Handler { return m }

// WithGroup implements slog.Handler.
func (m *mistakes) WithGroup(string) slog.Handler { return m }
