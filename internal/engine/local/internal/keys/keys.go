// Package keys encodes the keys of the embedded engine's store, so that their order is that of actors, durable fields and entries.
package keys

import (
	"bytes"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
)

// The keys of the store. Every byte is legal in types, ids, durable fields and entries,
// and their order is kept, so that actors can be listed by id and entries of a
// map by name: a part that another one follows is escaped (0x00 becomes 0x00
// 0xff) and ended by 0x00 0x01. A length prefix would sort "b" before "aa".
//
//	's' type id 'f' field         -> value    a flat field
//	's' type id 'm' field entry   -> value    an entry of a map
//	'f' ...                      -> rows of the flow, see internal/flow/rows.go of the engine
//	'l' ...                      -> the owners of the chunks of large values, see internal/store/owners.go of the engine
//	'r' ...                      -> the index of the ended runs, see internal/runindex of the engine
//	'v' ...                      -> the value log, see internal/store/valuelog.go of the engine
//	'x' ...                      -> rows of indexes, see internal/store/index_rows.go of the engine
const (
	State  = 's'
	Flow   = 'f'
	Large  = 'l'
	Runs   = 'r'
	Values = 'v'
	Flat   = 'f'
	Map    = 'm'
)

// AppendPart appends an escaped part and its end.
func AppendPart(k []byte, s string) []byte {
	for i := 0; i < len(s); i++ {
		if s[i] == 0 {
			return append(appendEscaped(append(k, s[:i]...), s[i:]), 0, 1)
		}
	}
	return append(append(k, s...), 0, 1)
}

func appendEscaped(k []byte, s string) []byte {
	for i := 0; i < len(s); i++ {
		k = append(k, s[i])
		if s[i] == 0 {
			k = append(k, 0xff)
		}
	}
	return k
}

// CutPart takes the first part off a key.
func CutPart(k []byte) (s string, rest []byte, ok bool) {
	var b []byte
	for {
		i := bytes.IndexByte(k, 0)
		if i < 0 || i+1 >= len(k) {
			return "", nil, false
		}
		b = append(b, k[:i]...)
		switch k[i+1] {
		case 1:
			return string(b), k[i+2:], true
		case 0xff:
			b = append(b, 0)
		default:
			return "", nil, false
		}
		k = k[i+2:]
	}
}

// Actor returns the prefix of the keys of an actor's state.
func Actor(a engine.Actor) []byte {
	return AppendActor(make([]byte, 0, len(a.Type)+len(a.ID)+8), a) // with room for the ends of the parts, and for Flat
}

// AppendActor appends the prefix of the keys of an actor's state.
func AppendActor(k []byte, a engine.Actor) []byte {
	return AppendPart(AppendPart(append(k, State), a.Type), a.ID)
}

// AppendField appends the rest of a key behind the actor's.
func AppendField(k []byte, c *engine.Key) []byte {
	return append(AppendPrefix(k, c), overlay.Name(c)...)
}

// AppendPrefix appends the key prefix of a map, or that of the flat durable fields.
func AppendPrefix(k []byte, part *engine.Key) []byte {
	if !part.InMap {
		return append(k, Flat)
	}
	return AppendPart(append(k, Map), part.Field)
}

// CutField parses the output of appendCellKey.
func CutField(k []byte) (c engine.Key, ok bool) {
	if len(k) == 0 {
		return c, false
	}
	if k[0] == Flat {
		c.Field = string(k[1:])
		return c, true
	}
	field, entry, ok := CutPart(k[1:])
	return engine.Key{Field: field, Entry: string(entry), InMap: true}, ok
}

// CutState reads a key of the state.
func CutState(k []byte) (a engine.Actor, c engine.Key, ok bool) {
	typ, rest, ok := CutPart(k[1:])
	if !ok {
		return a, c, false
	}
	id, rest, ok := CutPart(rest)
	if !ok {
		return a, c, false
	}
	c, ok = CutField(rest)
	return engine.Actor{Type: typ, ID: id}, c, ok
}

// After is the first key behind all keys that begin with k. Keys end neither
// in 0xff bytes only nor are they empty.
func After(k []byte) []byte {
	end := bytes.Clone(k)
	for i := len(end) - 1; i >= 0; i-- {
		if end[i]++; end[i] != 0 {
			return end[:i+1]
		}
	}
	return nil
}
