package local

import (
	"strconv"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/pawl-go/pawl/engine"
)

// A keeper that opens reads only the header of an index, however many keys it has.
func TestOpeningReadsNoKeys(t *testing.T) {
	var all []completed
	for i := range 1000 {
		all = append(all, completed{engine.Derive("key", strconv.Itoa(i)), engine.Position(i + 1)})
	}
	reads := 0
	fs := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileReadAt {
			reads++
		}
		return nil
	}))
	if _, err := writeIndex(fs, "index", 1, all, complete(1)); err != nil {
		t.Fatal(err)
	}
	x, err := openIndex(fs, "index", 1)
	if err != nil || reads != 1 {
		t.Fatalf("opened with %d reads: %v", reads, err)
	}
	if at, err := x.find(all[17].id); at != all[17].at {
		t.Errorf("a key is found at %v: %v", at, err)
	}
}
