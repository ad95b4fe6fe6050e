package program

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file has the checks of the fees. Each violation begins with "fees:".
//
//   - A fee is booked once, with the label of its start, by a build that knows the field of its input.
//   - A start that finds an ended run books nothing. It has a report exactly if its starter has not asked.
//   - A starter gets the true answer and the result, also if its fee is parked meanwhile. No operator touches a starter.
//   - A start that finds a run with another input gets key_reused as its result.
//   - A handle gives the result of no later run.

// fee is a start, and what the world has seen of its run.
type fee struct {
	number           int
	kind             StartKind
	hasEarlierRun    bool // that has ended
	hasField, asks   bool
	takes, asksAfter time.Duration

	// Guarded by the feeWorld.
	hasBug  bool
	senders [builds]bool // the builds that may have written the input
	key     string       // of the booking
}

func (f *fee) String() string { return fmt.Sprintf("the fee %d (%s)", f.number, f.kind) }

func (f *fee) isDropped() bool { return f.hasEarlierRun && !f.kind.replacesRun() }

type feeWorld struct {
	sync.Mutex
	all   []*fee
	cases []string // see Result.FeeCases
}

func (x *feeWorld) add(r *rand.Rand) *fee {
	x.Lock()
	defer x.Unlock()
	f := &fee{number: len(x.all), kind: StartKinds[r.IntN(len(StartKinds))], hasField: r.IntN(3) > 0, hasBug: r.IntN(4) == 0, takes: someSeconds(r, 8), asksAfter: someSeconds(r, 10)}
	f.asks = (f.kind == byRun || f.kind == byRunAgain) && r.IntN(3) > 0 || f.kind == byClient // a client gets its answer at once
	f.hasEarlierRun = f.kind.replacesRun() || slices.Contains([]StartKind{byClient, byMethod, byRun, bySingleFiring}, f.kind) && r.IntN(2) == 0
	x.all = append(x.all, f)
	return f
}

func (x *feeWorld) find(number int) *fee {
	x.Lock()
	defer x.Unlock()
	return x.all[number]
}

// fired returns the fees whose repeating schedules have fired.
func (x *feeWorld) fired() []*fee {
	x.Lock()
	defer x.Unlock()
	return slices.DeleteFunc(slices.Clone(x.all), func(f *fee) bool { return f.kind != byFiring || f.key == "" })
}

func (x *feeWorld) sends(f *fee, build int) {
	x.Lock()
	defer x.Unlock()
	f.senders[build] = true
}

// fits reports whether a build reads the whole input of a fee.
func (x *feeWorld) fits(f *fee, build int) bool {
	x.Lock()
	defer x.Unlock()
	if !f.hasField || f.senders[build] {
		return true
	}
	x.cases = append(x.cases, string(f.kind))
	return false
}

// meetsBug is true once for a fee with a bug.
func (x *feeWorld) meetsBug(f *fee) (meets bool) {
	x.Lock()
	defer x.Unlock()
	meets, f.hasBug = f.hasBug, false
	return meets
}

func (w *world) booksFee(f *fee, key string, fits bool, run *engine.Request) {
	w.fees.Lock()
	defer w.fees.Unlock()
	switch w.note("%v is booked with the key %s", f, key); {
	case f.key != "" && f.key != key:
		w.fail("fees: %v is booked twice", f)
	case !fits:
		w.fail("fees: %v is booked without a field of its input", f)
	case run.Labels.Get(feeLabel) != string(f.input()):
		w.fail("fees: %v has the labels %q", f, run.Labels)
	}
	f.key = key
}

// checkResult checks what the start of a fee gets as its result. It returns the error of a wait that has no answer.
func (w *world) checkResult(f *fee, o *engine.Outcome, err error) error {
	isRefused := errors.Is(err, engine.ErrKeyReused) || err == nil && o.Failure != nil && o.Failure.Is(engine.ErrKeyReused)
	if err != nil && !isRefused {
		return err
	}
	want, hasOtherInput := f.input(), f.isDropped() && f.number != 0 // 0 is empty, like the input of the earlier run
	if f.isDropped() {
		want = nil
	}
	if isRefused != hasOtherInput || !isRefused && (o.Failure != nil || !bytes.Equal(o.Value, want)) {
		w.fail("fees: the starter of %v gets %+v, %v; the run has another input: %v", f, o, err, hasOtherInput)
	}
	if isRefused {
		w.fees.Lock()
		defer w.fees.Unlock()
		w.fees.cases = append(w.fees.cases, "a wait for a start with another input")
	}
	return nil
}

// checkFees is called when all fees have ended.
func (c *checker) checkFees() error {
	x := &c.fees
	if x.all == nil {
		return nil
	}
	reports := map[string]int{}
	for in, err := range c.life.checker.Operator().Invocations(context.Background(), engine.Query{Type: feeType}) {
		if err != nil {
			return err
		}
		if r := in.Request; r.IsReport() && r.After.Failure.Code == engine.CodeDroppedStart {
			reports[string(r.Payload)]++
		}
	}
	x.Lock()
	defer x.Unlock()
	for _, f := range x.all {
		switch n := reports[string(f.input())]; {
		case f.isDropped() != (f.key == ""):
			c.wrong("fees: %v has the booking %q, and its id was taken: %v", f, f.key, f.isDropped())
		case n > 1 || (n == 1) != (f.isDropped() && !f.asks):
			c.wrong("fees: %v has %d reports: %+v", f, n, *f)
		case n == 1:
			x.cases = append(x.cases, "a report of a dropped start")
		case f.isDropped() && f.kind != byClient:
			x.cases = append(x.cases, "a question about a dropped start")
		}
	}
	c.res.FeeCases = x.cases
	return nil
}
