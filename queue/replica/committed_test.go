package replica_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
)

// reader opens the copy of a host as another process does.
func (c *cluster) reader(id replica.HostID, cfg queue.Config) *queue.Queue {
	c.t.Helper()
	q, err := queue.OpenReader(c.queueDir(id), cfg)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = q.Close() })
	return q
}

// expectTexts checks all that a tailer returns without waiting.
func expectTexts(t *testing.T, tailer *queue.Tailer, want ...string) {
	t.Helper()
	var got []string
	for {
		_, p, ok, err := tailer.TryNext()
		if err != nil {
			t.Fatalf("after %q: %v", got, err)
		}
		if !ok {
			break
		}
		got = append(got, string(p))
	}
	if !slices.Equal(got, want) {
		t.Fatalf("the reader got %q, want %q", got, want)
	}
}

func unbounded(cfg *replica.Config) { cfg.Queues[0].Replica.Strategy = core.Unbounded() }

// TestReadersStopAtCommitted: the source appends while its sink is down, and the sink then takes over.
func TestReadersStopAtCommitted(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, unbounded)
	c.openAll()
	c.awaitSource(1)
	c.awaitCopying(1, 2)
	kept := c.append(1, "kept")
	c.awaitAll(kept)
	c.close(2)
	var last queue.Index
	for range 5 {
		last = c.append(1, "taken back")
	}

	reader := c.reader(1, queue.Config{})
	tailer := reader.NewTailer(0)
	expectTexts(t, tailer, "kept")
	if _, err := reader.Read(last); reader.Last() != kept || !errors.Is(err, queue.ErrNotFound) {
		t.Errorf("Last is %v, want %v; Read of an uncommitted entry: %v", reader.Last(), kept, err)
	}
	if _, p, _, err := reader.NewTailer(last + 1).TryPrev(); string(p) != "kept" {
		t.Errorf("reading backwards: %q, %v", p, err)
	}
	expectTexts(t, c.reader(1, queue.Config{Uncommitted: true}).NewTailer(kept+1), slices.Repeat([]string{"taken back"}, 5)...)

	c.kill(1)
	expectTexts(t, c.reader(1, queue.Config{}).NewTailer(0), "kept")
	c.open(2)
	if _, err := c.queue(2).TakeOver(c.ctx(), false); err != nil {
		t.Fatal(err)
	}
	c.awaitSource(2)
	c.append(2, "new")
	c.open(1)
	if _, p, err := tailer.Next(c.ctx()); string(p) != "new" {
		t.Fatalf("after the take-over the reader got %q, %v", p, err)
	}
	c.awaitAll(c.append(2, "newer"))
	expectTexts(t, tailer, "newer")
	expectTexts(t, reader.NewTailer(0), "kept", "new", "newer")
}

// TestReaderLearnsOfForce: a take-over by force takes back a committed entry that a reader has returned.
func TestReaderLearnsOfForce(t *testing.T) {
	t.Parallel()
	for _, acknowledge := range []bool{true, false} {
		c := newCluster(t, 3, func(cfg *replica.Config) {
			cfg.Queues[0].Replica.Acknowledge, cfg.Queues[0].Replica.Strategy = acknowledge, core.Strategy{}
		})
		c.openAll()
		c.awaitSource(1)
		c.awaitCopying(1, 3)
		c.awaitAll(c.append(1, "kept"))
		behind := c.reader(1, queue.Config{}).NewTailer(0)
		expectTexts(t, behind, "kept")
		c.close(3)
		c.append(1, "lost")
		ahead := c.reader(1, queue.Config{}).NewTailer(0)
		expectTexts(t, ahead, "kept", "lost")
		c.kill(1)
		c.kill(2)
		c.open(3)
		if _, err := c.queue(3).TakeOver(c.ctx(), true); err != nil {
			t.Fatal(err)
		}
		c.awaitSource(3)
		c.open(1)
		c.awaitCopying(3, 1)
		c.awaitAll(c.append(3, "new"))
		if _, p, _, err := ahead.TryNext(); !errors.Is(err, queue.ErrSetAside) {
			t.Errorf("acknowledge %v: the reader of the lost entry got %q, %v", acknowledge, p, err)
		}
		expectTexts(t, behind, "new")
	}
}

// TestCopyOfAnEarlierRelease: readers get all entries of a copy whose host does not publish how far they count. A
// reader that is open stops at the committed entries as soon as a host does.
func TestCopyOfAnEarlierRelease(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, unbounded)
	c.openAll()
	c.awaitSource(1)
	c.awaitCopying(1, 2)
	c.awaitAll(c.append(1, "stored"))
	c.close(2)
	c.close(1)
	if err := os.Remove(filepath.Join(c.queueDir(1), "replica.committed")); err != nil {
		t.Fatal(err)
	}
	tailer := c.reader(1, queue.Config{}).NewTailer(0)
	expectTexts(t, tailer, "stored")
	c.open(1)
	c.awaitSource(1)
	last := c.append(1, "later")
	expectTexts(t, tailer)
	c.open(2)
	c.awaitAll(last)
	expectTexts(t, tailer, "later")
}

// TestFormerCopyIsOrdinary: a directory whose promises were removed is a queue without a limit for its readers.
func TestFormerCopyIsOrdinary(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, nil)
	c.openAll()
	c.awaitSource(1)
	c.append(1, "replicated")
	c.close(1)
	if err := os.Remove(filepath.Join(c.queueDir(1), queue.CopyMark)); err != nil {
		t.Fatal(err)
	}
	q, err := queue.Open(c.queueDir(1), queue.Config{CycleBytes: 64 << 10})
	if err != nil {
		t.Fatal(err)
	}
	defer q.Close()
	if _, err := q.Append([]byte("alone")); err != nil {
		t.Fatal(err)
	}
	expectTexts(t, c.reader(1, queue.Config{}).NewTailer(0), "replicated", "alone")
}

// TestNamedTailerOfSinkBehindRetention: the sink begins anew, and its tailers get the error of a plain queue.
func TestNamedTailerOfSinkBehindRetention(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, func(cfg *replica.Config) {
		if cfg.Self != 3 {
			cfg.Queues[0].Queue.Retain = queue.Retention{Entries: 10}
		}
	})
	c.openAll()
	c.awaitSource(1)
	c.awaitCopying(1, 3)
	c.awaitAll(c.append(1, "handled"))
	reader := c.reader(3, queue.Config{})
	named, err := reader.NewNamedTailer("billing", queue.PositionOptions{})
	if err != nil {
		t.Fatal(err)
	}
	expectTexts(t, named.Tailer, "handled")
	if err := errors.Join(named.Commit(), named.Close()); err != nil {
		t.Fatal(err)
	}
	running := reader.NewTailer(0)
	expectTexts(t, running, "handled")

	c.close(3)
	var last queue.Index
	for k := range 100 {
		last = c.append(1, fmt.Sprint(k, strings.Repeat(".", 4000)))
	}
	c.await(1, "deletes old cycles", func(replica.Stats) bool { return c.queue(1).Local().First().Cycle() > 3 })
	c.open(3)
	c.awaitAll(last)

	if named, err = c.reader(3, queue.Config{}).NewNamedTailer("billing", queue.PositionOptions{}); err != nil {
		t.Fatal(err)
	}
	defer named.Close()
	for name, tailer := range map[string]*queue.Tailer{"named": named.Tailer, "running": running} {
		if i, _, _, err := tailer.TryNext(); !errors.Is(err, queue.ErrReleased) {
			t.Errorf("the %s tailer got entry %v and the error %v, want ErrReleased", name, i, err)
		}
	}
	if i, _, ok, err := reader.NewTailer(0).TryNext(); !ok || i.Cycle() <= 3 {
		t.Errorf("a new tailer begins with %v, %v", i, err)
	}
}

// TestReaderOfEmptyCopy: a reader that was opened before the first entry arrived gets that entry.
func TestReaderOfEmptyCopy(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, nil)
	c.open(2)
	reader := c.reader(2, queue.Config{})
	tailer := reader.NewTailer(0)
	if expectTexts(t, tailer); reader.Last() != 0 {
		t.Errorf("Last of an empty copy is %v", reader.Last())
	}
	c.open(1)
	c.awaitSource(1)
	first := c.append(1, "first")
	c.awaitAll(first)
	if expectTexts(t, tailer, "first"); reader.Last() != first {
		t.Errorf("Last is %v, want %v", reader.Last(), first)
	}
}
