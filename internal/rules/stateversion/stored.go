package stateversion

import (
	"slices"
	"strings"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Stored follows the recorded state of an actor for as long as one instance lives. It is safe for concurrent use. Nil stands for a type
// in version 1, for which the methods change nothing.
type Stored struct {
	current int

	mu      sync.Mutex
	stamp   int            // the recorded value of Key; 0 for none
	pending []engine.Write // of the conversion, until they are recorded
	names   []string       // the flat fields that the instance takes for recorded
}

// With returns the writes of a record that has some writes of the instance, or none. It does not change its argument.
func (s *Stored) With(writes []engine.Write) []engine.Write {
	if s == nil {
		return writes
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var own []engine.Write
	for _, p := range s.pending {
		if !slices.ContainsFunc(writes, func(w engine.Write) bool { return isFlat(w) && w.Key == p.Key }) {
			own = append(own, p)
		}
	}
	var room [16]string
	switch hasFields := len(namesAfter(append(room[:0], s.names...), writes)) > 0; {
	case hasFields && s.stamp != s.current:
		own = append(own, Stamp(s.current))
	case !hasFields && s.stamp != 0:
		own = append(own, engine.Write{Op: engine.Delete, Key: stampKey})
	}
	if own == nil {
		return writes
	}
	return append(own, writes...)
}

// Recorded says that a result of With is recorded.
func (s *Stored) Recorded(writes []engine.Write) {
	if s == nil || len(writes) == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pending, s.names, s.stamp = nil, namesAfter(s.names, writes), 0
	if len(s.names) > 0 {
		s.stamp = s.current
	}
}

// Fields returns recorded flat fields as the instance is to see them. It does not change its argument.
func (s *Stored) Fields(recorded []engine.Field) []engine.Field {
	if s == nil {
		return recorded
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return apply(WithoutStamp(recorded), s.pending)
}

// Lookup returns a value as the instance is to see it. If differs is false, the recorded value counts.
func (s *Stored) Lookup(k engine.Key) (value []byte, exists, differs bool) {
	if s == nil {
		return nil, false, false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.pending {
		if w.Key == k {
			return w.Value, w.Op == engine.Put, true
		}
	}
	return nil, false, k == stampKey
}

func isFlat(w engine.Write) bool { return !w.InMap && w.Op != engine.Clear }

// namesAfter changes the names of flat fields by some writes.
func namesAfter(names []string, writes []engine.Write) []string {
	for _, w := range writes {
		if !isFlat(w) || w.Key == stampKey {
			continue
		}
		switch i := slices.Index(names, w.Field); {
		case i < 0 && w.Op == engine.Put:
			names = append(names, w.Field)
		case i >= 0 && w.Op == engine.Delete:
			names = slices.Delete(names, i, i+1)
		}
	}
	return names
}

// apply returns the fields after the writes of a conversion, in the order of their keys.
func apply(fields []engine.Field, writes []engine.Write) []engine.Field {
	if len(writes) == 0 {
		return fields
	}
	fields = slices.DeleteFunc(slices.Clone(fields), func(f engine.Field) bool {
		return slices.ContainsFunc(writes, func(w engine.Write) bool { return w.Key == f.Key })
	})
	for _, w := range writes {
		if w.Op == engine.Put {
			fields = append(fields, engine.Field{Key: w.Key, Value: w.Value})
		}
	}
	slices.SortFunc(fields, func(a, b engine.Field) int { return strings.Compare(a.Field, b.Field) })
	return fields
}
