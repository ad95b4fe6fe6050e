package views

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Views answers the inquiries of operators. It is safe for concurrent use.
type Views struct {
	src    Source
	done   Ended
	past   History
	erased *Erased
	now    func() time.Time
	again  *slog.Logger
	life   context.Context

	watch    watch        // caches the census
	runs     runIndex     // caches the runs and reports of the ledger
	readings readings     // caches the histories and stories that were read last
	split    splitRecords // caches large records
}

// Config has the other things that the views read.
type Config struct {
	Ended   Ended
	History History
	Erased  *Erased
	Now     func() time.Time
	Logger  *slog.Logger    // is for warnings that may repeat
	Life    context.Context // ends when the engine is being closed
}

// New returns the views of a source.
func New(s Source, c Config) *Views {
	return &Views{
		src: s, done: c.Ended, past: c.History, erased: c.Erased, now: c.Now, again: c.Logger, life: c.Life,
		runs: runIndex{turn: make(chan struct{}, 1)},
	}
}

// DropCaches is called after a panic, which may have left a cache half changed.
func (v *Views) DropCaches() {
	v.ForgetAll()
	c := &v.readings.catalog
	c.Lock()
	defer c.Unlock()
	c.cycles = nil
}

// mostListed bounds the steps of one invocation, and the changes of one write, that a view shows.
const mostListed = 100

var errClosing = errors.New("the engine is closed")

func unavailable(err error) error { return &engine.Error{Code: engine.ErrUnavailable, Err: err} }

// NotFound returns the error for an invocation of which nothing is known.
func NotFound(id engine.ID) error {
	return &engine.Error{Code: engine.ErrNotFound, Invocation: id.String(), Err: errors.New("no such invocation, or it ended too long ago")}
}
