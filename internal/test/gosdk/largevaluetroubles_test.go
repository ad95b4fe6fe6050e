package gosdk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local"
)

// chunkTroubles counts the chunks that the workers of a harbor store, and says how many of their next calls go wrong.
type chunkTroubles struct {
	puts                                     atomic.Int32
	refusedPuts, lostPuts, refusedGets, gone atomic.Int32
}

type fickleEngine struct{ engine.Engine }

type fickleSession struct{ engine.Session }

func init() {
	engine.Register("fickle", func(ctx context.Context, u *url.URL, o engine.Options) (engine.Engine, error) {
		e, err := local.Open(ctx, u, o)
		return fickleEngine{e}, err
	})
}

func (e fickleEngine) Join(ctx context.Context, w engine.Worker, h engine.Handler) (engine.Session, error) {
	s, err := e.Engine.Join(ctx, w, h)
	return fickleSession{s}, err
}

func (s fickleSession) PutChunk(ctx context.Context, id large.ID, frame []byte) error {
	t := &theHarbor.chunks
	switch t.puts.Add(1); {
	case t.refusedPuts.Add(-1) >= 0:
		return engine.ErrUnavailable
	case t.lostPuts.Add(-1) >= 0: // as if its lease had ended
		return nil
	}
	return s.Session.PutChunk(ctx, id, frame)
}

func (s fickleSession) Chunk(ctx context.Context, id large.ID) ([]byte, error) {
	switch t := &theHarbor.chunks; {
	case t.refusedGets.Add(-1) >= 0:
		return nil, engine.ErrUnavailable
	case t.gone.Add(-1) >= 0:
		return nil, engine.ErrNotFound
	}
	return s.Session.Chunk(ctx, id)
}

var oneChunk = cargoOf("one chunk", 100<<10)

// stepsWithCargo have a large result. Those for which the run stores that result first call before.
var stepsWithCargo = map[string]func(ctx context.Context, before func()) (cargo, error){
	"action": func(ctx context.Context, before func()) (cargo, error) {
		return pawl.Act(ctx, "make", func(context.Context) (cargo, error) {
			if before(); theHarbor.count("make") > 1 {
				return "", pawl.Final(errors.New("the action has run again"))
			}
			return oneChunk, nil
		})
	},
	"call": func(ctx context.Context, _ func()) (cargo, error) {
		return pawl.Call(ctx, mainQuay, (*quay).Keep, oneChunk, pawl.Undo(mainQuay, (*quay).Echo, oneChunk+"!"))
	},
	"read": func(ctx context.Context, _ func()) (cargo, error) {
		return pawl.Call(ctx, mainQuay, (*quay).Look, oneChunk)
	},
	"child": func(ctx context.Context, _ func()) (cargo, error) {
		return ferry.Delegate(ctx, "1", oneChunk).Wait(ctx)
	},
	"request": func(ctx context.Context, _ func()) (cargo, error) {
		return pawl.Request[cargo](ctx, ferry.Ref("1"), "cargo", oneChunk, ferry.OrStart(""))
	},
}

// sleepBehind starts a run that sleeps behind a step, and fails the test if its code continues with an error of that step.
func (h *harbor) sleepBehind(step func(context.Context, func()) (cargo, error), before func()) *pawl.Future[cargo] {
	h.sail = func(ctx context.Context, _ cargo) (cargo, error) {
		c, err := step(ctx, before)
		if err != nil && ctx.Err() == nil {
			h.Errorf("the code gets the error %v", err)
		}
		return "", cmp.Or(err, sameCargo(c, oneChunk), pawl.Sleep(ctx, "rest", time.Hour))
	}
	run := voyage.Start(h.ctx, "1", "")
	<-time.After(10 * time.Minute)
	return run
}

func TestReplayStoresNothingAndOutlastsAnOutage(t *testing.T) {
	for name, step := range stepsWithCargo {
		t.Run(name, func(t *testing.T) {
			inHarborOf(t, "fickle", func(h *harbor) {
				run := h.sleepBehind(step, func() {})
				h.chunks.puts.Store(0)
				h.chunks.refusedGets.Store(5)
				_, err := run.Wait(h.ctx)
				if puts, unrefused := h.chunks.puts.Load(), h.chunks.refusedGets.Load(); err != nil || puts > 0 || unrefused >= 0 {
					t.Errorf("the replay has stored %d chunks, has not met %d refusals, and ends with %v", puts, unrefused, err)
				}
			})
		})
	}
}

func TestLostValueParksItsRun(t *testing.T) {
	for name, step := range stepsWithCargo {
		t.Run(name, func(t *testing.T) {
			inHarborOf(t, "fickle", func(h *harbor) {
				run := h.sleepBehind(step, func() {})
				h.chunks.gone.Store(1)
				if _, err := run.Wait(h.ctx); !errors.Is(err, pawl.ErrParked) || !strings.Contains(err.Error(), "a stored value of 102400 bytes cannot be read") {
					t.Fatalf("the run gives %v", err)
				}
				h.must(h.app.Admin().Resume(h.ctx, run.ID()))
				_, err := h.outcome(run)
				h.must(err)
			})
		})
	}
}

func TestLostInputOrFieldParksItsMethod(t *testing.T) {
	inHarborOf(t, "fickle", func(h *harbor) {
		field := cargoOf("field", 5<<20)
		for _, c := range []cargo{field, "meets the field"} {
			h.chunks.gone.Store(1)
			call := pawl.Go(h.ctx, mainQuay, (*quay).Keep, c)
			if _, err := call.Wait(h.ctx); !errors.Is(err, pawl.ErrParked) || !strings.Contains(err.Error(), "cannot be read") {
				t.Fatalf("the call gives %v", err)
			}
			h.must(h.app.Admin().Resume(h.ctx, call.ID()))
			got, err := h.outcome(call)
			h.must(cmp.Or(err, sameCargo(got, c)))
		}
	})
}

func TestClientLearnsOfALostResult(t *testing.T) {
	inHarborOf(t, "fickle", func(h *harbor) {
		run := ferry.Start(h.ctx, "1", oneChunk)
		<-time.After(time.Second)
		h.chunks.gone.Store(1)
		if _, err := run.Wait(h.ctx); !errors.Is(err, pawl.ErrNotFound) || pawl.Temporary(err) || !strings.Contains(err.Error(), "has succeeded") {
			t.Errorf("the wait gives %v", err)
		}
	})
}

func TestResultOfActionIsStoredUntilItIsRecorded(t *testing.T) {
	for name, trouble := range map[string]func(*chunkTroubles){
		"full disk":    func(c *chunkTroubles) { c.refusedPuts.Store(5) },
		"end of lease": func(c *chunkTroubles) { c.lostPuts.Store(2) },
	} {
		t.Run(name, func(t *testing.T) {
			inHarborOf(t, "fickle", func(h *harbor) {
				_, err := h.outcome(h.sleepBehind(stepsWithCargo["action"], func() { trouble(&h.chunks) }))
				h.must(err)
			})
		})
	}
}

func TestClientAndMethodStoreALostValueAgain(t *testing.T) {
	inHarborOf(t, "fickle", func(h *harbor) {
		h.chunks.lostPuts.Store(2)
		h.sail = func(context.Context, cargo) (cargo, error) {
			h.chunks.lostPuts.Store(2)
			return oneChunk + "!", nil
		}
		got, err := voyage.Start(h.ctx, "1", oneChunk).Wait(h.ctx)
		h.must(cmp.Or(err, sameCargo(got, oneChunk+"!")))
	})
}

func TestRunForgetsItsLargeResults(t *testing.T) {
	const results, size = 24, 1 << 20
	heap := func() int {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc)
	}
	inHarbor(t, func(h *harbor) {
		var growths []int
		h.sail = func(ctx context.Context, _ cargo) (_ cargo, err error) {
			before := 0
			for i := 0; i < results && err == nil; i++ {
				if _, err = payFor(ctx, cargoOf(fmt.Sprint(i), size)); i == 3 {
					before = heap()
				}
			}
			growths = append(growths, heap()-before)
			return "", cmp.Or(err, pawl.Sleep(ctx, "rest", time.Hour))
		}
		if _, err := voyage.Start(h.ctx, "1", "").Wait(h.ctx); err != nil || len(growths) != 2 || max(growths[0], growths[1]) > results*size/3 {
			t.Errorf("the first attempt and the replay grow by %d bytes: %v", growths, err)
		}
	})
}

func TestLargestValue(t *testing.T) {
	if testing.Short() {
		t.Skip("it needs some GiB")
	}
	inHarbor(t, func(h *harbor) {
		c := cargoOf("largest", 256<<20)
		h.sail = func(ctx context.Context, c cargo) (cargo, error) {
			return pawl.Act(ctx, "copy", func(context.Context) (cargo, error) { return c, nil })
		}
		got, err := voyage.Start(h.ctx, "1", c).Wait(h.ctx)
		h.must(cmp.Or(err, sameCargo(got, c)))
		const want = "the argument has 268435457 bytes, the limit is 268435456: keep the data in a file or an object store and pass its name"
		if err := voyage.Start(h.ctx, "2", c+"!").Err(); !errors.Is(err, pawl.ErrTooLarge) || !strings.Contains(err.Error(), want) {
			t.Errorf("a larger input gives %v", err)
		}
	})
}

func TestPayloadLimit(t *testing.T) {
	if _, err := pawl.Open(t.Context(), engineURL(t.TempDir()), pawl.Config{App: "test", Limits: pawl.Limits{Payload: 256<<20 + 1}}); err == nil || !strings.Contains(err.Error(), "256 MiB") {
		t.Errorf("a limit above the largest value gives %v", err)
	}
	inHarborOf(t, "fickle", func(h *harbor) {
		h.cfg.Limits = pawl.Limits{Payload: 100 << 10, Outcome: 10 << 10}
		h.restart()
		_, err := pawl.Call(h.ctx, mainQuay, (*quay).Echo, oneChunk+"!")
		if !errors.Is(err, pawl.ErrTooLarge) || !strings.Contains(err.Error(), "raise the limit of payloads") || h.chunks.puts.Load() > 0 {
			t.Errorf("a larger argument gives %v, after %d chunks", err, h.chunks.puts.Load())
		}
		got, err := cargoWays["map and log"](h, oneChunk)
		h.must(cmp.Or(err, sameCargo(got, oneChunk)))
	})
}
