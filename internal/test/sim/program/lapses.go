package program

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file takes a program beyond the end of Keep, and through the loss of its data. The program runs three times:
//
//	first     on empty data
//	lost      on the same data, when the ids of all runs have lapsed
//	repeated  on a backup from before the lost time
//
// Each time has new books, and passes all checks but that of the trace. The bank also compares the keys of the three times.
// Each violation begins with "keys:".

// WithLapses lets a program with a bank run again after the end of Keep, and once more after a restore. It returns the program.
func WithLapses(p *Program) *Program {
	p.Lapses = true
	return p
}

// forgetsIDs reports whether the engine deletes the counters of the runs' ids at the end of Keep. The keys must pass the same checks, since
// no counter is deleted while the program runs.
func (p *Program) forgetsIDs() bool { return p.Lapses && p.Seed%2 == 0 }

// runAfterKeep is called when the first time has passed its checks, and its processes have ended.
func (w *world) runAfterKeep() error {
	r := rand.New(rand.NewPCG(w.p.Seed, 0x1a95))
	if err := w.tidy(); err != nil {
		return fmt.Errorf("tidy up: %w", err)
	}
	var b backup
	backUp := func() (err error) { b, err = w.backUp(); return err }
	steps := []func() error{backUp, func() error { return w.passKeep(r.IntN(2) == 0) }}
	if r.IntN(2) == 0 { // else the runs lapse once more in the restored data
		slices.Reverse(steps)
	}
	if err := errors.Join(steps[0](), steps[1]()); err != nil {
		return fmt.Errorf("back up, and pass the end of Keep: %w", err)
	}
	lost, err := w.runAgain("after the end of Keep", r.Uint64())
	if err != nil {
		return err
	}
	clear(w.tokens) // tokens outrank those that a backup has lost by the wall clock, which counts only from 2025
	if err = w.replaceData(b); err == nil {
		err = w.sweep(0)
	}
	if err != nil {
		return fmt.Errorf("restore the backup: %w", err)
	}
	repeated, err := w.runAgain("after the restore", r.Uint64())
	if err != nil {
		return err
	}
	return errors.Join(w.checkNewKeys(lost), w.checkNewKeys(repeated), w.checkSameKeys(lost, repeated))
}

// tidy skips the reports and deletes the logs of the actors, since new books know neither.
func (w *world) tidy() error {
	return w.alone(func(eng engine.Engine, _ engine.Archive) error {
		ctx := context.Background()
		s, err := eng.Join(ctx, engine.Worker{Name: "operator"}, nil)
		if err != nil {
			return err
		}
		op := s.Operator()
		var reports []engine.ID
		for in, err := range op.Invocations(ctx, engine.Query{Status: engine.StatusParked}) {
			if err != nil {
				return err
			}
			reports = append(reports, in.Request.ID)
		}
		for _, id := range reports {
			err = errors.Join(err, op.Skip(ctx, id))
		}
		var writes []engine.Write
		for _, field := range []string{fieldLog, fieldCount, fieldEarly} {
			writes = append(writes, engine.Write{Op: engine.Delete, Key: engine.Key{Field: field}})
		}
		for _, field := range []string{fieldMarks, fieldJournal} {
			writes = append(writes, engine.Write{Op: engine.Clear, Key: engine.Key{Field: field}})
		}
		for _, a := range w.p.Actors {
			err = errors.Join(err, op.Write(ctx, a, writes))
		}
		return errors.Join(err, s.Leave(ctx))
	})
}

// passKeep lets the ids of all runs lapse: one by one while an engine is open, or else all at its opening.
func (w *world) passKeep(open bool) error {
	var watched time.Duration
	if open && !w.p.Leaders { // the heartbeats of a leader would take too long
		watched = min(time.Since(w.began), time.Hour)
	}
	time.Sleep(engine.DefaultKeep - watched)
	return w.sweep(watched)
}

// sweep keeps an engine open for some time, and then until it has done the work that is due.
func (w *world) sweep(d time.Duration) error {
	return w.alone(func(eng engine.Engine, _ engine.Archive) error {
		s, err := eng.Join(context.Background(), engine.Worker{Name: "operator"}, nil)
		if err != nil {
			return err
		}
		time.Sleep(d + recoveredWithin)
		return s.Leave(context.Background())
	})
}

// runAgain runs the program with new books on the data of w. The seed gives it another schedule and another bank.
func (w *world) runAgain(when string, seed uint64) (*world, error) {
	p := w.p.clone()
	p.Seed = seed
	for _, requests := range p.Clients {
		for i := range requests {
			if requests[i].Key != "" { // Keep does not apply to the key of a method
				requests[i].Key += " again"
			}
		}
	}
	w.note("the program runs again %s", when)
	next := newWorld(p, w.res.forAnotherTime())
	next.record, next.disk, next.servers, next.since = w.record, w.disk, w.servers, time.Now()
	err := next.runToEnd()
	w.res.addTime(next.res)
	if w.disk, w.servers = next.disk, next.servers; err != nil {
		return nil, fmt.Errorf("%s: %w", when, err)
	}
	return next, nil
}

func (r *Result) forAnotherTime() *Result { return &Result{Exempted: r.Exempted, Met: r.Met} }

func (r *Result) addTime(other *Result) {
	r.Points, r.Log = append(r.Points, other.Points...), other.Log
	r.Steps, r.Failures, r.Lives, r.Restores = r.Steps+other.Steps, r.Failures+other.Failures, r.Lives+other.Lives, r.Restores+other.Restores
}

// checkNewKeys checks that a later time has sent no key of the first, which the bank would take for a repetition.
func (w *world) checkNewKeys(later *world) error {
	for _, key := range slices.Sorted(maps.Keys(later.bank.charges)) {
		if c := later.bank.charges[key]; c.name != "" && w.bank.charges[key] != nil {
			return fmt.Errorf("keys: %s has the key %s, which the bank has got before the end of Keep", c.name, key)
		}
	}
	for name := range later.bank.firstKeys {
		if w.bank.firstKeys[name] != "" {
			w.res.NewKeys++
		}
	}
	return nil
}

// checkSameKeys checks that each action which the loss has undone begins with the key that it had. Otherwise the bank charges twice.
func (w *world) checkSameKeys(lost, repeated *world) error {
	for _, name := range slices.Sorted(maps.Keys(lost.bank.firstKeys)) {
		before, after := lost.bank.firstKeys[name], repeated.bank.firstKeys[name]
		if after == "" {
			continue
		}
		if w.res.SameKeys++; before != after {
			return fmt.Errorf("keys: %s has had the key %s, and has the key %s after the restore", name, before, after)
		}
	}
	return nil
}

// noteFirstKey notes the key with which an action begins, if that depends only on the requests of the clients. Later keys also
// depend on the answers of the bank and on the operator, which differ between the times. mu is held.
func (w *world) noteFirstKey(by *invocation, name, key string) {
	if w.p.Lapses && w.bank.firstKeys[name] == "" && w.res.Redos == 0 && w.isRepeatable(by) {
		w.bank.firstKeys[name] = key
	}
}

// isRepeatable reports whether an invocation is the same one when its clients send their requests again. That holds for a run, for a
// request with a key, and for the first repetition of their calls made once. mu is held.
func (w *world) isRepeatable(v *invocation) bool {
	if v.once != 0 {
		first := slices.IndexFunc(w.begun, func(r *run) bool { return r.invocation.name == v.name })
		return first >= 0 && w.begun[first].invocation == v && w.isRepeatable(v.origin)
	}
	return v.isRun || slices.ContainsFunc(slices.Concat(w.p.Clients...), func(r Request) bool { return r.Script == v.script && r.Key != "" })
}

// checkReceipt checks that an attempt gets the receipt that an earlier attempt has received at that place. The receipt is the key, so
// no failure excuses another one.
func (w *world) checkReceipt(r *run, place, key string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if old := r.invocation.way[r.placeOf(place)]; r.counts() && old != nil && !old.failed && old.text != key {
		w.failLocked("keys: %s has paid with the key %s at %s, and an earlier attempt with %s", r.text(), key, r.counted(place), old.text)
	}
}
