package store

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/shelf/memshelf"
)

// logged is a store in a directory, with the entries that it should have.
type logged struct {
	*Store
	t      *testing.T
	random *rand.ChaCha8
	want   map[string][]byte
	at     engine.Position
}

func openLogged(t *testing.T) *logged {
	g := storefs.NewGuard(vfs.Default, t.TempDir(), 0, nil)
	s, err := Open(g, &pebble.Options{FS: g.FS(), DisableWAL: true, FormatMajorVersion: pebble.FormatValueSeparation, Logger: poisoner{g}, EventListener: g.Events(poisoner{g})})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return &logged{Store: s, t: t, random: rand.NewChaCha8([32]byte{1}), want: map[string][]byte{}, at: 1}
}

func (s *logged) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// message returns a value that no compression changes.
func (s *logged) message(size int) []byte {
	b := make([]byte, size)
	s.random.Read(b)
	b[0] = 1 << 3
	return b
}

func keyIn(m, n int) string { return fmt.Sprintf("%s%04d", loggedMaps[m].prefix, n) }

// save commits a batch with the entries, of which nil ones are deleted. A range, unless it is nil, is deleted first.
func (s *logged) save(void []string, entries map[string][]byte) {
	b := s.NewBatch(0, ValueLog{At: s.at})
	defer b.Close()
	if void != nil {
		s.must(b.deleteRange([]byte(void[0]), []byte(void[1])))
		maps.DeleteFunc(s.want, func(key string, _ []byte) bool { return void[0] <= key && key < void[1] })
	}
	for key, value := range entries {
		s.must(b.put([]byte(key), value))
		if s.want[key] = value; value == nil {
			delete(s.want, key)
		}
	}
	s.must(b.Commit(pebble.NoSync))
}

// check reads all entries in both ways, and checks the invariant S5.
func (s *logged) check() {
	snap, listed, large := s.DB.NewSnapshot(), map[string][]byte{}, 0
	defer snap.Close()
	for e, err := range withValues(snap, scan(snap, []byte{keys.State})) {
		s.must(err)
		listed[string(e.Key)] = e.Value
	}
	if !maps.EqualFunc(listed, s.want, bytes.Equal) {
		s.t.Fatalf("the store lists %d entries, which are not the %d that were saved", len(listed), len(s.want))
	}
	for key, want := range s.want {
		if got, err := s.Get([]byte(key), Value); !bytes.Equal(got, want) {
			s.t.Fatalf("%q has %d bytes, want %d: %v", key, len(got), len(want), err)
		}
		if m := loggedMapOf([]byte(key)); m != nil && len(want) >= m.from {
			large--
		}
	}
	it, err := snap.NewIter(&pebble.IterOptions{LowerBound: []byte{keys.Values}, UpperBound: []byte{keys.Values + 1}})
	s.must(err)
	for ok := it.First(); ok; ok = it.Next() {
		large++
	}
	if s.must(it.Close()); large != 0 {
		s.t.Fatalf("the value log has %d values more than there are large entries", large)
	}
}

func TestValueLogFollowsTheEntries(t *testing.T) {
	s, r := openLogged(t), rand.New(rand.NewPCG(1, 2))
	anyKey := func() string { return keyIn(r.IntN(len(loggedMaps)), r.IntN(40)) }
	for range 60 {
		var void []string
		if r.IntN(6) == 0 {
			void = slices.Sorted(slices.Values([]string{anyKey(), anyKey() + "x"}))
		}
		entries := map[string][]byte{"s of a user": pointerTo(nil, 1)} // it only looks like a pointer
		for range 20 {
			entries[anyKey()] = [][]byte{nil, s.message(100), s.message(2 << 10), s.message(17 << 10)}[r.IntN(4)]
		}
		s.save(void, entries)
		if s.at += engine.Position(r.IntN(2)); r.IntN(4) == 0 { // after a crash, a checkpoint may have the record of an earlier one
			s.must(s.Flush())
		}
		s.check()
	}
}

func (s *logged) blobFiles() []string {
	names, err := filepath.Glob(filepath.Join(s.Dir, "*.blob"))
	s.must(err)
	return names
}

func (s *logged) filesHave(value []byte) bool {
	return slices.ContainsFunc(s.blobFiles(), func(name string) bool {
		b, _ := os.ReadFile(name) // the store may have deleted it
		return bytes.Contains(b, value[len(value)/2:][:32])
	})
}

// fill saves large values in three checkpoints.
func (s *logged) fill() {
	for range 3 {
		entries := map[string][]byte{}
		for n := range 20 {
			entries[keyIn(2, 3*n+int(s.at))] = s.message(3 << 10)
		}
		s.save(nil, entries)
		s.must(s.Flush())
		s.at++
	}
}

func TestCompactionsLeaveValuesAlone(t *testing.T) {
	s := openLogged(t)
	s.fill()
	before := s.blobFiles()
	s.must(s.DB.Compact(t.Context(), []byte{0}, []byte{0xff}, false))
	if after := s.blobFiles(); len(before) != 3 || !slices.Equal(before, after) {
		t.Errorf("a compaction has changed the blob files from %q to %q", before, after)
	}
	s.check()
}

func TestPurgeRemovesOneValueFromItsFile(t *testing.T) {
	s := openLogged(t)
	s.fill()
	erased, kept := s.want[keyIn(2, 10)], s.want[keyIn(2, 13)]
	s.save(nil, map[string][]byte{keyIn(2, 10): nil})
	s.must(errors.Join(s.Flush(), s.Purge(t.Context(), time.Minute)))
	s.check()
	s.DB.TestOnlyWaitForCleaning()
	if s.filesHave(erased) || !s.filesHave(kept) {
		t.Errorf("the files have the erased value: %t, and the kept value: %t", s.filesHave(erased), s.filesHave(kept))
	}
	_, err := VerifyDirectory(t.Context(), s.Dir) // a rewritten file has another index
	s.must(err)
}

func TestDamagedBlobFileIsFound(t *testing.T) {
	s := openLogged(t)
	s.fill()
	name := s.blobFiles()[1]
	b, err := os.ReadFile(name)
	s.must(err)
	for _, at := range []int{len(b) / 2, len(b) - 50, len(b) - 30} { // in a value, the index and the footer
		damaged := slices.Clone(b)
		damaged[at] ^= 1
		s.must(os.WriteFile(name, damaged, 0o600))
		if _, err := VerifyDirectory(t.Context(), s.Dir); err == nil || !strings.Contains(err.Error(), name+" of the saved state is damaged") {
			t.Errorf("damage at %d of %d in a directory: %v", at, len(b), err)
		}
		onShelf := memshelf.NewDisk().Open()
		files, _ := filepath.Glob(s.Dir + "/*")
		for _, file := range files {
			content, _ := os.ReadFile(file)
			s.must(onShelf.Write(t.Context(), []shelf.Change{{Name: "/state/" + filepath.Base(file), ID: file}, {ID: file, Data: content}}))
		}
		if err := VerifyShelf(t.Context(), onShelf); err == nil || !strings.Contains(err.Error(), "is damaged") {
			t.Errorf("damage at %d of %d on a shelf: %v", at, len(b), err)
		}
	}
}

// A checkpoint that writes the whole flow begins with the deletion of a range, whose first key has one byte.
func TestValuesBehindAShortKeyAreInABlobFile(t *testing.T) {
	s := openLogged(t)
	value := s.message(3 << 10)
	s.save([]string{string(keys.Flow), string(keys.Flow + 1)}, map[string][]byte{keyIn(2, 1): value})
	s.must(s.Flush())
	if !s.filesHave(value) {
		t.Errorf("the blob files %q lack the value", s.blobFiles())
	}
	s.check()
}

// Pebble would panic in a goroutine of its own, at each start.
func TestRewriteThatMeetsDamageEndsNothing(t *testing.T) {
	s := openLogged(t)
	s.fill()
	lost, name := s.want[keyIn(2, 13)], s.blobFiles()[0]
	b, err := os.ReadFile(name)
	s.must(err)
	b[bytes.Index(b, lost[100:132])] ^= 1
	s.must(os.WriteFile(name, b, 0o600))
	s.save(nil, map[string][]byte{keyIn(2, 1): nil})
	s.must(s.Flush())
	if err := s.Purge(t.Context(), 200*time.Millisecond); err == nil || s.Healthy() != nil {
		t.Errorf("the purge: %v; the store: %v", err, s.Healthy())
	}
	loss, err := s.LossIn(t.Context(), name)
	if s.must(err); loss == nil || !slices.ContainsFunc(loss.Entries, func(k engine.Key) bool { return k.Entry == "0013" }) || len(loss.Entries) > 2 {
		t.Errorf("the loss is %+v", loss)
	}
	if got, err := s.Get([]byte(keyIn(2, 58)), Value); !bytes.Equal(got, s.want[keyIn(2, 58)]) {
		t.Errorf("another value of the file: %v", err)
	}
}
