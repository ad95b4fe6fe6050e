package history

import (
	"fmt"
	"io"
	"slices"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"
)

// Explanation explains why a key was refuted: it holds the shortest prefix of the key's
// history for which there is no order. No order explains the operation that returned
// last in it.
type Explanation struct {
	Key        string
	Whole      int         // number of operations in the whole history of the key
	Operations []Operation // of the prefix, by the times of their calls; those without an answer by its end are open
	Events     []Event     // during the prefix
	Order      []Operation // the longest order found
	Number     int64       // the number after that order

	info porcupine.LinearizationInfo
}

// Explain explains a key that Check has refuted. It makes a few searches of at most
// limit each; if one is incomplete, the prefix is longer than necessary. It returns an
// error if the key is not refuted within limit.
func Explain(h *History, key string, limit time.Duration) (*Explanation, error) {
	ops := byKey(h.Operations)[key]
	returns := returnsOf(ops)
	refuted := func(n int) bool {
		result, _, _ := search(until(ops, returns[n]), limit)
		return result == Refuted
	}
	// A history with a refuted prefix is refuted too.
	n := sort.Search(len(returns), refuted)
	if n == len(returns) {
		return nil, fmt.Errorf("explain %s: it is not refuted within %v", key, limit)
	}
	e := &Explanation{Key: key, Whole: len(ops), Operations: until(ops, returns[n])}
	_, e.Order, e.info = search(e.Operations, limit)
	for len(e.Order) > 0 && e.Order[len(e.Order)-1].Open {
		e.Order = e.Order[:len(e.Order)-1] // an open operation at the end is not needed
	}
	for i := range e.Order {
		e.Number, _ = e.Order[i].Apply(e.Number)
	}
	for _, event := range h.Events {
		if event.At >= e.Operations[0].Call && event.At <= returns[n] {
			e.Events = append(e.Events, event)
		}
	}
	return e, nil
}

// returnsOf returns the times at which operations returned, in increasing order.
func returnsOf(ops []Operation) []time.Duration {
	var returns []time.Duration
	for i := range ops {
		if !ops[i].Open {
			returns = append(returns, ops[i].Return)
		}
	}
	slices.Sort(returns)
	return slices.Compact(returns)
}

// until returns the history as known at a moment: without later calls, and with
// operations that returned later as open.
func until(ops []Operation, moment time.Duration) []Operation {
	var known []Operation
	for _, o := range ops {
		if o.Call > moment {
			continue
		}
		if !o.Open && o.Return > moment {
			o.Open, o.Return, o.Value, o.Set = true, 0, 0, false
		}
		if o.Kind != Read || !o.Open {
			known = append(known, o)
		}
	}
	return known
}

// WritePage writes a page for a browser, which shows the prefix, and the orders that
// were tried with their ends.
func (e *Explanation) WritePage(w io.Writer) error {
	var notes []porcupine.Annotation
	for _, event := range e.Events {
		notes = append(notes, porcupine.Annotation{Tag: "process", Start: int64(event.At), Description: event.What})
	}
	e.info.AddAnnotations(notes)
	if err := porcupine.Visualize(model, e.info, w); err != nil {
		return fmt.Errorf("write page of %s: %w", e.Key, err)
	}
	return nil
}
