package queue

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/test/kit/platform"
	"github.com/pawl-go/pawl/queue/memfs"
)

// follow applies all entries of the source to the copy, in blocks of up to n bytes, each
// with a buffer of its own.
func follow(q *Queue, r *BlockReader, source *Queue, n int) error {
	for {
		b, ok, err := r.TryNext(n)
		if err != nil || !ok {
			return err
		}
		if err := begin(q, source, b.Cycle); err != nil {
			return err
		}
		if b.End {
			if err := begin(q, source, b.Cycle+1); err != nil {
				return err
			}
		}
		b.Bytes = bytes.Clone(b.Bytes)
		if err := q.Apply(b); err != nil {
			return err
		}
	}
}

func begin(q, source *Queue, cycle uint32) error {
	h, err := source.Head(cycle)
	if err != nil {
		return err
	}
	return q.BeginCycle(h)
}

func mustBar(t testing.TB, q *Queue) {
	t.Helper()
	if err := q.Bar(t.Context(), "it is a copy"); err != nil {
		t.Fatal(err)
	}
}

// sameBytes compares the published bytes of two queues.
func sameBytes(t *testing.T, a, b *Queue) {
	t.Helper()
	others := b.Cycles()
	for k, c := range a.Cycles() {
		x, err := os.ReadFile(c.Path)
		if err != nil {
			t.Fatal(err)
		}
		y, err := os.ReadFile(others[k].Path)
		if err != nil {
			t.Fatal(err)
		}
		if c.Bytes <= dataStart || c.Bytes != others[k].Bytes || !bytes.Equal(x[dataStart:c.Bytes], y[dataStart:c.Bytes]) {
			t.Fatalf("cycle %d differs: %d and %d bytes", c.Number, c.Bytes, others[k].Bytes)
		}
	}
}

// TestCopyIsIdentical compares the entries and bytes of a copy with its source while the
// source grows, also after the copy was closed and opened again. A local tailer follows
// the copy.
func TestCopyIsIdentical(t *testing.T) {
	platform.NeedRenameOverOpenFiles(t)
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	r := rand.New(rand.NewPCG(seed, 5))
	from, to := t.TempDir(), t.TempDir()
	src := mustOpen(t, from, small())
	if err := src.OpenCyclesWith([]byte("epoch 1")); err != nil {
		t.Fatal(err)
	}
	q := mustOpen(t, to, small())
	mustBar(t, q)
	tl := q.NewTailer(0)
	defer tl.Close()
	if _, _, ok, err := tl.TryNext(); ok || err != nil {
		t.Fatalf("in an empty copy: %t %v", ok, err)
	}
	seen := 0
	var is []Index
	var ps []string
	for round := range 8 {
		i, p := mixed(t, src, r, 100)
		is, ps = append(is, i...), append(ps, p...)
		br := src.NewBlockReader(q.Place())
		if err := follow(q, br, src, 1+r.IntN(20<<10)); err != nil {
			t.Fatalf("round %d: %v", round, err)
		}
		br.Close()
		for ; seen < len(is); seen++ {
			i, p, ok, err := tl.TryNext()
			if err != nil || !ok || i != is[seen] || string(p) != ps[seen] {
				t.Fatalf("tailer of the copy: entry %d is %s %t %v, want %s", seen, i, ok, err, is[seen])
			}
		}
		if _, err := q.Append([]byte("x")); !errors.As(err, new(*BarredError)) {
			t.Fatalf("append to a copy: %v", err)
		}
		if q.Place() != src.Place() || q.Last() != src.Last() {
			t.Fatalf("the copy ends at %s and %v, the source at %s and %v", q.Last(), q.Place(), src.Last(), src.Place())
		}
		if round%3 == 2 {
			tl.Close()
			mustClose(t, q)
			q = mustOpen(t, to, small())
			mustBar(t, q)
			tl = q.NewTailer(is[seen-1] + 1)
			defer tl.Close()
			if q.Recovered() != nil {
				t.Fatalf("round %d: recovered %+v", round, q.Recovered())
			}
		}
	}
	if err := q.WaitDurable(t.Context(), q.Last()); err != nil {
		t.Fatal(err)
	}
	sameBytes(t, src, q)
	at, note, err := q.LastNote(q.Last())
	if err != nil || at > q.Last() || string(note) != "a note" && string(note) != "epoch 1" {
		t.Fatalf("last note %s %q %v", at, note, err)
	}
	if at, note, err := q.LastNote(NewIndex(3, 0)); err != nil || at != NewIndex(3, 0) || string(note) != "epoch 1" {
		t.Fatalf("the note that cycle 3 begins with: %s %q %v", at, note, err)
	}
	// The copy takes over: its own entries go into a new cycle.
	end := q.Last().Cycle()
	if err := q.Unbar(); err != nil {
		t.Fatal(err)
	}
	if i := mustAppend(t, q, "mine"); i != NewIndex(end+1, 0) {
		t.Fatalf("appended as %s behind cycle %d", i, end)
	}
	mustClose(t, q)
	for _, dir := range []string{from, to} {
		if rep, err := Verify(dir, CheckOptions{}); err != nil || rep.Damaged() || rep.Cycles[0].Notes == 0 {
			t.Fatalf("verify %s: %+v %v", dir, rep.Problems, err)
		}
	}
}

// TestApplyRejects: blocks that are damaged or not the next one change nothing.
func TestApplyRejects(t *testing.T) {
	platform.NeedRenameOverOpenFiles(t)
	src := mustOpen(t, t.TempDir(), small())
	for k := range 20 {
		mustAppend(t, src, content(k))
	}
	if _, err := src.AppendBatch([]byte("first"), []byte("second")); err != nil {
		t.Fatal(err)
	}
	br := src.NewBlockReader(Place{})
	defer br.Close()
	whole, ok, err := br.TryNext(100 << 10)
	if err != nil || !ok {
		t.Fatal(ok, err)
	}
	q := mustOpen(t, t.TempDir(), small())
	if err := q.Apply(whole); !errors.Is(err, errNotBarred) {
		t.Fatalf("on a queue that is not barred: %v", err)
	}
	if err := begin(q, src, 1); !errors.Is(err, errNotBarred) {
		t.Fatalf("begin on a queue that is not barred: %v", err)
	}
	mustBar(t, q)
	if err := q.Apply(whole); !errors.Is(err, ErrBadBlock) {
		t.Fatalf("apply without BeginCycle: %v", err)
	}
	if err := begin(q, src, 1); err != nil {
		t.Fatal(err)
	}
	if err := q.BeginCycle(CycleHead{Cycle: 5, Bytes: 32 << 10}); err != nil {
		t.Fatalf("begin an empty queue with cycle 5: %v", err)
	}
	if err := begin(q, src, 1); err != nil {
		t.Fatal(err)
	}
	refused := func(what string, want error, change func(b *Block)) {
		t.Helper()
		b := whole
		b.Bytes = bytes.Clone(whole.Bytes)
		change(&b)
		if err := q.Apply(b); !errors.Is(err, want) {
			t.Fatalf("%s: %v", what, err)
		}
		if q.Last() != 0 {
			t.Fatalf("%s: the queue ends at %s", what, q.Last())
		}
	}
	for off := 0; off < len(whole.Bytes); off += 37 {
		refused("a bit", ErrBadBlock, func(b *Block) { b.Bytes[off] ^= 1 << (off % 8) })
	}
	refused("an entry too few", ErrBadBlock, func(b *Block) { b.Entries-- })
	refused("no end", ErrPlace, func(b *Block) { b.End = true })
	refused("another place", ErrPlace, func(b *Block) { b.Offset += 8 })
	refused("another entry", ErrPlace, func(b *Block) { b.Seq++ })
	refused("another cycle", ErrPlace, func(b *Block) { b.Cycle++ })
	refused("half a batch", ErrBadBlock, func(b *Block) { b.Bytes = b.Bytes[:len(b.Bytes)-24]; b.Entries-- })
	refused("half an entry", ErrBadBlock, func(b *Block) { b.Bytes = b.Bytes[:len(b.Bytes)-8] })
	refused("nothing", ErrBadBlock, func(b *Block) { b.Bytes = nil })
	head, err := src.Head(1)
	if err != nil {
		t.Fatal(err)
	}
	proved, err := whole.Prove(head, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, other := range []CycleHead{{Salt: head.Salt + 1, Bytes: head.Bytes}, {Salt: head.Salt, Bytes: head.Bytes * 2}} {
		foreign := *proved
		foreign.head = other
		if err := q.ApplyProved(&foreign); !errors.Is(err, ErrBadBlock) || q.Last() != 0 {
			t.Fatalf("a block checked against another cycle: %v, the queue ends at %s", err, q.Last())
		}
	}
	if err := q.Apply(whole); err != nil {
		t.Fatal(err)
	}
	if err := q.Apply(whole); !errors.Is(err, ErrPlace) {
		t.Fatalf("the same block again: %v", err)
	}
	if err := q.BeginCycle(CycleHead{Cycle: 5, Bytes: 32 << 10}); !errors.Is(err, ErrPlace) {
		t.Fatalf("a cycle out of turn: %v", err)
	}
	if err := q.BeginCycle(CycleHead{Cycle: 2, Bytes: 12345}); err == nil {
		t.Fatal("BeginCycle with an invalid size succeeds")
	}
}

// TestCopyBeginsAtAnyCycle: an empty copy begins with the oldest cycle that the source has kept.
func TestCopyBeginsAtAnyCycle(t *testing.T) {
	src := mustOpen(t, t.TempDir(), small())
	fillCycles(t, src, 5)
	dir := t.TempDir()
	q := mustOpen(t, dir, small())
	mustBar(t, q)
	tl := q.NewTailer(0)
	defer tl.Close()
	if _, _, ok, err := tl.TryNext(); ok || err != nil {
		t.Fatal(ok, err)
	}
	br := src.NewBlockReader(Place{Index: NewIndex(3, 0)})
	defer br.Close()
	if err := follow(q, br, src, 8<<10); err != nil {
		t.Fatal(err)
	}
	if q.First() != NewIndex(3, 0) || q.Last() != src.Last() {
		t.Fatalf("the copy has %s to %s", q.First(), q.Last())
	}
	if i, _, ok, err := tl.TryNext(); err != nil || !ok || i != NewIndex(3, 0) {
		t.Fatalf("a tailer that was made before: %s %t %v", i, ok, err)
	}
	mustClose(t, q)
	if q = mustOpen(t, dir, small()); q.First() != NewIndex(3, 0) {
		t.Fatalf("First %s after reopening", q.First())
	}
}

// TestOpeningNoteReducesMaxEntry: an entry that does not fit behind the note of a cycle
// is rejected at once, and not tried in one cycle after the other.
func TestOpeningNoteReducesMaxEntry(t *testing.T) {
	q := mustOpen(t, t.TempDir(), small())
	note := []byte("epoch 7")
	if err := q.OpenCyclesWith(note); err != nil {
		t.Fatal(err)
	}
	mustAppend(t, q, "x")
	largest := MaxEntry(small().CycleBytes)
	for _, appendOne := range []func([]byte) (Index, error){q.Append, q.AppendNote} {
		if i, err := appendOne(make([]byte, largest-1)); !errors.Is(err, ErrTooLarge) {
			t.Fatalf("the largest entry behind a note: %s %v", i, err)
		}
	}
	if i := mustAppend(t, q, string(make([]byte, largest-int(entrySize(len(note)+1))))); i.Seq() != 1 || i.Cycle() > 3 {
		t.Fatalf("the largest entry that fits behind a note has index %s", i)
	}
	if err := q.OpenCyclesWith(make([]byte, 8<<10)); !errors.Is(err, ErrTooLarge) {
		t.Fatalf("a note of 8 KiB: %v", err)
	}
}

// TestSuccessorReplacesBegunCycle: a copy that takes over drops the cycle that the old
// source had begun.
func TestSuccessorReplacesBegunCycle(t *testing.T) {
	platform.NeedRenameOverOpenFiles(t)
	src := mustOpen(t, t.TempDir(), small())
	mustAppend(t, src, "x")
	dir := t.TempDir()
	q := mustOpen(t, dir, small())
	mustBar(t, q)
	br := src.NewBlockReader(Place{})
	defer br.Close()
	if err := follow(q, br, src, 8<<10); err != nil {
		t.Fatal(err)
	}
	begun := CycleHead{Cycle: 2, Bytes: 32 << 10, Salt: 12345, Created: someday}
	if err := errors.Join(q.BeginCycle(begun), q.BeginCycle(begun)); err != nil {
		t.Fatal(err)
	}
	for q.Last().Cycle() < 2 {
		if _, err := q.AppendNote(make([]byte, 5000)); err != nil {
			t.Fatal(err)
		}
	}
	if h, err := q.Head(2); err != nil || h.Salt == begun.Salt {
		t.Fatalf("it continues in %+v, %v", h, err)
	}
	if err := q.Unbar(); err != nil {
		t.Fatal(err)
	}
	mustAppend(t, q, "y")
	mustClose(t, q)
	if rep, err := Verify(dir, CheckOptions{}); err != nil || rep.Damaged() {
		t.Fatalf("verify: %+v %v", rep.Problems, err)
	}
}

// TestUnbarWithAFullDisk: the queue stays barred, and continues as a copy.
func TestUnbarWithAFullDisk(t *testing.T) {
	src := mustOpen(t, t.TempDir(), small())
	mustAppend(t, src, "x")
	cfg := small()
	fsys := memfs.New()
	cfg.FS = fsys
	q := mustOpen(t, "copy", cfg)
	mustBar(t, q)
	br := src.NewBlockReader(Place{})
	defer br.Close()
	if err := follow(q, br, src, 8<<10); err != nil {
		t.Fatal(err)
	}
	fsys.SetRoom(0)
	if err := q.Unbar(); !errors.As(err, new(*FullError)) {
		t.Fatalf("Unbar on a full disk: %v", err)
	}
	if _, err := q.Append([]byte("mine")); !errors.As(err, new(*BarredError)) {
		t.Fatalf("appended: %v", err)
	}
	mustAppend(t, src, "y")
	if err := follow(q, br, src, 8<<10); err != nil {
		t.Fatalf("the copy does not continue: %v", err)
	}
	fsys.SetRoom(-1)
	if err := q.Unbar(); err != nil {
		t.Fatal(err)
	}
	if i := mustAppend(t, q, "mine"); i != NewIndex(2, 0) {
		t.Fatalf("appended as %s", i)
	}
	mustClose(t, q)
}

// TestBarWaitsForOpenSlots: meanwhile new appends fail.
func TestBarWaitsForOpenSlots(t *testing.T) {
	q := mustOpen(t, t.TempDir(), small())
	s, err := q.Reserve(2)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := q.Bar(ctx, "leaving"); !errors.Is(err, context.Canceled) {
		t.Fatalf("Bar with a slot open: %v", err)
	}
	if _, err := q.Append([]byte("x")); err == nil || q.Barred() != "leaving" {
		t.Fatalf("an append while barring: %v", err)
	}
	barred := make(chan error, 1)
	go func() { barred <- q.Bar(t.Context(), "left") }()
	copy(s.Bytes(), "ok")
	if _, err := s.Commit(); err != nil {
		t.Fatal(err)
	}
	if err := <-barred; err != nil {
		t.Fatal(err)
	}
	if i, err := q.AppendNote([]byte("epoch")); err != nil || i != NewIndex(1, 1) {
		t.Fatalf("a note on a barred queue: %s %v", i, err)
	}
	q.tendAt(someday)
	if err := q.Unbar(); err != nil {
		t.Fatal(err)
	}
	if i := mustAppend(t, q, "x"); i != NewIndex(1, 2) {
		t.Fatalf("appended as %s", i)
	}
}

// TestCopyIgnoresForeignMarks: a mark in a copied entry refers to the disk of the
// source. If a power cut of the copy loses entries below it, that is a torn tail and no
// damage; entries that the copy has flushed are kept.
func TestCopyIgnoresForeignMarks(t *testing.T) {
	for range rounds(t, 20) {
		seed := rand.Uint64()
		r := rand.New(rand.NewPCG(seed, 6))
		src := mustOpen(t, t.TempDir(), Config{CycleBytes: 16 << 10, Logger: quiet(), Durability: Process})
		fsys := memfs.New()
		cfg := Config{CycleBytes: 16 << 10, Logger: quiet(), Durability: Process, FS: fsys, FlushEvery: time.Hour}
		q, err := Open("q", cfg)
		if err != nil {
			t.Fatal(err)
		}
		mustBar(t, q)
		br := src.NewBlockReader(Place{})
		defer br.Close()
		kept := Index(0)
		for range 1 + r.IntN(6) {
			for range r.IntN(30) {
				if err := src.WaitDurable(t.Context(), mustAppend(t, src, string(make([]byte, r.IntN(700))))); err != nil {
					t.Fatal(err)
				}
			}
			if err := follow(q, br, src, 4<<10); err != nil {
				t.Fatal(err)
			}
			if r.IntN(3) == 0 {
				kept = q.Last()
				if err := q.WaitDurable(t.Context(), kept); err != nil {
					t.Fatal(err)
				}
			}
		}
		after := fsys.Crash(r)
		_ = q.Close()
		cfg.FS = after
		q, err = Open("q", cfg)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if q.Last() < kept {
			t.Fatalf("seed %d: the copy ends at %s, %s was flushed", seed, q.Last(), kept)
		}
		mustBar(t, q)
		again := src.NewBlockReader(q.Place())
		if err := follow(q, again, src, 4<<10); err != nil || q.Last() != src.Last() {
			t.Fatalf("seed %d: the copy catches up to %s of %s: %v", seed, q.Last(), src.Last(), err)
		}
		again.Close()
		mustClose(t, q)
	}
}

// TestOwnCycleIgnoresForeignMarks: another host has continued a cycle of this one, which
// copies its end from there, with a mark for the other host's disk. After a power cut,
// entries that were not flushed here are a torn tail and no damage.
func TestOwnCycleIgnoresForeignMarks(t *testing.T) {
	platform.NeedRenameOverOpenFiles(t)
	for range rounds(t, 20) {
		seed := rand.Uint64()
		r := rand.New(rand.NewPCG(seed, 7))
		fsys := memfs.New()
		cfg := Config{CycleBytes: 64 << 10, Logger: quiet(), Durability: Process, FS: fsys, FlushEvery: time.Hour}
		q, err := Open("q", cfg)
		if err != nil {
			t.Fatal(err)
		}
		for range 20 + r.IntN(20) {
			mustAppend(t, q, string(make([]byte, r.IntN(700))))
		}
		mustBar(t, q)
		other := mustOpen(t, t.TempDir(), Config{CycleBytes: 64 << 10, Logger: quiet(), Durability: Process})
		mustBar(t, other)
		there := q.NewBlockReader(Place{})
		if err := follow(other, there, q, 4<<10); err != nil {
			t.Fatal(err)
		}
		there.Close()
		if err := other.WaitDurable(t.Context(), other.Last()); err != nil {
			t.Fatal(err)
		}
		if err := other.Unbar(); err != nil {
			t.Fatal(err)
		}
		if err := other.WaitDurable(t.Context(), mustAppend(t, other, "goes on")); err != nil {
			t.Fatal(err)
		}
		back := other.NewBlockReader(q.Place())
		if err := follow(q, back, other, 4<<10); err != nil || q.Last() != other.Last() {
			t.Fatalf("seed %d: the copy follows to %s of %s: %v", seed, q.Last(), other.Last(), err)
		}
		back.Close()
		after := fsys.Crash(r)
		_ = q.Close()
		cfg.FS = after
		if q, err = Open("q", cfg); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		mustClose(t, q)
		mustClose(t, other)
	}
}

// TestFirstBlock: the first block of a copy may end its cycle, or belong to the cycle
// after the one that was begun.
func TestFirstBlock(t *testing.T) {
	platform.NeedRenameOverOpenFiles(t)
	src := mustOpen(t, t.TempDir(), small())
	mustAppend(t, src, "a")
	if err := src.Roll(); err != nil {
		t.Fatal(err)
	}
	mustAppend(t, src, "b")
	q := mustOpen(t, t.TempDir(), small())
	mustBar(t, q)
	r := src.NewBlockReader(Place{})
	defer r.Close()
	if err := follow(q, r, src, 4<<10); err != nil {
		t.Fatalf("a first block that ends its cycle: %v", err)
	}
	sameBytes(t, src, q)
	late := mustOpen(t, t.TempDir(), small())
	mustBar(t, late)
	if err := begin(late, src, 1); err != nil { // without any block of it: retention has deleted it first
		t.Fatal(err)
	}
	rest := src.NewBlockReader(Place{Index: NewIndex(2, 0)})
	defer rest.Close()
	if err := follow(late, rest, src, 4<<10); err != nil || late.First() != NewIndex(2, 0) || late.Last() != src.Last() {
		t.Fatalf("begun with cycle 1, and copied from cycle 2 on: %s to %s, %v", late.First(), late.Last(), err)
	}
	for _, c := range []*Queue{src, q, late} {
		mustClose(t, c)
	}
}

// TestSetAside removes the entries from each index on, and keeps their bytes. Tailers
// that have read them get an error, and new entries get their indexes.
func TestSetAside(t *testing.T) {
	platform.NeedRenameOverOpenFiles(t)
	const n = 60
	for cut := 0; cut <= n; cut += 4 {
		dir := t.TempDir()
		q := mustOpen(t, dir, small())
		var is []Index
		for k := range n {
			is = append(is, mustAppend(t, q, content(k)))
		}
		named := mustNamed(t, q, "n", PositionOptions{Start: q.Last() + 1})
		if err := named.Close(); err != nil {
			t.Fatal(err)
		}
		reader := mustOpenReadOnly(t, dir)
		tl, behind := reader.NewTailer(is[n-1]), reader.NewTailer(0)
		defer tl.Close()
		defer behind.Close()
		for _, tl := range []*Tailer{tl, behind} {
			if _, _, ok, err := tl.TryNext(); !ok || err != nil {
				t.Fatal(ok, err)
			}
		}
		if _, err := SetAside(dir, small(), is[0], "diverged"); !errors.As(err, new(*LockedError)) {
			t.Fatalf("SetAside of an open queue: %v", err)
		}
		mustClose(t, q)
		from := q.Last() + 1
		if cut < n {
			from = is[cut]
		}
		rec, err := SetAside(dir, small(), from, "diverged")
		if err != nil || cut < n != (rec != nil) {
			t.Fatalf("cut at %s: %+v %v", from, rec, err)
		}
		if rec != nil && (rec.Entries != n-cut || rec.Index != from || rec.Reason != "diverged" || len(rec.Files) == 0) {
			t.Fatalf("cut at %s: %+v", from, rec)
		}
		if cut < n {
			if err := tl.checkReplaced(); !errors.Is(err, ErrSetAside) {
				t.Fatalf("cut at %s: a tailer that had read all of it: %v", from, err)
			}
		}
		// A tailer that is behind reads the open file to its end, and gets the error
		// then if the file was cut.
		var told error
		for told == nil {
			_, _, ok, err := behind.TryNext()
			if told = err; !ok && err == nil {
				if told = behind.checkReplaced(); told == nil {
					break
				}
			}
		}
		if wants := cut < n && is[cut].Cycle() == 1; wants != errors.Is(told, ErrSetAside) || !wants && told != nil {
			t.Fatalf("cut at %s: a tailer from the start got %v", from, told)
		}
		q = mustOpen(t, dir, small())
		got, _ := all(t, q, 0)
		if len(got) != cut || q.Recovered() != nil {
			t.Fatalf("cut at %s: %d entries are left, want %d; %+v", from, len(got), cut, q.Recovered())
		}
		i := mustAppend(t, q, "another history")
		if cut < n && i != from {
			t.Fatalf("cut at %s: the next one is %s", from, i)
		}
		mustNext(t, mustNamed(t, q, "n", PositionOptions{}), "another history")
		mustClose(t, q)
		if rep, err := Verify(dir, CheckOptions{}); err != nil || rep.Damaged() {
			t.Fatalf("cut at %s: verify %+v %v", from, rep.Problems, err)
		}
	}
}

func TestSetAsideKeepsBatchesWhole(t *testing.T) {
	platform.NeedRenameOverOpenFiles(t)
	dir := t.TempDir()
	q := mustOpen(t, dir, small())
	mustAppend(t, q, "a")
	if _, err := q.AppendBatch([]byte("b"), []byte("c")); err != nil {
		t.Fatal(err)
	}
	mustClose(t, q)
	if _, err := SetAside(dir, small(), NewIndex(1, 2), "x"); !errors.Is(err, ErrPlace) {
		t.Fatalf("SetAside in the middle of a batch: %v", err)
	}
	if rec, err := SetAside(dir, small(), NewIndex(1, 1), "x"); err != nil || rec.Entries != 2 || rec.Last != NewIndex(1, 0) {
		t.Fatalf("%+v %v", rec, err)
	}
}

// TestReplacedCycleIsClosed: after Close, the empty cycle that a copied one has replaced
// has no open file and no mapping.
func TestReplacedCycleIsClosed(t *testing.T) {
	platform.NeedRenameOverOpenFiles(t)
	source := mustOpen(t, t.TempDir(), small())
	mustAppend(t, source, "x")
	dir := t.TempDir()
	q := mustOpen(t, dir, small())
	mustBar(t, q)
	if err := begin(q, source, source.Last().Cycle()); err != nil {
		t.Fatal(err)
	}
	mustClose(t, q)
	if files, maps, _ := usage(t, dir); files+maps > 0 {
		t.Errorf("%d files and %d mappings are left", files, maps)
	}
}

// stubbornFS refuses renames while refuses is set, as Windows does while a virus scanner has the file open.
type stubbornFS struct {
	FS
	refuses *atomic.Bool
}

func (f stubbornFS) OpenDir(path string, create bool) (Dir, error) {
	d, err := f.FS.OpenDir(path, create)
	return stubbornDir{d, f.refuses}, err
}

type stubbornDir struct {
	Dir
	refuses *atomic.Bool
}

func (d stubbornDir) Rename(from, to string) error {
	if d.refuses.Load() {
		return fs.ErrPermission
	}
	return d.Dir.Rename(from, to)
}

func TestBeginCycleAfterAFailedRename(t *testing.T) {
	for _, cycle := range []uint32{1, 7} { // the empty cycle is replaced, or removed first
		var refuses atomic.Bool
		cfg := small()
		cfg.FS = stubbornFS{memfs.New(), &refuses}
		q := mustOpen(t, "q", cfg)
		mustBar(t, q)
		head := CycleHead{Cycle: cycle, Bytes: 32 << 10, Salt: 12345, Created: someday}
		refuses.Store(true)
		if err := q.BeginCycle(head); !errors.Is(err, fs.ErrPermission) {
			t.Fatalf("cycle %d while renames fail: %v", cycle, err)
		}
		refuses.Store(false)
		if err := q.BeginCycle(head); err != nil {
			t.Errorf("cycle %d afterwards: %v", cycle, err)
		}
	}
}
