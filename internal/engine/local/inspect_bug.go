package local

import (
	"cmp"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/engine/bug"
	"github.com/pawl-go/pawl/internal/sys/tripwire"
)

// query calls a function that only reads, and returns its panic as an error. A read of a broken engine fails, since it may have seen
// half of a record.
func query[T any](e *Engine, name string, read func() (T, error)) (answer T, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = e.failQuery(name, bug.Of(v))
		}
	}()
	tripwire.Pass(tripwire.Read, name)
	answer, err = read()
	return answer, cmp.Or(e.mu.errBroken(), err)
}

// failedQuery is the last query that has panicked.
type failedQuery struct {
	err error
	at  time.Time
}

// failQuery returns the error of a query that has panicked. mu is not held.
func (e *Engine) failQuery(name string, p *bug.Panic) error {
	if e.mu.isBroken() { // a reader completes the late writes of a record
		return unavailable(e.endBy(p, "the query "+name, nil))
	}
	e.views.DropCaches()
	err := p.InQuery(name)
	if last := e.failedQuery.Swap(&failedQuery{err, e.set.Now()}); last == nil || last.err.Error() != err.Error() {
		e.again.Error("local engine: a bug in Pawl failed a query: report it with this stack", "query", name, "panic", p.Value, "stack", p.Stack)
	}
	return err
}

// failedQueryFor is the time for which pawl doctor reports such a query.
const failedQueryFor = time.Hour

func (e *Engine) examineQueries() []engine.Finding {
	last := e.failedQuery.Load()
	if last == nil || e.set.Now().Sub(last.at) > failedQueryFor {
		return nil
	}
	return []engine.Finding{engine.Found("queries", engine.Warning, "at %s: %s", last.at.Format(time.RFC3339), wording.Unprefixed(last.err.Error()))}
}
