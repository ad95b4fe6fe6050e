package shelffs

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/shelf/memshelf"
)

// watched counts the appends to a shelf, and the most files that one write deletes.
type watched struct {
	shelf.Shelf
	appends, mostDeleted int
}

func (w *watched) Write(ctx context.Context, changes []shelf.Change) error {
	deleted := 0
	for _, c := range changes {
		if c.Data != nil {
			w.appends++
		} else if c.Name == "" {
			deleted++
		}
	}
	w.mostDeleted = max(w.mostDeleted, deleted)
	return w.Shelf.Write(ctx, changes)
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func contentOf(x *FS, name string) []byte { return must(io.ReadAll(must(x.Open(name)))) }

// A flush writes a table and a blob file in turns.
func TestFilesThatGrowTogetherTakeFewAppends(t *testing.T) {
	s, random := &watched{Shelf: memshelf.NewDisk().Open()}, rand.NewChaCha8([32]byte{1})
	x, want := must(Open(t.Context(), s, 1, 0)), map[string][]byte{}
	files := map[string]vfs.File{"/1.sst": must(x.Create("/1.sst", "")), "/2.blob": must(x.Create("/2.blob", ""))}
	for n := range 700 {
		for name, f := range files {
			part := make([]byte, 4000+n%2*(n/699)*3*chunk) // the last part is larger than a write of the shelf
			random.Read(part)
			must(f.Write(part))
			want[name] = append(want[name], part...)
		}
		if n%300 == 0 && !bytes.Equal(contentOf(x, "/1.sst"), want["/1.sst"]) {
			t.Fatalf("after %d writes the file has other content", n)
		}
	}
	if err := files["/1.sst"].Sync(); err != nil || s.appends > 20 {
		t.Errorf("12 MiB take %d appends: %v", s.appends, err)
	}
	next := must(Open(t.Context(), s, 2, 0))
	for name := range files {
		if !bytes.Equal(contentOf(next, name), want[name]) {
			t.Errorf("the next tenure finds other content in %s", name)
		}
	}
}

func TestManyFilesAreDeletedInSteps(t *testing.T) {
	const files = 24
	s := &watched{Shelf: memshelf.NewDisk().Open()}
	x := must(Open(t.Context(), s, 1, 0))
	write := func(name string, size int) {
		f := must(x.Create(name, ""))
		if _, err := f.Write(make([]byte, size)); errors.Join(err, f.Sync()) != nil {
			t.Fatal(name, err)
		}
	}
	for n := range files {
		write(fmt.Sprintf("/%d.blob", n), chunk)
	}
	for n := range files {
		if err := x.Remove(fmt.Sprintf("/%d.blob", n)); err != nil {
			t.Fatal(err)
		}
	}
	for range files / 2 {
		write("/mark", 1)
	}
	if left := must(s.Files(t.Context())); len(left) != 1 || s.mostDeleted > 3 {
		t.Errorf("%d files are left, and one write has deleted %d", len(left), s.mostDeleted)
	}
}

// An erasure, or the end of Keep, may remove files when the engine has nothing more to write.
func TestRemovedFilesLeaveAnIdleShelf(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const files = 24
		s := &watched{Shelf: memshelf.NewDisk().Open()}
		x := must(Open(t.Context(), s, 1, 0))
		defer x.Stop()
		for n := range files {
			f := must(x.Create(fmt.Sprintf("/%d.blob", n), ""))
			must(f.Write(make([]byte, chunk)))
			must(0, f.Sync())
		}
		for n := range files {
			must(0, x.Remove(fmt.Sprintf("/%d.blob", n)))
		}
		time.Sleep(5 * time.Second) //nolint:forbidigo // virtual time
		if left := must(s.Files(t.Context())); len(left) != 0 || s.mostDeleted > 4 {
			t.Errorf("%d files are left, and one write has deleted %d", len(left), s.mostDeleted)
		}
	})
}

// holed has lost the second half of the first chunk of each file.
type holed struct{ shelf.Shelf }

func (h holed) Read(ctx context.Context, id string, off int64, n int) ([]byte, error) {
	if off >= chunk/2 && off < chunk {
		return nil, nil
	}
	return h.Shelf.Read(ctx, id, off, n)
}

// Each leader would meet the hole, so only the read fails.
func TestHoleBreaksOneRead(t *testing.T) {
	x := must(Open(t.Context(), holed{memshelf.NewDisk().Open()}, 1, 0))
	defer x.Stop()
	f, b := must(x.Create("/000001.blob", "")), make([]byte, 100)
	must(f.Write(make([]byte, 2*chunk)))
	must(0, f.Sync())
	if _, err := f.ReadAt(b, chunk/2); !errors.Is(err, shelf.ErrHole) {
		t.Errorf("a read in the hole: %v", err)
	}
	if _, err := f.ReadAt(b, chunk); err != nil || x.Err() != nil {
		t.Errorf("a read behind the hole: %v; the file system: %v", err, x.Err())
	}
}
