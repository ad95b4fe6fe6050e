package local

import (
	"bytes"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// The tests of package leader have the life of a chunk. These have what differs on a directory.

func (w *world) fileLargeValue(s engine.Session, a engine.Actor) []byte {
	value := make([]byte, large.Inspected+1)
	_, _ = rand.NewChaCha8([32]byte{a.ID[0]}).Read(value)
	w.succeeds(s.Operator().Write(w.t.Context(), a, []engine.Write{{Op: engine.Put, Key: engine.Key{Field: "content"}, Value: value}}))
	return value
}

func (w *world) filesWith(text []byte) (names []string) {
	w.succeeds(filepath.WalkDir(w.e.set.dir, func(path string, _ fs.DirEntry, _ error) error {
		if b, _ := os.ReadFile(path); bytes.Contains(b, text) {
			names = append(names, path)
		}
		return nil
	}))
	return names
}

func TestAQuietDirectoryDeletesItsChunks(t *testing.T) {
	onDirectory(t, func(w *world, s engine.Session, _ *probe) {
		a := engine.Actor{Type: "A", ID: "1"}
		w.fileLargeValue(s, a)
		time.Sleep(time.Hour)
		if n, err := w.e.StoredChunks(); n != 9 || err != nil {
			t.Fatalf("%d chunks: %v", n, err)
		}
		w.succeeds(s.Operator().Purge(t.Context(), a))
		time.Sleep(15 * time.Minute)
		if n, err := w.e.StoredChunks(); n != 0 || err != nil {
			t.Errorf("%d chunks are left: %v", n, err)
		}
	})
}

func TestAnErasedLargeValueLeavesTheFiles(t *testing.T) {
	onDirectory(t, func(w *world, s engine.Session, _ *probe) {
		a := engine.Actor{Type: "A", ID: "1"}
		secret := w.fileLargeValue(s, a)[large.ChunkBytes+100:][:100]
		kept := w.fileLargeValue(s, engine.Actor{Type: "A", ID: "2"})[100:200]
		if w.filesWith(secret) == nil {
			t.Fatal("the test would not see the value")
		}
		erasure, err := engine.Erase(t.Context(), s.Operator(), a)
		w.succeeds(err)
		time.Sleep(time.Until(erasure.FilesBy))
		if names := w.filesWith(secret); names != nil || w.filesWith(kept) == nil {
			t.Errorf("the erased value is in %v, and the other in %v", names, w.filesWith(kept))
		}
		if time.Sleep(time.Hour); w.e.erased.Newest() != 0 {
			t.Error("the erasure never ends")
		}
	})
}

func onDirectory(t *testing.T, test func(w *world, s engine.Session, p *probe)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := prepareWorld(t, "durability=process&cycle=1MiB")
		w.recover("")
		defer func() { w.h.Close() }()
		s, p := w.join("c", "A")
		test(w, s, p)
	})
}
