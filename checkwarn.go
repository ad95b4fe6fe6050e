package pawl

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/pawl-go/pawl/internal/fit"
)

// checkInBackground runs warnOfMisfits. The result ends it, and waits for that.
func (a *App) checkInBackground(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() { a.warnOfMisfits(ctx) })
	return func() {
		cancel()
		wg.Wait()
	}
}

// warnOfMisfits logs the recorded data that a started app does not understand, as [App.Check]
// finds them. PAWL_CHECK_IGNORE lists the names that it leaves out, or is * for all.
func (a *App) warnOfMisfits(ctx context.Context) {
	ignore := changedOnPurpose()
	build := fit.Build{Judge: a.reg.judge, Ignore: ignore, Serving: true, Logger: a.cfg.Logger}
	for name := range a.reg.byName {
		build.Types = append(build.Types, name)
	}
	comp := a.comp.Load()
	if comp == nil || len(build.Types) == 0 || slices.Contains(ignore, "*") {
		return
	}
	misfits, err := build.Misfits(ctx, comp.Session())
	if err != nil && ctx.Err() == nil {
		a.cfg.Logger.Warn("cannot compare the types with the recorded data", "error", err)
	}
	for _, misfit := range misfits {
		a.cfg.Logger.Warn("this build does not understand recorded data", "misfit", misfit)
	}
}

// changedOnPurpose returns the names in PAWL_CHECK_IGNORE.
func changedOnPurpose() []string {
	return strings.FieldsFunc(os.Getenv("PAWL_CHECK_IGNORE"), func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
}

// conflict logs, once for each key, that a cell has values under two of its names.
func (t *actorType) conflict(counts, hidden, id string) {
	if _, known := t.orphans.LoadOrStore(hidden, true); !known {
		t.app.cfg.Logger.Warn("a conflict of was: a cell has values under two of its names. The newer name counts, and both are kept; "+
			"set the right value and delete the other with pawl state", "type", t.rt.Name, "key", counts, "was", hidden, "first_seen_at", id)
	}
}
