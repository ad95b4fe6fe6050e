package topics

import (
	"fmt"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// step is a method of one of the types here.
type step func(i *instance, attempt *dispatch.Attempt, payload []byte) dispatch.Result

// instance is a topic or a subscriber in memory: flat durable fields by name. It belongs to the
// attempt that has the actor's turn.
type instance struct {
	outcomeLimit int
	fields       map[string][]byte
	sorted       []string          // the names of durable fields; nil: to be made
	before       map[string][]byte // the recorded values of changed durable fields; nil: none
}

var _ dispatch.Instance = (*instance)(nil)

// Load implements dispatch.Instance.
func (i *instance) Load(fields []engine.Field) error {
	i.fields, i.before = make(map[string][]byte, len(fields)), map[string][]byte{}
	for _, c := range fields {
		i.fields[c.Field] = c.Value
	}
	return nil
}

// Activate implements dispatch.Instance.
func (i *instance) Activate(*dispatch.Attempt) error { return nil }

// Invoke implements dispatch.Instance.
func (i *instance) Invoke(attempt *dispatch.Attempt, m *dispatch.Method, payload []byte) dispatch.Result {
	return m.Code.(step)(i, attempt, payload)
}

// Writes implements dispatch.Instance.
func (i *instance) Writes(dst []engine.Write) ([]engine.Write, error) {
	for _, name := range slices.Sorted(maps.Keys(i.before)) {
		w := engine.Write{Op: engine.Delete, Key: engine.Key{Field: name}}
		if v, ok := i.fields[name]; ok {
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
			delete(i.fields, name)
		} else {
			i.fields[name] = v
		}
	}
	i.sorted = nil
	clear(i.before)
}

// Settle implements dispatch.Instance.
func (i *instance) Settle() {}

// Deactivate implements dispatch.Instance.
func (i *instance) Deactivate() {}

// put sets a durable field. It takes v over.
func (i *instance) put(name string, v []byte) {
	i.remember(name)
	i.fields[name], i.sorted = v, nil
}

// drop removes a durable field, and reports whether it was there.
func (i *instance) drop(name string) bool {
	if _, ok := i.fields[name]; !ok {
		return false
	}
	i.remember(name)
	delete(i.fields, name)
	i.sorted = nil
	return true
}

func (i *instance) remember(name string) {
	if _, known := i.before[name]; !known {
		i.before[name] = i.fields[name]
	}
}

// names lists the durable fields in byte order.
func (i *instance) names() []string {
	if i.sorted == nil {
		i.sorted = slices.Sorted(maps.Keys(i.fields))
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
