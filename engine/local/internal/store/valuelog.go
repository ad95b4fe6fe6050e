package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/keys"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
)

// The keys of runs are random, so compactions write their entries again and again. The value log spares them the payloads
// (decision 227). It has the large entries of a few maps of the ledger, in the order of their checkpoints:
//
//	's' ledger map entry     -> pointer: 0, the newest record of the checkpoint (8 bytes), and the size of the value
//	'v' map record entry     -> the value
//
// Pebble keeps the values of the keys 'v' in blob files, which compactions do not rewrite. A blob file has values of one
// checkpoint. Those mostly lapse together, so the file is then deleted as a whole. Only this package sees pointers.

// loggedMap is a map of the ledger whose large values are in the value log. Its values are messages, which never begin with 0.
type loggedMap struct {
	tag    byte   // follows keys.Values
	prefix []byte // of the keys of its entries
	from   int    // is the size of the smallest value in the log
}

func newLoggedMap(tag byte, cell string, from int) loggedMap {
	return loggedMap{tag, slices.Clip(keys.AppendPrefix(keys.Actor(ledger.Actor), &engine.Key{Cell: cell, InMap: true})), from}
}

// A value in the log costs each reader one more look-up. The steps of an ended run are seldom read, while its result is often read,
// and each wake of a run reads all parts.
var loggedMaps = []loggedMap{
	newLoggedMap('p', ledger.PartsMap.Cell, 16<<10),
	newLoggedMap('r', ledger.EndedMaps[0], 16<<10),
	newLoggedMap('s', ledger.EndedMaps[1], 1<<10),
}

// loggedMapOf returns the map of a key, or nil.
func loggedMapOf(key []byte) *loggedMap {
	for i := range loggedMaps {
		if bytes.HasPrefix(key, loggedMaps[i].prefix) {
			return &loggedMaps[i]
		}
	}
	return nil
}

// pointerHead is the length of a pointer without the size.
const pointerHead = 1 + 8

func pointerTo(value []byte, at engine.Position) []byte {
	return binary.AppendUvarint(binary.BigEndian.AppendUint64([]byte{0}, uint64(at)), uint64(len(value)))
}

// target returns the key in the value log and the size of the value, if an entry of the store is a pointer. Else the key is nil.
func target(key, stored []byte) (logKey []byte, size int) {
	if len(stored) <= pointerHead || stored[0] != 0 {
		return nil, 0
	}
	m := loggedMapOf(key)
	if m == nil {
		return nil, 0
	}
	n, _ := binary.Uvarint(stored[pointerHead:])
	return slices.Concat([]byte{keys.Values, m.tag}, stored[1:pointerHead], key[len(m.prefix):]), int(n)
}

var errValueMissing = errors.New("the value log lacks a value: restore a backup")

// Value returns a copy of the value at an iterator over the state of actors. It follows a pointer into the value log.
func Value(it *pebble.Iterator) ([]byte, error) {
	stored, err := it.ValueAndErr()
	logKey, _ := target(it.Key(), stored)
	if logKey == nil || err != nil {
		return append([]byte{}, stored...), ReadFailed(err)
	}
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
