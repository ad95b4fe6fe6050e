package queue

import (
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
)

// A tailer that reads ahead returns every entry before a damaged one, and then names that.
func TestDamageAheadOfATailer(t *testing.T) {
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	r := rand.New(rand.NewPCG(seed, 3))
	dir := t.TempDir()
	q := mustOpen(t, dir, Config{CycleBytes: 1 << 20, Logger: quiet(), Durability: Process})
	is, ps := mixed(t, q, r, 300)
	at := q.Place()
	damaged := mustAppend(t, q, "damaged")
	mixed(t, q, r, 300)
	f, err := os.OpenFile(filepath.Join(dir, cycleName(1)), os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	_, err = f.WriteAt([]byte{'D'}, at.Offset+entryHeader)
	if err = errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
	tl := q.NewTailer(0)
	defer tl.Close()
	for k := range is {
		if i, p, _, err := tl.TryNext(); err != nil || i != is[k] || string(p) != ps[k] {
			t.Fatalf("entry %s, want %s: %v", i, is[k], err)
		}
	}
	if len(tl.c.win) == 0 {
		t.Error("the tailer has not read ahead")
	}
	_, _, _, err = tl.TryNext()
	if corrupt, ok := errors.AsType[*CorruptError](err); !ok || corrupt.Index != damaged {
		t.Errorf("got %v, want damage of entry %s", err, damaged)
	}
}
