package ordinary

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// loop is a verb of the generator only, which unrolls it.
const loop Verb = "loop"

// The number of steps in a program. A smaller one rarely has branches that meet, and a larger one holds up its scenario.
const minSize, maxSize = 10, 40

// habit is a way to write workflows.
type habit struct {
	name   string
	verbs  []Verb // besides Charge, Tell and Sleep
	shared bool   // whether all actions have one name, as with a helper function
	ending string
}

var (
	nesting    = []Verb{loop, All, Pool, Collect, Race, Decline}
	everything = append([]Verb{Retry, Fallback, Timeout, Call, Impatient, Receive, Ask, Bids, Delegate, First}, nesting...)
	habits     = []habit{
		{"straight", []Verb{loop, Call}, true, "done"},
		{"branches", []Verb{All}, false, "done"},
		{"collect", []Verb{Collect}, false, "done"},
		{"decline", []Verb{Decline}, false, "done"},
		{"helper", []Verb{All}, true, "done"},
		{"calls", []Verb{All, Call}, false, "done"},
		{"race", []Verb{Race}, false, "done"},
		{"pool", []Verb{Pool}, false, "done"},
		{"questions", []Verb{loop, Race, Receive, Ask, Bids}, false, "done"},
		{"delegates", []Verb{loop, Race, Delegate, First}, false, "done"},
		{"retries", []Verb{loop, Race, Retry, Fallback}, false, "done"},
		{"timeouts", []Verb{loop, All, Timeout, Impatient}, false, "done"},
		{"children", []Verb{loop, All, Renew, Arrivals}, false, "done"},
		{cleanUps, []Verb{loop, All, Call, Delegate}, false, "canceled"},
		{"undos", everything, false, "failed"},
		{"cancels", everything, false, "canceled"},
		{"mixed", everything, true, "done"},
	}
)

// Names returns the names of count programs of each habit, numbered from first.
func Names(first, count int) (names []string) {
	for n := range count {
		for _, h := range habits {
			names = append(names, fmt.Sprint(h.name, "-", first+n))
		}
	}
	return names
}

// generator makes one program.
type generator struct {
	Program
	habit        habit
	random       *rand.Rand
	pace         int64
	names, debts int
}

func newGenerator(name string, h habit, pace int) *generator {
	random := rand.New(rand.NewChaCha8(sha256.Sum256([]byte(name))))
	return &generator{Program: Program{Name: name, Ending: h.ending}, habit: h, random: random, pace: int64(pace)}
}

// Generate returns two releases of the program with a name such as race-7, which is also its seed. Sleeps take 50 to
// 300 ms, times pace. It returns an error if the name begins with no habit.
func Generate(name string, pace int, ordered bool) (first, second Program, err error) {
	i := slices.IndexFunc(habits, func(h habit) bool { return strings.HasPrefix(name, h.name+"-") })
	if i < 0 {
		return first, second, fmt.Errorf("generate %s: the name must be like one of %v", name, Names(0, 1))
	}
	g := newGenerator(name, habits[i], pace)
	g.Ordered = ordered
	var body []Step
	for size(body) < minSize || size(body) > maxSize {
		body = g.block(2)
	}
	g.Steps = g.withDebts(append(body, g.step(Sleep, 0), g.step(Charge, 0))) // the last sleep replays all before it
	switch g.Ending {
	case "failed":
		g.Steps = append(g.Steps, g.step(Fail, 0))
	case "canceled":
		g.CancelAfter = pick(g.random, Owed(g.Steps))
		unanswered := g.step(Receive, 0)
		unanswered.Millis = 0
		g.Steps = append(g.Steps, unanswered)
	}
	if g.habit.name == cleanUps {
		g.addCleanUp()
	}
	return g.Program, g.nextRelease(), nil
}

func size(steps []Step) (n int) {
	for range Walk(steps) {
		n++
	}
	return n
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }

// block returns steps without debts, whose branches nest up to depth.
func (g *generator) block(depth int) (steps []Step) {
	verbs := slices.Concat([]Verb{Charge, Tell, Sleep}, g.habit.verbs, g.habit.verbs)
	if g.Ordered {
		verbs = append(verbs, pick(g.random, []Verb{Stamp, Patched}))
		if slices.Contains(g.habit.verbs, Ask) {
			verbs = append(verbs, Poll, Poll)
		}
	}
	if depth == 0 {
		verbs = slices.DeleteFunc(verbs, func(v Verb) bool { return slices.Contains(nesting, v) })
		if g.random.IntN(4) > 0 {
			steps = append(steps, g.step(Sleep, 0)) // so that branches overtake each other
		}
	}
	for length := 2 + g.random.IntN(2); len(steps) < length; {
		if verb := pick(g.random, verbs); verb == loop {
			steps = append(steps, slices.Repeat(g.block(g.random.IntN(depth)), 2+g.random.IntN(2))...)
		} else {
			steps = append(steps, g.step(verb, depth))
		}
	}
	return steps
}

func (g *generator) step(verb Verb, depth int) Step {
	g.names++
	s := Step{
		Verb: verb, Name: fmt.Sprint(verb, g.names), Millis: (50 + g.random.Int64N(250)) * g.pace,
		Undo: verb != Tell && verb != Poll && (g.Ending != "done" || g.random.IntN(3) == 0), Items: []Step{}, Branches: [][]Step{},
	}
	switch verb {
	case Charge, Patched:
		if s.Millis = g.random.Int64N(30); g.habit.shared {
			s.Name = "pay"
		}
	case Tell, Call:
		s.Name, s.Millis = g.Name, g.random.Int64N(30)
	case Receive:
		s.Millis *= g.random.Int64N(2)
	case Timeout, Impatient:
		item := g.step(Charge, 0)
		if verb == Impatient {
			item = g.step(Call, 0)
		}
		s.Millis, item.Millis = 100, g.random.Int64N(200)
		s.Items = []Step{item}
	case Delegate:
		s.Items = []Step{g.errand(), g.step(Call, 0)}
	case Renew:
		s.Undo = false
	case First, Arrivals:
		s.Items = []Step{g.errand(), g.errand()}
	case All, Pool, Collect, Race, Decline:
		for range 2 + g.random.IntN(2) {
			s.Branches = append(s.Branches, g.block(g.random.IntN(depth)))
		}
		if verb == Collect {
			s.Items = slices.Repeat([]Step{g.step(Charge, 0)}, len(s.Branches))
		}
	}
	return s
}

// errand returns the work of a child workflow, which sleeps for Millis and then pays.
func (g *generator) errand() Step {
	s := g.step(Sleep, 0)
	s.Verb, s.Undo = Charge, true
	return s
}

// withDebts returns a copy of the steps in which each has its own debt, and plans the offers that they wait for.
func (g *generator) withDebts(steps []Step) []Step {
	steps = clone(steps)
	for s := range Walk(steps) {
		g.debts++
		s.Debt = fmt.Sprint(g.Name, ".", g.debts)
		switch s.Verb {
		case Receive:
			g.offer(s, "yes")
		case Bids:
			s.Name = fmt.Sprint("auction", g.debts) // a canceled round must not leave its bids to the next round
			g.offer(s, "a", "b", "c")
		}
	}
	return steps
}

func (g *generator) offer(s *Step, values ...string) {
	for _, value := range values {
		after := time.Duration(g.random.Int64N(300)*g.pace) * time.Millisecond
		if n := len(g.Offers); n > 0 {
			after += g.Offers[n-1].After
		}
		g.Offers = append(g.Offers, Offer{Name: s.Name, Value: value, Key: s.Debt + value, After: after})
	}
}

func clone(steps []Step) []Step {
	steps = slices.Clone(steps)
	for i := range steps {
		s := &steps[i]
		s.Items, s.Branches = clone(s.Items), slices.Clone(s.Branches)
		for j := range s.Branches {
			s.Branches[j] = clone(s.Branches[j])
		}
	}
	return steps
}
