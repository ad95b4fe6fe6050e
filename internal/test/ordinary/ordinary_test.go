//go:build packages

package ordinary_test

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/ordinary"
)

var (
	seed         = flag.Int("seed", 0, "the number of the first program of each habit")
	each         = flag.Int("each", 3, "the programs of each habit that run side by side")
	rounds       = flag.Int("rounds", 1, "how often each scenario runs, with further programs")
	only         = flag.String("only", "", "run and print one program, such as race-7")
	onlyPlain    = flag.Bool("plain", false, "let each program use closures, and goroutines in Go")
	children     = flag.Int("children", 400, "the children of TestCrowd")
	pace         = flag.Int("pace", 1, "multiplies the sleeps of 50 to 300 ms")
	suspendAfter = flag.String("suspend-after", "0", "PAWL_SUSPEND_AFTER of the players")
	patience     = flag.Duration("patience", time.Minute, "the time without a payment after which open runs count as stopped")
)

// scenario is what happens to a player while its programs run.
type scenario struct {
	name     string
	postgres bool
	kills    int
	release  bool // whether the player comes back from its first kill with the second release
}

var scenarios = []scenario{
	{name: "calm"},
	{name: "kills", kills: 3},
	{name: "release", kills: 2, release: true},
	{name: "postgres", postgres: true},
	{name: "takeovers", postgres: true, kills: 2},
}

const sets = 3

// TestOrdinary plays each scenario with several sets of programs.
func TestOrdinary(t *testing.T) {
	eachLanguage(t, programPlayers, func(t *testing.T, language string, player []string) {
		for round := range *rounds {
			for i, sc := range scenarios {
				t.Run(sc.name, func(t *testing.T) {
					for set := range sets {
						names := ordinary.Names(*seed+((round*sets+set)*len(scenarios)+i)**each, *each)
						if *only != "" {
							names = []string{*only}
						}
						t.Run(fmt.Sprint("set", set), func(t *testing.T) { sc.play(newStage(t, t.TempDir(), player), language, names) })
					}
				})
			}
		}
	})
}

// TestCrowd kills the player while a run awaits each of its many children alone.
func TestCrowd(t *testing.T) {
	eachLanguage(t, programPlayers, func(t *testing.T, _ string, player []string) {
		p := ordinary.Crowd(*children)
		p.Steps = append(p.Steps, ordinary.Step{Verb: ordinary.Ask, Name: "last", Debt: "crowd.last", Items: []ordinary.Step{}, Branches: [][]ordinary.Step{}})
		w := &world{stage: newStage(t, t.TempDir(), player), programs: []ordinary.Program{p}, ignored: []string{"crowd.last"}}
		w.start(w.programs)
		if !w.playUntil(*patience, func(context.Context) bool { return len(w.paid) > *children/2 }) {
			t.Errorf("only %d children have paid", len(w.paid))
		}
		w.kill()
		w.ignored, w.mailRead = nil, 0 // the run cannot have ended before the kill
		w.start(w.programs)
		w.judge(w.settled)
	})
}

func (sc scenario) play(s *stage, language string, names []string) {
	t, w := s.t, &world{stage: s}
	if sc.postgres {
		w.engine = rig.Postgres(t, "").URL() + "?schema=ordinary"
	}
	var changed []ordinary.Program
	owed := 0
	for _, name := range names {
		first, second, err := ordinary.Generate(name, *pace, sc.isOrdered(language, name))
		succeeds(t, err)
		w.programs, changed, owed = append(w.programs, first), append(changed, second), owed+len(ordinary.Owed(first.Steps))
		if sc.release && *only != "" {
			t.Log("the first release:", listing(first.Steps, "\n"))
		}
	}
	w.start(w.programs)
	for kill := range sc.kills {
		due := func(ctx context.Context) bool { return len(w.paid) > owed*(kill+1)/(sc.kills+1) || w.settled(ctx) }
		if !w.playUntil(*patience, due) {
			t.Errorf("nothing was paid for %v before kill %d", *patience, kill+1)
		}
		w.kill()
		if sc.release && kill == 0 {
			w.deploy(changed)
		}
		w.start(w.programs)
	}
	w.judge(w.settled)
}

// orderless are the habits whose code does not depend on the order in which its branches run.
var orderless = []string{"straight", "branches", "calls", "pool"}

// isOrdered reports whether a program is ordinary.Program.Ordered. Every third one is plain, where Pawl promises the same for
// that: a closure hides a change of its input by a release, and the order of plain goroutines is not Pawl's to repeat.
func (sc scenario) isOrdered(language, name string) bool {
	habit, number, _ := strings.Cut(name, "-")
	n, _ := strconv.Atoi(number)
	return !*onlyPlain && (n%3 != 0 || sc.release || language == "go" && !slices.Contains(orderless, habit))
}

// deploy gives the second release to the runs that have not paid their last debt. The others may have ended, and are
// judged by the first release.
func (w *world) deploy(changed []ordinary.Program) {
	w.readLedger()
	for i, p := range w.programs {
		if !w.paid[p.Steps[len(p.Steps)-1].Debt] {
			w.programs[i] = changed[i]
		}
	}
}

// listing returns steps as indented text.
func listing(steps []ordinary.Step, indent string) string {
	var text strings.Builder
	for _, s := range steps {
		fmt.Fprintf(&text, "%s%s %q %s %dms undo=%t%s", indent, s.Verb, s.Name, s.Debt, s.Millis, s.Undo, listing(s.Items, indent+"  item "))
		for i, branch := range s.Branches {
			text.WriteString(listing(branch, fmt.Sprint(indent, "  ", i, ": ")))
		}
	}
	return text.String()
}
