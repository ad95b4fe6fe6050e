package walk

import (
	"errors"
	"fmt"
	"hash/maphash"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/spec"
	"github.com/pawl-go/pawl/internal/spec/journal"
	"github.com/pawl-go/pawl/internal/spec/program"
)

// Config configures a walk.
type Config struct {
	Program  *program.Program
	Failures int          // maximum number of failures on a path
	Mutants  spec.Mutants // rules broken on purpose
	// Journal, if set, makes the second machine walk the program: each path also with
	// commits and, as failures, with crashes.
	Journal *Journal

	MaxStates int           // 0: 5,000,000
	Timeout   time.Duration // 0: 10 minutes
	// NoReduction takes every order of steps that commute. It is slow, and used to test
	// the reduction.
	NoReduction bool
	// Progress, if set, is called about every five seconds with the state of the walk.
	Progress func(Report)
	// Clock returns the time; nil stands for time.Now.
	Clock func() time.Time
}

// validate sets the defaults.
func (c *Config) validate() {
	if c.MaxStates == 0 {
		c.MaxStates = 5_000_000
	}
	if c.Timeout == 0 {
		c.Timeout = 10 * time.Minute
	}
	if c.Clock == nil {
		c.Clock = time.Now
	}
}

// Journal configures the second machine (package journal).
type Journal struct {
	Outside     []spec.Actor // hosted in other processes than the engine's
	ActionsOnly []spec.Actor // see journal.Machine
	Mutants     journal.Mutants
}

// edge is a step between two nodes, with the number of its choice.
type edge struct {
	from, to int32
	choice   uint16
}

// walker is the state of a walk.
type walker struct {
	cfg   Config
	start time.Time
	seed  [2]maphash.Seed
	seen  map[[2]uint64]int32
	tree  []edge // how each node was reached first; the root has from = -1
	edges []edge
	ends  []int32 // final nodes
	next  []*node // nodes to expand, in the order of their numbers
	key   []byte
	ticks int
	last  time.Time
}

// Walk takes every path of a program, breadth first, so that the violation it finds has
// a shortest path.
func Walk(cfg Config) Report {
	w := newWalker(cfg)
	r := w.walk()
	r.Seconds = w.cfg.Clock().Sub(w.start).Seconds()
	return r
}

func newWalker(cfg Config) *walker {
	cfg.validate()
	now := cfg.Clock()
	return &walker{
		cfg: cfg, start: now, last: now,
		seed: [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()},
		seen: map[[2]uint64]int32{},
	}
}

func (w *walker) walk() Report {
	w.visit(w.root(), edge{from: -1})
	for at := int32(0); len(w.next) > 0; at++ {
		n := w.next[0]
		w.next[0], w.next = nil, w.next[1:]
		if wrong := w.expand(at, n); wrong != nil {
			return w.refuted(at, wrong)
		}
		if v := w.exhausted(); v != "" {
			return w.report(v)
		}
	}
	return w.concluded()
}

// wrong is a violation: the choice that led to it (nil for a final node), and its
// description.
type wrong struct {
	choice *choice
	err    error
}

// expand takes every choice of a node, or only one if that commutes with all others.
func (w *walker) expand(at int32, n *node) *wrong {
	cs := w.choices(n)
	if len(cs) > 0 && !w.cfg.NoReduction {
		if done, wr := w.alone(at, n, cs); done {
			return wr
		}
	}
	spare, moved, wr := w.takeAll(at, n, nil, cs, 0)
	switch {
	case wr != nil:
		return wr
	case !moved:
		w.ends = append(w.ends, at)
		if err := w.final(n); err != nil {
			return &wrong{nil, err}
		}
	}
	_, _, wr = w.takeAll(at, n, spare, failures(nil, n), len(cs))
	return wr
}

// alone takes the first choice that may be taken alone. It reports whether there was
// one.
func (w *walker) alone(at int32, n *node, cs []choice) (bool, *wrong) {
	for c := range cs {
		if !cs[c].alone && !cs[c].attempt || keepsPermit(n.world.State, cs[c].event.By) {
			continue
		}
		next := n.clone()
		err := next.take(&cs[c])
		if _, refused := errors.AsType[*spec.Refusal](err); refused {
			if !cs[c].attempt {
				continue
			}
			// The zombie is removed after the refusal.
			w.visit(gone(n, &cs[c]), edge{at, 0, uint16(c)})
			return true, nil
		}
		switch {
		case err != nil:
			return true, &wrong{&cs[c], err}
		case cs[c].alone:
			w.visit(next, edge{at, 0, uint16(c)})
			return true, nil
		}
	}
	return false, nil
}

// takeAll takes each choice. It reports whether at least one was not refused.
func (w *walker) takeAll(at int32, n, spare *node, cs []choice, first int) (*node, bool, *wrong) {
	moved := false
	for c := range cs {
		if spare == nil {
			spare = n.clone()
		}
		err := spare.take(&cs[c])
		if _, refused := errors.AsType[*spec.Refusal](err); refused {
			if cs[c].attempt {
				w.visit(gone(n, &cs[c]), edge{at, 0, uint16(first + c)})
				moved = true
			}
			continue
		}
		if err != nil {
			return nil, true, &wrong{&cs[c], err}
		}
		w.visit(spare, edge{at, 0, uint16(first + c)})
		spare, moved = nil, true
	}
	return spare, moved, nil
}

// keepsPermit reports whether an attempt was ended by force in a program with limits. The moment at
// which it leaves then matters to other actors.
func keepsPermit(s *spec.State, a spec.Attempt) bool {
	return s.Limits != nil && s.Request(a.ID) != nil && s.Request(a.ID).TombOf(a)
}

// gone returns the node without the zombie of the choice.
func gone(n *node, c *choice) *node {
	next := n.clone()
	c.event = spec.Event{Rule: spec.RuleGone, By: c.event.By}
	if err := next.do(&c.event); err != nil {
		panic(fmt.Sprintf("walk: a zombie cannot leave: %v", err))
	}
	return next
}

// visit numbers a new node, and records the step to it.
func (w *walker) visit(n *node, e edge) {
	w.key = n.appendKey(w.key[:0])
	key := [2]uint64{maphash.Bytes(w.seed[0], w.key), maphash.Bytes(w.seed[1], w.key)}
	to, known := w.seen[key]
	if !known {
		to = int32(len(w.tree))
		w.seen[key] = to
		w.tree = append(w.tree, edge{e.from, to, e.choice})
		w.next = append(w.next, n)
	}
	if e.from >= 0 {
		e.to = to
		w.edges = append(w.edges, e)
	}
}

// final checks a node after which only failures are possible.
func (w *walker) final(n *node) error {
	if detail := spec.Settled(n.world.State); detail != "" {
		return fmt.Errorf("property 1 (retry): %s", detail)
	}
	if check := w.cfg.Program.Check; check != nil {
		if detail := check(program.Final{Program: w.cfg.Program, World: n.world}); detail != "" {
			return fmt.Errorf("the program's own check: %s", detail)
		}
	}
	return nil
}

// exhausted returns the verdict if a limit is reached.
func (w *walker) exhausted() Verdict {
	if len(w.tree) > w.cfg.MaxStates {
		return TooLarge
	}
	if w.ticks++; w.ticks%256 != 0 {
		return ""
	}
	now := w.cfg.Clock()
	if now.Sub(w.start) > w.cfg.Timeout {
		return TimedOut
	}
	if w.cfg.Progress != nil && now.Sub(w.last) > 5*time.Second {
		w.last = now
		r := w.report(Running)
		r.Seconds = now.Sub(w.start).Seconds()
		w.cfg.Progress(r)
	}
	return ""
}

func digits(n int) string { return strconv.Itoa(n) }
