package local

import (
	"bytes"
	"math"
	"math/rand/v2"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/queue"
)

// longRun plays the worker of a run that has actions with undos, and waits for an answer in each round.
type longRun struct {
	*world
	s        engine.Session
	run      *engine.Request
	random   *rand.ChaCha8 // so that the store cannot compress the values
	actions  int
	attempts uint32
	question engine.ID
}

func startLongRun(t *testing.T) *longRun {
	r := &longRun{world: newWorld(t, "durability=process"), random: rand.NewChaCha8([32]byte{})}
	r.host()
	actor := engine.Actor{Type: "loop", ID: "a"}
	r.run = &engine.Request{
		Frame: engine.Frame{ID: r.e.origin.RunID(actor), Actor: actor}, Kind: engine.KindTell, Step: 1,
		Method: engine.WorkflowMethod, Keyed: true, Tracked: true, Payload: r.noise(10_000), Created: r.e.set.Now(),
	}
	r.send(r.s, engine.Attempt{}, r.run)
	return r
}

func (r *longRun) host() { r.s, _ = r.join("host", "loop") }

func (r *longRun) noise(size int) []byte {
	b := make([]byte, size)
	_, _ = r.random.Read(b)
	return b
}

func (r *longRun) attempt() engine.Attempt {
	return engine.Attempt{ID: r.run.ID, Step: 1, N: r.attempts + 1}
}

func (r *longRun) record(g engine.Progress) {
	_, err := r.s.Send(r.attempt(), &engine.Effects{Progress: &g})
	r.succeeds(err)
}

func (r *longRun) act(size int) {
	r.actions++
	name := "act#" + strconv.Itoa(r.actions)
	id := engine.ActionID(r.run.ID, 1, name)
	r.record(engine.Progress{
		Results: []engine.Result{{ID: id, Name: name, Outcome: engine.Outcome{Value: r.noise(size)}}},
		Undo:    &engine.Request{Frame: engine.Frame{ID: r.s.NewID(), Actor: engine.Actor{Type: "Bank", ID: "b"}}, Step: 1, Method: "refund", Undo: &engine.Undo{Of: id}},
	})
}

func (r *longRun) suspend() {
	r.question = r.s.NewID()
	r.record(engine.Progress{Ask: &engine.Ask{ID: r.question, Name: "next", Invocation: r.run.ID, Actor: r.run.Actor, Method: r.run.Method, Asked: r.e.set.Now()}})
	r.record(engine.Progress{Idle: engine.Suspends, Awaits: []engine.ID{r.question}})
	r.attempts++
}

func (r *longRun) wake() { r.succeeds(r.s.Operator().Reply(bg, r.question, []byte("1"))) }

func (r *longRun) rounds(n, size int) {
	for range n {
		r.act(size)
		r.suspend()
		r.wake()
	}
}

// written makes a checkpoint, and returns the bytes of all records and of all files that checkpoints have written.
func (r *longRun) written() int {
	r.succeeds(r.e.Checkpoint())
	level := r.e.st.DB.Metrics().Levels[0]
	size, t := int(level.TableBytesFlushed+level.BlobBytesFlushed), r.e.log.NewTailer(queue.Index(0))
	defer t.Close()
	for {
		_, b, ok, err := t.TryNext()
		if r.succeeds(err); !ok {
			return size
		}
		size += len(b)
	}
}

func (r *longRun) storedParts() int {
	r.succeeds(r.e.Checkpoint())
	parts, err := r.e.scan(ledger.Actor, ledger.PartsMap.Field, "", math.MaxInt)
	r.succeeds(err)
	return len(parts)
}

func TestWakeWritesOnlyWhatIsNew(t *testing.T) {
	for results, size := range map[int]int{1000: 20, 100: 100_000} {
		r := startLongRun(t)
		for range results {
			r.act(size)
		}
		r.suspend()
		before := r.written()
		r.wake()
		r.act(20)
		r.suspend()
		after := r.written()
		r.wake()
		awake := r.written() - after
		t.Logf("%d results of %d bytes: a round writes %d bytes, and a wake with a checkpoint %d", results, size, after-before, awake)
		if max(after-before, awake) > 4000 {
			t.Error("want at most 4,000")
		}
	}
}

func TestWritesOfRunGrowLinearly(t *testing.T) {
	r := startLongRun(t)
	r.rounds(1, 20)
	begin := r.written()
	r.rounds(100, 20)
	middle := r.written()
	r.rounds(100, 20)
	if first, second := middle-begin, r.written()-middle; second > first*11/10 {
		t.Errorf("the first 100 rounds write %d bytes, and the next 100 write %d", first, second)
	}
}

// Each trouble compares the flow before and after it.
func TestPartsOfRunSurviveAndLeave(t *testing.T) {
	r := startLongRun(t)
	for _, trouble := range []func(){r.crash, r.reopen, func() { r.moveTo(filepath.Join(t.TempDir(), "copy")) }} {
		r.rounds(2, 500)
		r.act(500)
		r.succeeds(r.e.Checkpoint())
		r.rounds(2, 500)
		trouble()
		r.host()
		r.suspend()
		trouble()
		r.host()
		r.wake()
	}
	if r.storedParts() == 0 {
		t.Fatal("the run has no parts")
	}
	r.rounds(2, 500)
	r.finish(r.s, r.attempt(), nil, value("1"))
	r.succeeds(r.e.saveActors(r.e.beginCheckpoint())) // the store is ahead of its marker
	r.crash()
	if n := r.storedParts(); n != 0 {
		t.Errorf("%d parts are left after the end of the run", n)
	}
	if !bytes.Equal(r.described(r.run.ID).Request.Payload, r.run.Payload) {
		t.Error("the ended run has lost its input")
	}
	if steps, err := r.e.views.Timeline(bg, r.run.ID); err != nil || len(steps.Steps) < r.actions {
		t.Errorf("the timeline of %d actions: %+v, %v", r.actions, steps, err)
	}
}

func TestPurgeRemovesPartsOfRun(t *testing.T) {
	r := startLongRun(t)
	r.rounds(2, 500)
	r.suspend()
	r.succeeds(r.s.Operator().Purge(bg, r.run.Actor))
	if n := r.storedParts(); n != 0 {
		t.Errorf("%d parts are left", n)
	}
}

func TestFailedAttemptsDoNotPileUpParts(t *testing.T) {
	r := startLongRun(t)
	for attempt := range uint32(60) {
		failed := engine.Outcome{Failure: engine.Fail(engine.ErrUnavailable, string(bytes.Repeat([]byte("x"), 2000)))}
		r.record(engine.Progress{Results: []engine.Result{{ID: engine.Derive("a"), Name: "a", Outcome: failed, Attempts: attempt + 1, Next: r.e.set.Now().Add(time.Hour)}}})
		r.suspend()
		r.wake()
	}
	if n := r.storedParts(); n > 40 {
		t.Errorf("%d parts after 60 tries of one action", n)
	}
}
