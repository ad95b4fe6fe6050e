package topics

import (
	"fmt"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// step is a method of one of the types here.
type step func(i *instance, try *dispatch.Attempt, payload []byte) dispatch.Result

// instance is a topic or a subscriber in memory: flat cells by name. It belongs to the
// attempt that has the actor's turn.
type instance struct {
	outcomeLimit int
	cells        map[string][]byte
	sorted       []string          // the names of cells; nil: to be made
	before       map[string][]byte // the recorded values of changed cells; nil: none
}

var _ dispatch.Instance = (*instance)(nil)

// Load implements dispatch.Instance.
func (i *instance) Load(cells []engine.Cell) error {
	i.cells, i.before = make(map[string][]byte, len(cells)), map[string][]byte{}
	for _, c := range cells {
		i.cells[c.Cell] = c.Value
	}
	return nil
}

// Activate implements dispatch.Instance.
func (i *instance) Activate(*dispatch.Attempt) error { return nil }

// Invoke implements dispatch.Instance.
func (i *instance) Invoke(try *dispatch.Attempt, m *dispatch.Method, payload []byte) dispatch.Result {
	return m.Code.(step)(i, try, payload)
}

// Writes implements dispatch.Instance.
func (i *instance) Writes(dst []engine.Write) ([]engine.Write, error) {
	for _, name := range slices.Sorted(maps.Keys(i.before)) {
		w := engine.Write{Op: engine.Delete, Key: engine.Key{Cell: name}}
		if v, ok := i.cells[name]; ok {
			w.Op, w.Value = engine.Put, v
		}
		dst = append(dst, w)
	}
	return dst, nil
}

// Recorded implements dispatch.Instance.
func (i *instance) Recorded() { clear(i.before) }

// Discard implements dispatch.Instance.
func (i *instance) Discard() {
	for name, v := range i.before {
		if v == nil {
			delete(i.cells, name)
		} else {
			i.cells[name] = v
		}
	}
	i.sorted = nil
	clear(i.before)
}

// Settle implements dispatch.Instance.
func (i *instance) Settle() {}

// Deactivate implements dispatch.Instance.
func (i *instance) Deactivate() {}

// put sets a cell. It takes v over.
func (i *instance) put(name string, v []byte) {
	i.remember(name)
	i.cells[name], i.sorted = v, nil
}

// drop removes a cell, and reports whether it was there.
func (i *instance) drop(name string) bool {
	if _, ok := i.cells[name]; !ok {
		return false
	}
	i.remember(name)
	delete(i.cells, name)
	i.sorted = nil
	return true
}

func (i *instance) remember(name string) {
	if _, known := i.before[name]; !known {
		i.before[name] = i.cells[name]
	}
}

// names lists the cells in byte order.
func (i *instance) names() []string {
	if i.sorted == nil {
		i.sorted = slices.Sorted(maps.Keys(i.cells))
	}
	return i.sorted
}

// said is the result of a method that answers a question.
func said(yes bool) dispatch.Result { return dispatch.Result{Value: fmt.Append(nil, yes)} }

// failed returns the result of a method that has failed: it is run again if that may help.
func failed(err error) dispatch.Result {
	if engine.CodeOf(err).Retryable() {
		return dispatch.Result{Retry: &dispatch.Retry{Cause: err, After: -1}}
	}
	return dispatch.Result{Failure: engine.FailureOf(err)}
}
