package shelf_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/shelf/memshelf"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func keys(digit string) *encryption.Keys {
	return encryption.From("the test", func() (string, error) { return strings.Repeat(digit, 64), nil })
}

// take begins a tenure of a new process, with a new data key if the shelf is empty.
func take(t *testing.T, d *memshelf.Disk, tenure uint64) (*shelf.Encrypted, []shelf.File) {
	own := keys("1")
	s := shelf.Encrypt(d.Open(), own)
	files := must(s.Take(t.Context(), tenure))
	if s.DataKey() == nil {
		must(0, s.Use(must(own.NewDataKey())))
	}
	return s, files
}

func storedContent(t *testing.T, d *memshelf.Disk, name string) []byte {
	for _, f := range must(d.Open().Files(t.Context())) {
		if f.Name == name {
			return must(d.Open().Read(t.Context(), f.ID, 0, int(f.Size)))
		}
	}
	return nil
}

func TestEncryptedFilesKeepTheirOffsets(t *testing.T) {
	d, ctx, text := memshelf.NewDisk(), t.Context(), "the content of a file, in three appends"
	first, _ := take(t, d, 1)
	must(0, first.Write(ctx, []shelf.Change{{Name: "new", ID: "1"}, {ID: "1", Data: []byte(text[:3])}, {ID: "1", Data: []byte(text[3:21])}}))
	must(0, first.Write(ctx, []shelf.Change{{Name: "a", ID: "1"}, {Name: "new"}, {ID: "1", Data: []byte(text[21:])}}))
	second, files := take(t, d, 2)
	if stored := storedContent(t, d, "a"); len(files) != 1 || len(stored) != len(text) || bytes.Contains(stored, []byte("content")) {
		t.Fatalf("the files are %v, and the shelf has %q", files, stored)
	}
	for off := range len(text) {
		own, later := must(first.Read(ctx, "1", int64(off), 20)), must(second.Read(ctx, files[0].ID, int64(off), 20))
		if want := text[off:min(off+20, len(text))]; string(own) != want || string(later) != want {
			t.Errorf("at %d the file has %q and %q", off, own, later)
		}
	}
}

// The data are zeros, so the shelf gets the key stream.
func TestNoKeyStreamIsUsedTwice(t *testing.T) {
	d, ctx := memshelf.NewDisk(), t.Context()
	name, zeros := shelf.Change{Name: "a", ID: "1"}, shelf.Change{ID: "1", Data: make([]byte, 32)}
	first, _ := take(t, d, 1)
	must(0, first.Write(ctx, []shelf.Change{name, zeros}))
	must(0, first.Write(ctx, []shelf.Change{zeros}))
	used := storedContent(t, d, "a")
	d.FallBack(1)
	if err := first.Write(ctx, []shelf.Change{zeros}); !errors.Is(err, shelf.ErrFellBack) {
		t.Errorf("the same tenure appends after a fall-back: %v", err)
	}
	second, files := take(t, d, 2)
	if second.Write(ctx, []shelf.Change{{Name: "b", ID: files[0].ID}, {ID: files[0].ID, Data: zeros.Data}}) == nil {
		t.Error("a later tenure appends to the file")
	}
	third, _ := take(t, d, 3)
	must(0, third.Write(ctx, []shelf.Change{name, zeros}))
	if again := storedContent(t, d, "a"); bytes.Contains(used, again) {
		t.Errorf("a file with the same id has the key stream %x again", again)
	}
	if third.Write(ctx, []shelf.Change{{Name: "a"}, {ID: "1"}, zeros}) == nil {
		t.Error("a removed file begins again")
	}
}

func TestKeysMustFitTheShelf(t *testing.T) {
	encrypted, plain := memshelf.NewDisk(), memshelf.NewDisk()
	s, _ := take(t, encrypted, 1)
	must(0, s.Write(t.Context(), []shelf.Change{{Name: "a", ID: "1"}}))
	must(0, plain.Open().Write(t.Context(), []shelf.Change{{Name: "a", ID: "1"}}))
	for want, s := range map[string]shelf.Shelf{
		"no key": shelf.Encrypt(encrypted.Open(), nil), "a different key": shelf.Encrypt(encrypted.Open(), keys("2")), "not encrypted": shelf.Encrypt(plain.Open(), keys("1")),
	} {
		_, err := s.Files(t.Context())
		if _, ok := errors.AsType[*encryption.KeyError](err); !ok || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
	}
	if s.Use(must(keys("1").NewDataKey())) == nil {
		t.Error("the shelf takes the data key of another log")
	}
}
