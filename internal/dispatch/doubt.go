package dispatch

import (
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// An action is in doubt once a try has ended without an answer, or an attempt that may have begun
// it was cut off (engine.Delivery.Cut). A refusal then speaks only for its own try: the undo and the
// key stay.

// noteProgress records what a later attempt of the step must find: the results that were sent
// lazily, and the doubt about each action that has none.
func (try *Attempt) noteProgress() {
	g := try.progress.Load()
	if g == nil {
		return
	}
	var doubts []engine.Result
	try.c.mu.Lock()
	for _, id := range slices.SortedFunc(maps.Keys(g.open), engine.ID.Compare) {
		doubts = append(doubts, engine.Result{ID: id, Name: g.open[id], Next: time.Now(), Doubt: true})
		try.e.note(engine.Made{ID: id, Doubt: true})
	}
	clear(g.open)
	try.c.mu.Unlock()
	if len(doubts)+len(try.unsure()) > 0 {
		_ = try.note(engine.Progress{Results: doubts}) // if it is refused, so is the attempt's next record
	}
}
