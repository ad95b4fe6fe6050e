package store

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// During a rolling upgrade, hosts with and without Bloom filters send each other their tables.
func TestTablesWithAndWithoutFilters(t *testing.T) {
	files := vfs.NewMem()
	for round, filter := range []pebble.FilterPolicy{nil, bloom.FilterPolicy(10), nil} {
		o := &pebble.Options{FS: files, DisableWAL: true, FormatMajorVersion: pebble.FormatValueSeparation}
		o.Levels[0].FilterPolicy = filter
		db, err := pebble.Open("", o)
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(db.Set([]byte{byte(round)}, nil, pebble.NoSync), db.Flush()); err != nil {
			t.Fatal(err)
		}
		for key := range 3 {
			if value, err := find(db, []byte{byte(key)}, true, Value); err != nil || (value != nil) != (key <= round) {
				t.Errorf("round %d, key %d: %#v, %v", round, key, value, err)
			}
		}
		db.Close()
	}
}
