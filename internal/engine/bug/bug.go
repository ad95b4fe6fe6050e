// Package bug describes a panic in Pawl's own code. Decision 215 has the rules: a panic in a query fails that query, and any other panic
// ends the engine.
package bug

import (
	"fmt"
	"iter"
	"runtime/debug"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Panic is a panic that was recovered.
type Panic struct {
	Value any
	Stack string
}

// Of returns the Panic for a result of recover. Call it in the deferred function, whose stack still has the place of the panic.
func Of(recovered any) *Panic {
	if p, isKnown := recovered.(*Panic); isKnown {
		return p
	}
	return &Panic{recovered, string(debug.Stack())}
}

func (p *Panic) Error() string { return fmt.Sprintf("panic: %v", p.Value) }

// InQuery returns the error of the query that has panicked. Its code lets a method that needs the answer wait for a corrected release.
func (p *Panic) InQuery(name string) error {
	return &engine.Error{Code: engine.ErrUnavailable, Err: fmt.Errorf(
		"a bug in Pawl failed the query %s (%w). Other work continues: report the bug with the stack from the log", name, p)}
}

// Fatal is the error of an engine that a panic has ended.
type Fatal struct {
	*Panic
	During string // the request or the work, and the record if there is one
	// Session and Call are the numbers of that request if a worker would send it to the next server, and else 0.
	Session, Call uint64
}

func (f *Fatal) Error() string {
	return fmt.Sprintf("a bug in Pawl stopped the engine during %s (%v): follow docs/operate/engine-bug.md", f.During, f.Panic)
}

// Contain returns a list that ends with the error from failed if the given list panics. A panic in the body of the reader's loop continues.
func Contain[T any](list iter.Seq2[T, error], failed func(*Panic) error) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		inLoop, wantsMore := false, true
		defer func() {
			if inLoop {
				return
			}
			if v := recover(); v != nil {
				if err := failed(Of(v)); wantsMore {
					yield(*new(T), err)
				}
			}
		}()
		list(func(item T, err error) bool {
			inLoop = true
			wantsMore = yield(item, err)
			inLoop = false
			return wantsMore
		})
	}
}
