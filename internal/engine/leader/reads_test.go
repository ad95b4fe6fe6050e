package leader_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/tripwire"
	"github.com/pawl-go/pawl/internal/test/kit/queries"
)

func (s *shop) startSlow(n int, input string) {
	for i := range n {
		s.must(slowOrder.Start(s.workers[1].ctx, fmt.Sprint(i), input).Err())
	}
	time.Sleep(5 * time.Second)
}

func (s *shop) queriesAbout(workflow pawl.Workflow[string, int], id string) []queries.Query {
	a := engine.Actor{Type: string(workflow), ID: id}
	return queries.About(s.reader, s.reader.Origin().RunID(a), a)
}

func TestAListOfLargeRunsHoldsUpNoOrder(t *testing.T) {
	inShop(t, func(t *testing.T, s *shop) {
		s.startSlow(260, strings.Repeat("x", 300_000))
		ctx, stop := context.WithTimeout(s.workers[1].ctx, time.Minute)
		defer stop()
		n := 0
		for run, err := range slowOrder.Runs(ctx, pawl.Query{}) {
			if s.must(err); len(run.Input) < 300_000 {
				t.Fatalf("an input has %d bytes", len(run.Input))
			}
			if n++; n%100 == 1 {
				s.sells(fmt.Sprint("beside ", n))
			}
		}
		if n != 260 {
			t.Errorf("the list has %d runs", n)
		}
		s.must(s.workers[2].Check(ctx))
		s.hasLost(0, 0)
	})
}

// The leader reads a list only as far as its reader does. The next leader completes the list, also with a run that has moved to the top.
func TestAListYieldsAsItReadsOverATakeOver(t *testing.T) {
	inShop(t, func(t *testing.T, s *shop) {
		const runs = 900
		s.startSlow(runs, "")
		for _, err := range slowOrder.Runs(s.workers[1].ctx, pawl.Query{Limit: 1}) { // builds the index
			s.must(err)
		}
		var reads atomic.Int64
		defer tripwire.Arm(func(tripwire.Place, string) { reads.Add(1) })()
		seen := map[string]bool{}
		for run, err := range slowOrder.Runs(s.workers[1].ctx, pawl.Query{}) {
			if s.must(err); seen[run.Actor] {
				t.Fatalf("the list has %s twice", run.Actor)
			}
			if seen[run.Actor] = true; len(seen) > 1 {
				continue
			}
			if n := reads.Load(); n > runs {
				t.Errorf("the first row has taken %d reads", n)
			}
			s.must(s.reader.Operator().TryNow(t.Context(), s.reader.Origin().RunID(engine.Actor{Type: string(slowOrder), ID: "0"})))
			time.Sleep(time.Second)
			s.must(s.workers[0].Close())
		}
		if len(seen) != runs {
			t.Errorf("the list has %d runs", len(seen))
		}
	})
}

func TestEveryQueryReadsARunWithAFarTime(t *testing.T) {
	inShop(t, func(t *testing.T, s *shop) {
		for i, at := range append([]time.Time{time.Unix(-1<<40, 0)}, queries.FarTimes...) {
			id, ctx := fmt.Sprint(i), s.workers[1].ctx
			s.must(slowOrder.Start(ctx, id, "", pawl.At(at)).Err())
			s.must(slowOrder.Start(ctx, id+" anew", "", pawl.At(at), pawl.NewRun("k")).Err())
			a := engine.Actor{Type: string(slowOrder), ID: id}
			_, err := s.reader.Send(engine.Attempt{}, &engine.Effects{Reminders: []engine.ReminderChange{{Reminder: engine.Reminder{Actor: a, Name: "r", Method: "m", Due: at}}}})
			s.must(err)
			for _, q := range s.queriesAbout(slowOrder, id) {
				if err := q.Ask(ctx); err != nil && !errors.Is(err, engine.ErrNotFound) && q.Name != "PlanRedo" {
					t.Fatalf("%s in the year %d: %v", q.Name, at.Year(), err)
				}
			}
		}
		if !strings.Contains(s.text(), "milliseconds") {
			t.Error("no warning names the probable mistake")
		}
		s.hasLost(0, 0)
	})
}

func TestAReplyOfAnySizeLeavesItsSessionAlone(t *testing.T) {
	inShop(t, func(t *testing.T, s *shop) {
		ctx, stop := context.WithTimeout(t.Context(), time.Minute)
		defer stop()
		a, value := engine.Actor{Type: "Archive", ID: "a"}, bytes.Repeat([]byte{'1'}, 4<<20)
		for i := range 17 {
			s.must(s.reader.Operator().Write(ctx, a, []engine.Write{{Key: engine.Key{Field: fmt.Sprint(i)}, Value: value}}))
		}
		fields, err := s.reader.Load(ctx, a)
		if s.must(err); len(fields) != 17 || !bytes.Equal(fields[16].Value, value) {
			t.Errorf("the state has %d cells, or other values", len(fields))
		}
		for _, q := range queries.About(s.reader, engine.ID{}, a) {
			if q.Name == "Tail" {
				s.must(q.Ask(ctx))
			}
		}
		s.hasLost(0, 0)
	})
}

// Each query panics at its first read, then at its second read, and so on, with and without the engine's mutex.
func TestAPanicInAQueryFailsOnlyThatQuery(t *testing.T) {
	inShop(t, func(t *testing.T, s *shop) {
		s.startSlow(2, "")
		s.must(slowOrder.Start(s.workers[0].ctx, "later", "", pawl.After(time.Minute)).Err())
		s.sells("first")
		var left atomic.Int64
		defer tripwire.Arm(func(p tripwire.Place, _ string) {
			if p == tripwire.Read && left.Load() > 0 && isQuery(debug.Stack()) && left.Add(-1) == 0 {
				panic("planted")
			}
		})()
		for i, q := range append(s.queriesAbout(slowOrder, "0"), s.queriesAbout(quickOrder, "first")...) {
			sound := fmt.Sprint(q.Ask(t.Context()))
			for read := int64(1); ; read += 1 + read/8 {
				left.Store(read)
				err := q.Ask(t.Context())
				if left.Swap(0) > 0 && read > 1 {
					if fmt.Sprint(err) != sound {
						t.Errorf("%s after the panics: %v, want %s", q.Name, err, sound)
					}
					break
				}
				if err == nil || !strings.Contains(err.Error(), "planted") {
					t.Fatalf("%s with a panic at read %d: %v", q.Name, read, err)
				}
			}
			s.completes(s.workers[i%3], fmt.Sprint("beside ", i))
		}
		stats, err := s.reader.Operator().Stats(t.Context())
		if s.must(err); !strings.Contains(fmt.Sprint(stats.Findings), "planted") {
			t.Errorf("the doctor finds %v", stats.Findings)
		}
		s.hasLost(0, 0)
	})
}

// isQuery reports whether a goroutine answers a call outside of the order of its session.
func isQuery(stack []byte) bool {
	return bytes.Contains(stack, []byte("remote.(*agent)")) && !bytes.Contains(stack, []byte("remote.(*stream)")) || bytes.Contains(stack, []byte(").Reminders("))
}
