package leadertest

import (
	"errors"
	"slices"
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// checkShelf checks the contract of shelf.Shelf.
func checkShelf(t *testing.T, sys leader.System) {
	ctx := t.Context()
	is := func(err, want error) {
		t.Helper()
		if !errors.Is(err, want) {
			t.Fatalf("got %v, want %v", err, want)
		}
	}
	take := func(tenure uint64, want error) (shelf.Shelf, []shelf.File) {
		t.Helper()
		s, err := sys.Shelf(ctx)
		is(err, nil)
		t.Cleanup(func() { _ = s.Close() })
		files, err := s.Take(ctx, tenure)
		is(err, want)
		return s, files
	}
	log, err := sys.Tape(ctx) // a leader writes to the log before it takes the shelf
	is(err, nil)
	t.Cleanup(func() { _ = log.Close() })
	appended := make(chan error, 1)
	log.Append([]byte("claim"), func(_ int64, err error) { appended <- err })
	is(<-appended, nil)
	first, _ := take(9, nil)
	twin, _ := take(9, nil) // repeats calls as if their answers were lost
	begin := []shelf.Change{{Name: "a", ID: "1"}, {ID: "1", Data: []byte("abc")}, {Name: "b", ID: "2"}, {ID: "2", Data: []byte("x")}}
	is(first.Write(ctx, begin), nil)
	is(twin.Write(ctx, begin), nil)
	is(first.Write(ctx, []shelf.Change{{ID: "1", Data: []byte("de")}, {ID: "1", Data: []byte("fgh")}, {Name: "b"}, {ID: "2"}}), nil)

	second, files := take(16, nil)
	if !slices.Equal(files, []shelf.File{{Name: "a", ID: "1", Size: 8}}) {
		t.Errorf("the files are %v", files)
	}
	take(10, shelf.ErrTaken)
	is(first.Write(ctx, []shelf.Change{{ID: "1"}}), shelf.ErrTaken)
	var reads sync.WaitGroup // side by side, so that they may share round trips
	defer reads.Wait()
	for id, all := range map[string]string{"1": "abcdefgh", "2": ""} {
		for off := range 10 {
			reads.Go(func() {
				got, err := second.Read(ctx, id, int64(off), 4)
				if want := all[min(off, len(all)):min(off+4, len(all))]; err != nil || string(got) != want {
					t.Errorf("file %s has %q at %d, want %q: %v", id, got, off, want, err)
				}
			})
		}
	}
}
