package workflow

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	core "github.com/pawl-go/pawl/internal/rules/replay"
)

// This file runs small programs on package internal/rules/replay itself, with every order of their ends, and with a suspension
// or a crash at every point. It judges by debts: the pieces of work that the programmer means, which Pawl does not see.

// step is a statement of a program. A step without a debt is a sleep.
type step struct {
	kind  core.Kind
	name  string
	debt  string
	shown bool // the debt is the step's input
}

// program runs its code until it waits. Later is true in all attempts but the first, and stands for a release, or for chance.
type program func(a *attempt, later bool)

// setting is the same on all paths of an exploration.
type setting struct {
	mutant   core.Mutant
	operator *operator // nil if nobody redoes the run
	// allowsLateSteps gives the run the rules of a canceled run, which need not come to its records first.
	allowsLateSteps bool
}

// world is what outlasts an attempt.
type world struct {
	setting
	choose func(n int) int

	pages     map[engine.ID]*engine.Outcome
	debts     map[string]string // by the keys under which they were paid
	ended     map[string]bool
	abandoned map[string]bool // the debts that an attempt has given up, on record
	violation string
}

// attempt is an event loop.
type attempt struct {
	*world
	run       *core.Run
	waits     []*openStep
	meant     []string
	givenUp   []string
	misled    bool // a step has received the result of another debt
	stoppedBy error
	isDry     bool // see exact.go
}

type openStep struct {
	core.Wait
	step
	key  string
	then func()
}

// do begins a step, and calls then at its end. The result abandons the step.
func (a *attempt) do(s step, then func()) (abandon func()) {
	var in core.Input
	if s.shown {
		in = in.With([]byte(s.debt))
	}
	var record *core.Step
	if a.stoppedBy == nil {
		record, a.stoppedBy = a.run.Begin(s.kind, s.name, in)
	}
	if errors.Is(a.stoppedBy, core.ErrHeld) {
		a.stoppedBy = nil
		return func() {}
	}
	if a.stoppedBy != nil {
		return func() {}
	}
	w := &openStep{step: s, key: record.Unique, then: then}
	w.Owner, w.Abandons = w, true
	a.waits, a.meant = append(a.waits, w), append(a.meant, s.debt)
	a.run.Open(&w.Wait, record)
	a.perform(w)
	return func() {
		if w.Stage() != core.Over {
			a.stoppedBy, a.givenUp = a.run.Abandon(&w.Wait), append(a.givenUp, s.debt)
		}
	}
}

// sequence does steps one after the other.
func (a *attempt) sequence(then func(), steps ...step) {
	if len(steps) == 0 {
		then()
		return
	}
	a.do(steps[0], func() { a.sequence(then, steps[1:]...) })
}

// perform lets a step have its effect, unless it is held or has ended.
func (a *attempt) perform(w *openStep) {
	switch {
	case w.Stage() == core.Held:
	case a.ended[w.key]:
		a.run.End(&w.Wait, core.End{})
	case a.isDry:
		a.run.Move(&w.Wait, core.Working)
	default:
		a.save()
		a.run.Move(&w.Wait, core.Working)
		if _, known := a.debts[w.key]; !known {
			a.require(!a.misled, "an effect rests on the result of another debt")
			a.require(w.debt == "" || !a.isPaid(w.debt), "a debt is paid twice")
			a.debts[w.key] = w.debt
		}
		a.require(!a.abandoned[w.debt], "an abandoned step runs")
	}
}

func (w *world) isPaid(debt string) bool {
	for _, paid := range w.debts {
		if paid == debt {
			return true
		}
	}
	return false
}

func (w *world) require(holds bool, violation string) {
	if !holds && w.violation == "" {
		w.violation = violation
	}
}

func (a *attempt) save() {
	if page, ok := a.run.CutPage(); ok {
		a.pages[page.ID] = &page.Outcome
	}
	for _, debt := range a.givenUp {
		a.abandoned[debt] = true
	}
}

var errInterrupted = errors.New("the attempt is suspended or lost")

// play returns nil when the code has ended.
func (a *attempt) play(interruptions int) error {
	for a.stoppedBy == nil {
		next, err := a.run.Next(core.Idle, func() time.Time { return time.Unix(1, 0) })
		if a.stoppedBy = err; next != nil {
			a.goOn(next.Owner.(*openStep))
		}
		if next != nil || err != nil {
			continue
		}
		working := slices.DeleteFunc(slices.Clone(a.waits), func(w *openStep) bool { return w.Stage() != core.Working })
		if len(working) == 0 {
			a.require(a.run.Count(core.Held, core.Ready) == 0, "the run hangs")
			return a.run.Finish()
		}
		switch i := a.choose(len(working) + 2*min(1, interruptions)); {
		case i < len(working):
			a.ended[working[i].key] = true
			a.run.End(&working[i].Wait, core.End{})
		case i == len(working):
			a.save()
			fallthrough
		default:
			return errInterrupted
		}
	}
	a.save()
	return a.stoppedBy
}

func (a *attempt) goOn(w *openStep) {
	if w.Stage() != core.Over {
		a.perform(w)
		return
	}
	a.misled = a.misled || a.debts[w.key] != w.debt
	w.then()
}

func (w *world) load() *core.Run {
	run, err := core.Load(func(id engine.ID) *engine.Outcome { return w.pages[id] })
	w.require(err == nil, "the trail cannot be read")
	run.Mutant = w.mutant
	run.Prepare(func() bool { return w.allowsLateSteps })
	return run
}

// finish runs a program to its end, and reports whether it was parked.
func (w *world) finish(p program) (parked bool) {
	for interruptions, early := mostCrashes, core.Unjudged; ; {
		a := &attempt{world: w, run: w.load()}
		a.run.EarlySteps, early = early, core.Unjudged
		p(a, interruptions < mostCrashes)
		switch err := a.play(interruptions); {
		case errors.Is(err, errInterrupted):
			interruptions--
			w.redo()
		case errors.Is(err, core.ErrAgain):
		case errors.Is(err, core.ErrUnproven) && w.fitsWithoutEarlySteps(p):
			early = core.AtTheFrontier
		case err != nil:
			return true
		default:
			w.require(!a.misled && !slices.ContainsFunc(a.meant, func(debt string) bool { return !w.isPaid(debt) }), "a debt is not paid")
			return false
		}
	}
}

// explore runs a program on every path. It returns their number, and the number of those that end parked.
func (s setting) explore(p program) (paths, parked int, err error) {
	for open := [][]int{nil}; len(open) > 0; paths++ {
		path, made := open[len(open)-1], 0
		open = open[:len(open)-1]
		w := &world{setting: s, pages: map[engine.ID]*engine.Outcome{}, debts: map[string]string{}, ended: map[string]bool{}, abandoned: map[string]bool{}}
		w.choose = func(n int) int {
			if made++; made > len(path) {
				for other := 1; other < n; other++ {
					open = append(open, append(slices.Clone(path), other))
				}
				path = append(path, 0)
			}
			return path[made-1]
		}
		if w.finish(p) {
			parked++
		}
		if w.violation != "" {
			return paths, parked, fmt.Errorf("%s, after the choices %v", w.violation, path)
		}
	}
	return paths, parked, nil
}
