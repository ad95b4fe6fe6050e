package local

import (
	"bytes"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// shownAtOnce bounds the bytes of one update of the readable copy.
const shownAtOnce = 256 << 10

// showFields applies the changes of state in a batch to the readable copy, if the shelf keeps one. That happens
// before the checkpoint is complete, so the next leader repeats any change that this one has not shown.
func (e *Engine) showFields(b *pebble.Batch) error {
	if e.set.show == nil {
		return nil
	}
	var fields shelf.Fields
	size, hidden := 0, keys.Actor(ledger.Actor)
	for r := b.Reader(); ; {
		kind, key, value, ok, err := r.Next()
		switch {
		case err != nil:
			return err
		case !ok:
			return e.set.show(&fields)
		case key[0] != keys.State || bytes.HasPrefix(key, hidden):
		case kind == pebble.InternalKeyKindSet:
			if actor, name, _ := keys.CutState(key); actor.Type != audit.Type {
				fields.Set = append(fields.Set, shelf.Field{Key: key, Actor: actor, Name: name, Value: value})
			}
		case kind == pebble.InternalKeyKindRangeDelete:
			fields.Deleted = append(fields.Deleted, shelf.Range{Begin: key, End: value})
		default:
			fields.Deleted = append(fields.Deleted, shelf.Range{Begin: key, End: append(slices.Clip(key), 0)})
		}
		size += len(key) + len(value)
		if size >= shownAtOnce {
			if err := e.set.show(&fields); err != nil {
				return err
			}
			fields, size = shelf.Fields{}, 0
		}
	}
}

// showAge notes that the readable copy has all writes before a time.
func (e *Engine) showAge(asOf time.Time) error {
	if e.set.show == nil {
		return nil
	}
	return e.set.show(&shelf.Fields{AsOf: asOf})
}
