package store

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// The keys of runs are random, so compactions write their entries again and again. The value log spares them the payloads
// (decision 227). It has the large entries of a few maps of the ledger, in the order of their checkpoints:
//
//	's' ledger map entry     -> pointer: 0, the newest record of the checkpoint (8 bytes), the size of the value, and its head
//	'v' map record entry     -> the value
//
// Pebble keeps the values of the keys 'v' in blob files, which compactions do not rewrite. A blob file has values of one
// checkpoint. Those mostly lapse together, so the file is then deleted as a whole. Only this package sees pointers.
//
// The head of an ended run is its entry without the result, so the sweep never reads a payload. That of a chunk is its first bytes.
// Other values have no head, and nor have the pointers of release 0.9.

// loggedMap is a map of the ledger whose large values are in the value log. Its values are messages, which never begin with 0.
type loggedMap struct {
	tag    byte   // follows keys.Values
	prefix []byte // of the keys of its entries
	from   int    // is the size of the smallest value in the log
	field  string
}

func newLoggedMap(tag byte, field string, from int) loggedMap {
	return loggedMap{tag, PrefixOf(field), from, field}
}

// PrefixOf returns the beginning of the keys of a map of the ledger.
func PrefixOf(field string) []byte {
	return slices.Clip(keys.AppendPrefix(keys.Actor(ledger.Actor), &engine.Key{Field: field, InMap: true}))
}

// headOf returns the head of a value of the map, or nil.
func (m *loggedMap) headOf(value []byte) []byte {
	switch m.field {
	case ledger.EndedMaps[0]:
		return ledger.HeadOfEndedRun(value)
	case ledger.ChunksMap:
		return value[:min(len(value), ledger.ChunkHead)]
	}
	return nil
}

// entryOf returns the entry of the ledger for a key of the value log.
func entryOf(logKey []byte) engine.Key {
	m := loggedMaps[slices.IndexFunc(loggedMaps, func(m loggedMap) bool { return m.tag == logKey[1] })]
	return engine.Key{Field: m.field, Entry: string(logKey[2+8:]), InMap: true}
}

// A value in the log costs each reader one more look-up. The steps of an ended run are seldom read, while its result is often read,
// and each wake of a run reads all parts.
var loggedMaps = []loggedMap{
	newLoggedMap('p', ledger.PartsMap.Field, 16<<10),
	newLoggedMap('r', ledger.EndedMaps[0], 16<<10),
	newLoggedMap('s', ledger.EndedMaps[1], 1<<10),
	newLoggedMap(chunksTag, ledger.ChunksMap, 1<<10),
}

const chunksTag = 'c'

// loggedMapOf returns the map of a key, or nil.
func loggedMapOf(key []byte) *loggedMap {
	for i := range loggedMaps {
		if bytes.HasPrefix(key, loggedMaps[i].prefix) {
			return &loggedMaps[i]
		}
	}
	return nil
}

// pointerFixed is the length of a pointer without the size and the head.
const pointerFixed = 1 + 8

func pointerTo(value []byte, at engine.Position) []byte {
	return binary.AppendUvarint(binary.BigEndian.AppendUint64([]byte{0}, uint64(at)), uint64(len(value)))
}

// target returns the key in the value log and the size of the value, if an entry of the store is a pointer. Else the key is nil.
func target(key, stored []byte) (logKey []byte, size int) {
	if len(stored) <= pointerFixed || stored[0] != 0 {
		return nil, 0
	}
	m := loggedMapOf(key)
	if m == nil {
		return nil, 0
	}
	n, _ := binary.Uvarint(stored[pointerFixed:])
	return slices.Concat([]byte{keys.Values, m.tag}, stored[1:pointerFixed], key[len(m.prefix):]), int(n)
}

var errValueMissing = ledger.Unreadable("the value log lacks a value: restore a backup")

// Value returns a copy of the value at an iterator over the state of actors. It follows a pointer into the value log.
func Value(it *pebble.Iterator) ([]byte, error) {
	stored, err := it.ValueAndErr()
	logKey, _ := target(it.Key(), stored)
	if logKey == nil || err != nil {
		return append([]byte{}, stored...), ReadFailed(err)
	}
	return follow(it, logKey)
}

// Head is Value, but returns the head of a value of the log if the pointer has one.
func Head(it *pebble.Iterator) ([]byte, error) {
	if head := headIn(it.Key(), it.Value()); head != nil {
		return head, nil
	}
	return Value(it)
}

// headIn returns a copy of the head in an entry of the store, or nil.
func headIn(key, stored []byte) []byte {
	if logKey, _ := target(key, stored); logKey != nil {
		if _, n := binary.Uvarint(stored[pointerFixed:]); n > 0 && pointerFixed+n < len(stored) {
			return bytes.Clone(stored[pointerFixed+n:])
		}
	}
	return nil
}

// Scanned returns the value that ledger.State.Scan has for the entry at an iterator. It returns nil for an ended run whose head is unreadable.
func Scanned(it *pebble.Iterator) ([]byte, error) {
	value, err := Head(it)
	if ledger.IsUnreadable(err) && it.Error() == nil && bytes.HasPrefix(it.Key(), PrefixOf(ledger.EndedMaps[0])) {
		return nil, nil
	}
	return value, err
}

// follow reads a value of the log as of the moment of an iterator, which it leaves as it is.
func follow(it *pebble.Iterator, logKey []byte) ([]byte, error) {
	log, err := it.Clone(pebble.CloneOptions{IterOptions: &pebble.IterOptions{}})
	if err != nil {
		return nil, ReadFailed(err)
	}
	return readLogged(log, logKey)
}

// readLogged returns a copy of a value of the log, and closes the iterator.
func readLogged(log *pebble.Iterator, logKey []byte) (value []byte, _ error) {
	if log.SeekPrefixGE(logKey) {
		value = bytes.Clone(log.Value())
	}
	err := log.Close()
	if value == nil && err == nil {
		err = errValueMissing
	}
	return value, ReadFailed(err)
}
