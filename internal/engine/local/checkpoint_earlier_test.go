package local

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
)

// counters is a load on an engine: each of its actors is called again and again, and
// counts the calls. A call carries the number that the actor has after it.
type counters struct {
	t     testing.TB
	s     engine.Session
	acked [16]atomic.Int64 // by actor: calls whose outcome counts
	turns chan struct{}    // one for each call that is to be made
	quit  chan struct{}
	owned sync.WaitGroup

	broken chan struct{} // closed when a call has failed
	once   sync.Once
}

func startCounters(w *world) *counters {
	s, _ := w.join("load", "A")
	c := &counters{t: w.t, s: s, turns: make(chan struct{}), quit: make(chan struct{}), broken: make(chan struct{})}
	for i := range c.acked {
		c.owned.Go(func() { c.count(i) })
	}
	return c
}

func (c *counters) stop() {
	close(c.quit)
	c.owned.Wait()
}

func (c *counters) count(i int) {
	for n := int64(1); ; n++ {
		select {
		case <-c.quit:
			return
		case <-c.turns:
		}
		r := call(c.s, "A", fmt.Sprint(i))
		r.Payload = fmt.Append(nil, n)
		_, err := c.s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{r}})
		if err == nil {
			err = finishCount(c.s, r, attempt(r, 1))
		}
		if err != nil {
			c.t.Errorf("call %d of actor %d: %v", n, i, err)
			c.once.Do(func() { close(c.broken) })
			return
		}
		c.acked[i].Store(n)
	}
}

// finishCount ends a call as its actor would, and waits until that counts.
func finishCount(s engine.Session, r *engine.Request, by engine.Attempt) error {
	n := string(r.Payload)
	ws := []engine.Write{put("n", n), entry("m", n[len(n)-1:], strings.Repeat(n, 100))}
	at, err := s.Finish(by, &engine.Effects{Writes: ws}, value(n))
	if err == nil {
		err = s.Wait(context.Background(), at)
	}
	return err
}

// check opens a copy, ends the calls that were under way in it, and compares the counters
// with what had been acknowledged before the copying began.
func (c *counters) check(from *world, dir string, acked []int64) error {
	w := *from
	_, parameters, _ := strings.Cut(from.url, "?")
	w.dir, w.url = dir, "local:"+dir+"?"+parameters
	h, err := engine.Open(c.t.Context(), w.url, w.opts)
	if err != nil {
		return err
	}
	defer h.Close()
	w.h, w.e = h, h.(*handle).Engine
	s, p := w.join("check", "A")
	count := func(a engine.Actor) (n int64, err error) {
		v, ok, err := s.Lookup(c.t.Context(), a, put("n", "").Key)
		if ok {
			_, err = fmt.Sscan(string(v), &n)
		}
		return n, err
	}
	p.mu.Lock()
	under := p.deliveries
	p.mu.Unlock()
	for _, d := range under {
		n, err := count(d.Request.Actor)
		if err != nil {
			return err
		}
		if want := string(d.Request.Payload); want != fmt.Sprint(n+1) {
			return fmt.Errorf("actor %s has counted to %d, and call %s is still to be made", d.Request.Actor, n, want)
		}
		if err := finishCount(s, d.Request, attempt(d.Request, d.Attempts+1)); err != nil {
			return err
		}
	}
	for i, least := range acked {
		if n, err := count(engine.Actor{Type: "A", ID: fmt.Sprint(i)}); err != nil || n < least {
			return errors.Join(err, fmt.Errorf("actor %d has counted to %d, %d were acknowledged before the copy", i, n, least))
		}
	}
	return nil
}

// copySlowly copies a directory as any program might do it: file by file in some order, and
// piece by piece, while calls continue. A file that is gone when its turn comes is left out.
func (c *counters) copySlowly(r *rand.Rand, from, to string) error {
	names, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	if err := os.Mkdir(to, 0o700); err != nil {
		return err
	}
	r.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	for _, e := range names {
		if r.IntN(8) == 0 {
			c.let(r.Int64N(100))
		}
		old, fresh := filepath.Join(from, e.Name()), filepath.Join(to, e.Name())
		switch {
		case e.IsDir():
			err = c.copySlowly(r, old, fresh)
		case e.Name() == "LOCK" && runtime.GOOS == "windows": // the file is empty, and no other process can open it
		default:
			err = c.copyFile(r, old, fresh)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func (c *counters) copyFile(r *rand.Rand, from, to string) error {
	f, err := os.Open(from)
	if err != nil {
		return err
	}
	defer f.Close()
	g, err := os.Create(to)
	if err != nil {
		return err
	}
	for err == nil {
		if r.IntN(32) == 0 {
			c.let(r.Int64N(200))
		}
		_, err = io.CopyN(g, f, 64<<10)
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return errors.Join(err, g.Close())
}

// let has so many more calls made. Nothing else makes any: a copying that took longer than
// the journal is kept would be no fault of the engine.
func (c *counters) let(calls int64) {
	for range calls {
		select {
		case c.turns <- struct{}{}:
		case <-c.broken:
			return
		}
	}
}

// TestCopyUnderLoad: a copy of the directory opens although calls continued while it was made,
// by cp or in any order and slowly. It has all that was acknowledged before, and nothing in
// it is done twice.
func TestCopyUnderLoad(t *testing.T) {
	copies := 20
	if testing.Short() {
		copies = 4
	}
	for _, durability := range []string{"process", "disk"} {
		t.Run(durability, func(t *testing.T) {
			w := newWorld(t, "cycle=1MiB&checkpoint=256KiB&retain_bytes=24MiB&durability="+durability)
			c := startCounters(w)
			defer c.stop()
			for n := range copies {
				c.let(300)
				acked := make([]int64, len(c.acked))
				for i := range acked {
					acked[i] = c.acked[i].Load()
				}
				to, seed := filepath.Join(t.TempDir(), "copy"), rand.Uint64()
				if n%2 == 0 || runtime.GOOS == "windows" { // Windows has no cp
					if err := c.copySlowly(rand.New(rand.NewPCG(seed, 0)), w.dir, to); err != nil {
						t.Fatal(err)
					}
				} else {
					var calls sync.WaitGroup
					calls.Go(func() { c.let(3000) })
					if out, err := exec.CommandContext(t.Context(), "cp", "-a", w.dir, to).CombinedOutput(); err != nil {
						t.Logf("cp: %v, %d bytes of complaints", err, len(out)) // files that were deleted meanwhile
					}
					calls.Wait()
				}
				if err := c.check(w, to, acked); err != nil {
					t.Errorf("copy %d, seed %d: %v", n, seed, err)
				}
				if err := os.RemoveAll(to); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

// TestStateIsMissing: an earlier state takes the place of one that is missing. Without any,
// an engine whose journal no longer has everything says so, and what to do.
func TestStateIsMissing(t *testing.T) {
	w := newWorld(t, "durability=process&cycle=64KiB&checkpoint=64KiB&retain=0s&retain_bytes=0")
	s, _ := w.join("c", "A")
	a := engine.Actor{Type: "A", ID: "1"}
	for n := 0; w.e.log.First().Cycle() < 3; n++ {
		if err := s.Operator().Write(t.Context(), a, []engine.Write{put("n", fmt.Sprint(n)), put("x", strings.Repeat("x", 1000))}); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Operator().Write(t.Context(), a, []engine.Write{put("n", "last")}); err != nil {
		t.Fatal(err)
	}
	remove := func(name string) {
		if err := errors.Join(w.h.Close(), os.RemoveAll(filepath.Join(w.dir, name))); err != nil {
			t.Fatal(err)
		}
	}
	remove("state")
	w.open()
	if v, _, err := w.e.lookup(a, put("n", "").Key); string(v) != "last" || err != nil {
		t.Errorf("%q %v", v, err)
	}
	remove("state")
	remove(store.EarlierName)
	if _, err := engine.Open(t.Context(), w.url, w.opts); err == nil || !strings.Contains(err.Error(), "pawl backup") {
		t.Errorf("opened without a state: %v", err)
	}
}

// TestTableIsCutShort: a copy opens although a table of its store was copied half written.
func TestTableIsCutShort(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, _ := w.join("c", "A")
	a := engine.Actor{Type: "A", ID: "1"}
	if err := errors.Join(s.Operator().Write(t.Context(), a, []engine.Write{put("n", "1")}), w.h.Close()); err != nil {
		t.Fatal(err)
	}
	tables, err := filepath.Glob(filepath.Join(w.dir, "state", "*.sst"))
	if err != nil || len(tables) == 0 {
		t.Fatalf("found no tables: %v", err)
	}
	for _, table := range tables {
		if err := os.Truncate(table, 10); err != nil {
			t.Fatal(err)
		}
	}
	w.open()
	if v, _, err := w.e.lookup(a, put("n", "").Key); string(v) != "1" || err != nil {
		t.Errorf("%q %v", v, err)
	}
}
