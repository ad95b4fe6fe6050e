package tape_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
	"github.com/pawl-go/pawl/queue"
)

// small makes short cycles, frames and caches, so that few entries reach all of the code.
var small = tape.Config{CycleBytes: 4 << 10, FrameBytes: 256, CacheBytes: 1 << 10}

// newDisk returns a disk with short reads, so that old entries have to be searched for.
func newDisk() *memtape.Disk {
	d := memtape.NewDisk()
	d.Batch = 16
	return d
}

func open(t *testing.T, tp tape.Tape, m tape.Mark, c tape.Config) *tape.Log {
	t.Helper()
	c.Random = rand.Uint64
	l, err := tape.Open(t.Context(), tp, m, c)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func claim(t *testing.T, l *tape.Log, home string) {
	t.Helper()
	if err := l.Claim(t.Context(), []byte(home)); err != nil {
		t.Fatal(err)
	}
}

// entry is what the tests append as the n-th entry: some fill several frames.
func entry(n int) []byte {
	size := n % 40
	if n%50 == 7 {
		size = 700
	}
	return fmt.Appendf(nil, "%d %s", n, strings.Repeat("x", size))
}

// fill appends entries and waits until they count.
func fill(t *testing.T, l *tape.Log, from, to int) (at []queue.Index) {
	t.Helper()
	for n := from; n < to; n++ {
		i, err := l.Append(entry(n))
		if err != nil {
			t.Fatal(err)
		}
		at = append(at, i)
	}
	if err := l.WaitDurable(t.Context(), at[len(at)-1]); err != nil {
		t.Fatal(err)
	}
	return at
}

// check reads entries from one on.
func check(t *testing.T, l *tape.Log, at []queue.Index, first int) {
	t.Helper()
	r := l.NewTailer(at[first])
	defer r.Close()
	for n := first; n < len(at); n++ {
		i, p, ok, err := r.TryNext()
		if err != nil || !ok || i != at[n] || !bytes.Equal(p, entry(n)) {
			t.Fatalf("entry %d: %v %.20q %v %v, want %v", n, i, p, ok, err, at[n])
		}
	}
	if i, _, ok, err := r.TryNext(); ok || err != nil {
		t.Fatalf("behind the last entry: %v %v %v", i, ok, err)
	}
}

func TestAppendAndRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := newDisk()
		l := open(t, disk.Open(), tape.Mark{}, small)
		defer l.Close()
		claim(t, l, "here")
		at := fill(t, l, 0, 500)
		if n := len(l.Cycles()); n < 5 {
			t.Fatalf("%d cycles", n)
		}
		for first := range at {
			if first%37 == 0 {
				check(t, l, at, first)
			}
			if p, err := l.Read(at[first]); err != nil || !bytes.Equal(p, entry(first)) {
				t.Fatalf("read %v: %.20q, %v", at[first], p, err)
			}
		}
	})
}

// Another process reads on from any mark and has the same entries, also when it becomes the leader.
func TestMarks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := newDisk()
		disk.Twice = func(frame []byte) bool { return len(frame)%5 == 0 }
		l := open(t, disk.Open(), tape.Mark{}, small)
		defer l.Close()
		claim(t, l, "here")
		at := fill(t, l, 0, 300)
		for n := range at {
			if n%11 != 0 && n != len(at)-1 {
				continue
			}
			other := open(t, disk.Open(), l.MarkOf(at[n]), small)
			if got, want := fmt.Sprint(other.Cycles()), fmt.Sprint(l.Cycles()); other.Last() != l.Last() || len(other.Cycles()) != len(l.Cycles()) {
				t.Fatalf("from the mark of %v:\n%s\nwant\n%s", at[n], got, want)
			}
			for k, c := range other.Cycles() {
				if w := l.Cycles()[k]; c.Bytes != w.Bytes || c.Entries != w.Entries || c.First != w.First || c.Last != w.Last {
					t.Fatalf("from the mark of %v: %+v, want %+v", at[n], c, w)
				}
			}
			check(t, other, at, n)
			check(t, other, at, 0)
			if k := other.Leader(); string(k.Home) != "here" {
				t.Errorf("the keeper is at %q", k.Home)
			}
			other.Close()
		}
	})
}

// A leader that is cut off acts on nothing once another can be the leader, and none of its entries counts.
func TestTakeOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := newDisk()
		wire := disk.Open()
		l := open(t, wire, tape.Mark{}, small)
		defer l.Close()
		claim(t, l, "first")
		at := fill(t, l, 0, 100)
		if !l.Leased() {
			t.Error("a keeper has no lease")
		}

		next := open(t, disk.Open(), l.MarkOf(at[50]), small)
		defer next.Close()
		following, stop := context.WithCancel(t.Context())
		go next.Follow(following)
		time.Sleep(2 * time.Second)
		if k := next.Leader(); k.Silent > 300*time.Millisecond {
			t.Errorf("an idle keeper is silent for %v", k.Silent)
		}

		wire.Cut(true)
		lost, err := l.Append([]byte("never counts"))
		if err != nil {
			t.Fatal(err)
		}
		for next.Leader().Silent < time.Second {
			time.Sleep(10 * time.Millisecond)
		}
		if l.Leased() {
			t.Error("the keeper still has a lease when the log has been silent for a second")
		}
		claim(t, next, "second")
		stop()
		if err := next.WaitLease(t.Context()); err != nil {
			t.Fatal(err)
		}
		wire.Cut(false)
		if err := l.WaitDurable(t.Context(), lost); !errors.Is(err, tape.ErrDeposed) {
			t.Errorf("an entry of the deposed keeper: %v", err)
		}
		if _, err := l.Append(nil); !errors.Is(err, tape.ErrDeposed) {
			t.Errorf("the deposed keeper appends: %v", err)
		}
		at = append(at, fill(t, next, 100, 200)...)
		check(t, next, at, 0)
		third := open(t, disk.Open(), tape.Mark{}, small)
		defer third.Close()
		check(t, third, at, 0)
	})
}

// A leader that lives when another claims keeps its lease from overlapping with that of the new one.
func TestLeasesDoNotOverlap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := newDisk()
		wire := disk.Open()
		l := open(t, wire, tape.Mark{}, tape.Config{})
		defer l.Close()
		claim(t, l, "first")
		next := open(t, disk.Open(), tape.Mark{}, tape.Config{})
		defer next.Close()
		wire.Cut(true)
		claim(t, next, "second")
		for range 2000 {
			if l.Leased() && next.Leased() {
				t.Fatal("both have a lease")
			}
			time.Sleep(time.Millisecond)
		}
		if !next.Leased() {
			t.Error("the new keeper has no lease after two seconds")
		}
	})
}

func TestRivals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := newDisk()
		var logs [3]*tape.Log
		for i := range logs {
			logs[i] = open(t, disk.Open(), tape.Mark{}, small)
			defer logs[i].Close()
		}
		won := make(chan error, len(logs))
		for i, l := range logs {
			go func() { won <- l.Claim(t.Context(), []byte{byte(i)}) }()
		}
		leaders := 0
		for range logs {
			switch err := <-won; {
			case err == nil:
				leaders++
			case !errors.Is(err, tape.ErrRival):
				t.Error(err)
			}
		}
		if leaders != 1 {
			t.Errorf("%d keepers", leaders)
		}
	})
}

func TestResign(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := newDisk()
		l := open(t, disk.Open(), tape.Mark{}, small)
		defer l.Close()
		claim(t, l, "first")
		if _, err := l.Append([]byte("counts")); err != nil {
			t.Fatal(err)
		}
		if err := l.Resign(t.Context()); err != nil {
			t.Fatal(err)
		}
		next := open(t, disk.Open(), tape.Mark{}, small)
		defer next.Close()
		if k := next.Leader(); !k.Resigned {
			t.Errorf("%+v", k)
		}
		claim(t, next, "second")
		if !next.Leased() {
			t.Error("no lease at once behind a keeper that has resigned")
		}
		if p, err := next.Read(next.First()); string(p) != "counts" {
			t.Errorf("%q, %v", p, err)
		}
	})
}

// Released entries are gone from the tape; a mark before it is of no use.
func TestRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := newDisk()
		l := open(t, disk.Open(), tape.Mark{}, small)
		defer l.Close()
		claim(t, l, "here")
		at := fill(t, l, 0, 500)
		early, late := l.MarkOf(at[0]), l.MarkOf(at[400])
		if err := l.ReleaseBefore(at[400]); err != nil {
			t.Fatal(err)
		}
		if l.First().Cycle() != at[400].Cycle() {
			t.Errorf("it begins with %v", l.First())
		}
		if _, err := l.Read(at[3]); !errors.Is(err, queue.ErrReleased) {
			t.Errorf("an entry that was released: %v", err)
		}
		check(t, l, at, 400)
		if _, err := tape.Open(t.Context(), disk.Open(), early, small); !errors.Is(err, tape.ErrTrimmed) {
			t.Errorf("opened from a mark that is too old: %v", err)
		}
		other := open(t, disk.Open(), late, small)
		defer other.Close()
		check(t, other, at, 400)
		if other.First() != l.First() {
			t.Errorf("opened from a mark older than the release, the log begins with %v, want %v", other.First(), l.First())
		}
	})
}

// A tape that loses what it has acknowledged ends the log with an error that says so.
func TestLostFrames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := newDisk()
		l := open(t, disk.Open(), tape.Mark{}, small)
		defer l.Close()
		claim(t, l, "here")
		at := fill(t, l, 0, 100)
		mark := l.MarkOf(at[99])
		disk.Lose(3)
		if _, err := tape.Open(t.Context(), disk.Open(), mark, small); !errors.Is(err, tape.ErrLost) {
			t.Errorf("opened a log that ends before the mark: %v", err)
		}
		if _, err := l.Append(nil); err != nil {
			t.Fatal(err)
		}
		<-l.Over()
		if err := l.Err(); !errors.Is(err, tape.ErrLost) {
			t.Error(err)
		}
		other := open(t, disk.Open(), tape.Mark{}, small)
		defer other.Close()
		if k := other.Leader(); k.Lost != 3 {
			t.Errorf("another reader sees %+v", k)
		}
	})
}

// Records of other programs have no effect.
func TestStrangers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := newDisk()
		for _, s := range []string{"", "hello", "pw", "pwd" + strings.Repeat(" ", 100), strings.Repeat("p", 100), "pw\x01\x07" + strings.Repeat("\x00", 60)} {
			disk.Write([]byte(s))
		}
		l := open(t, disk.Open(), tape.Mark{}, small)
		defer l.Close()
		claim(t, l, "here")
		at := fill(t, l, 0, 10)
		disk.Write([]byte("{}"))
		at = append(at, fill(t, l, 10, 20)...)
		other := open(t, disk.Open(), tape.Mark{}, small)
		defer other.Close()
		check(t, other, at, 0)
	})
}

// A tape that is away holds entries back, and refuses more once too many wait.
func TestAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := small
		c.Unsafe = 1000
		disk := newDisk()
		wire := disk.Open()
		l := open(t, wire, tape.Mark{}, c)
		defer l.Close()
		claim(t, l, "here")
		wire.Cut(true)
		var last queue.Index
		for {
			i, err := l.Append(make([]byte, 100))
			if errors.Is(err, queue.ErrFull) {
				break
			}
			if err != nil {
				t.Fatal(err)
			}
			last = i
		}
		time.Sleep(time.Hour)
		if l.Leased() || l.Durable() >= last {
			t.Errorf("cut off for an hour: leased %v, durable %v", l.Leased(), l.Durable())
		}
		wire.Cut(false)
		if err := l.WaitDurable(t.Context(), last); err != nil {
			t.Error(err)
		}
		if _, err := l.Append(make([]byte, 100)); err != nil {
			t.Error(err)
		}
	})
}
