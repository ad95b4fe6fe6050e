package local

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
)

// traffic makes calls without keys, of 4 KiB each.
func (w *world) traffic(s engine.Session, n int) {
	for range n {
		r := call(s, "A", "1")
		r.Payload = make([]byte, 4<<10)
		w.send(s, engine.Attempt{}, r)
		w.finish(s, attempt(r, 1), nil, value(""))
	}
}

// Over random traffic, pauses and restarts, a key is known for its time, and its invocation is
// listed since its end.
func TestKeysOutlastTrafficAndPauses(t *testing.T) {
	platform.NeedQuickFiles(t)
	for seed, parameters := range []string{"", "", "&keys=10m&retain=0s&retain_bytes=0"} {
		t.Run(fmt.Sprint(seed, parameters), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := prepareWorld(t, "durability=process&cycle=64KiB&checkpoint=1GiB"+parameters)
				if seed == 1 {
					w.alter = func(s *settings) { s.retainBytes = 100 << 10 } // as if the traffic exceeded the default
				}
				w.recover("")
				defer func() { w.h.Close() }()
				s, _ := w.join("c", "A")
				random := rand.New(rand.NewPCG(uint64(seed), 1))
				ended := map[engine.ID]time.Time{}
				for round := range 30 {
					w.traffic(s, random.IntN(14))
					<-time.After(time.Duration(random.IntN(2)*random.IntN(12)) * time.Minute)
					r := keyed(s, "A", "1", fmt.Sprint(round))
					r.BriefKey = seed < 2
					w.send(s, engine.Attempt{}, r)
					w.finish(s, attempt(r, 1), nil, value(r.ID.String()))
					ended[r.ID] = w.e.set.Now()
					w.traffic(s, random.IntN(14))
					if round%10 == 9 {
						w.crash()
						s, _ = w.join("c", "A")
					}
					synctest.Wait()
					w.dropOld()
					w.knowsKeys(ended)
				}
				if first := w.e.log.Cycles()[0].Number; first < 10 {
					t.Errorf("the journal still begins with file %d", first)
				}
			})
		})
	}
}

func (w *world) knowsKeys(ended map[engine.ID]time.Time) {
	w.t.Helper()
	since := w.e.set.Now().Add(-20 * time.Minute)
	var listed []engine.ID
	for in := range (operator{e: w.e}).Invocations(bg, engine.Query{Since: since}) {
		listed = append(listed, in.Request.ID)
	}
	for id, when := range ended {
		if w.e.set.Now().Sub(when) <= 10*time.Minute {
			if l, err := w.e.lookBack(id); err != nil || l.At == 0 || string(l.Outcome.Value) != id.String() {
				w.t.Fatalf("the key of %v gives %+v, %v", id, l, err)
			}
		}
		if !when.Before(since) && !slices.Contains(listed, id) {
			w.t.Fatalf("an invocation that ended %v ago is not among those of the last 20 minutes", w.e.set.Now().Sub(when))
		}
	}
}
