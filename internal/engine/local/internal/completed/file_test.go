package completed

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A leader that opens reads only the header of an index, however many keys it has.
func TestOpeningReadsNoKeys(t *testing.T) {
	var all []Entry
	for i := range 1000 {
		all = append(all, Entry{engine.Derive("key", strconv.Itoa(i)), engine.Position(i + 1)})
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
	if at, err := x.find(all[17].ID); at != all[17].At {
		t.Errorf("a key is found at %v: %v", at, err)
	}
}

func FuzzIndex(f *testing.F) {
	dir := f.TempDir()
	many := []Entry{{engine.ID{Hi: 1, Lo: 2}, 1 << 32}, {engine.Derive("k"), 1<<32 + 1}}
	for n := range 1000 {
		many = append(many, Entry{engine.ID{Hi: 1, Lo: uint64(n + 3)}, engine.Position(1<<32 + n + 2)})
	}
	for _, n := range []int{0, 1, 2, len(many)} {
		path := filepath.Join(dir, strconv.Itoa(n))
		x, err := writeIndex(vfs.Default, path, 1, many[:n], 7)
		if err != nil {
			f.Fatal(err)
		}
		x.close()
		b, err := os.ReadFile(path)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		path := filepath.Join(t.TempDir(), "x")
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
		x, err := openIndex(vfs.Default, path, 1)
		if err != nil {
			return
		}
		defer x.close()
		_, _ = x.find(engine.ID{Hi: 1, Lo: 2})
		_, _ = x.find(engine.Derive("k"))
	})
}

// With one processor, another goroutine gets many turns while the index of a cycle is sorted. Go's
// own time slices would give it one in 10 ms.
func TestBackgroundWorkSharesItsProcessor(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	all := make([]Entry, 500_000)
	for i := range all {
		all[i].ID.Hi = rand.Uint64()
	}
	sorted := make(chan struct{})
	go func() {
		defer close(sorted)
		byID(all)
	}()
	for turns := 0; ; turns++ {
		select {
		case <-sorted:
			if turns < 100 {
				t.Errorf("%d turns", turns)
			}
			return
		default:
			runtime.Gosched()
		}
	}
}

// Each byte of an index is flipped in turn. A header that does not fit is rejected, and all other damage is repaired from the journal.
func TestDamageHidesNoKey(t *testing.T) {
	all := []Entry{{engine.ID{Hi: 1, Lo: 2}, 1}, {engine.Derive("a"), 2}, {engine.Derive("b"), 3}}
	path := filepath.Join(t.TempDir(), "index")
	x, err := writeIndex(vfs.Default, path, 1, all, complete(1))
	if err != nil {
		t.Fatal(err)
	}
	x.close()
	intact, _ := os.ReadFile(path)
	for at := range intact {
		damaged := slices.Clone(intact)
		damaged[at] ^= 0xff
		os.WriteFile(path, damaged, 0o600)
		x, err := openIndex(vfs.Default, path, 1)
		if err != nil && at < indexHeader {
			continue
		} else if err != nil {
			t.Fatal(err)
		}
		x.checkWith(vfs.Default, 1, func() ([]Entry, error) { return all, nil })
		for i, want := range all {
			found, err := x.find(want.ID)
			if listed, _ := x.nth(i); found != want.At || listed != want {
				t.Errorf("with damage at %d, entry %d is found at %v and listed as %v: %v", at, i, found, listed, err)
			}
		}
		x.close()
	}
}
