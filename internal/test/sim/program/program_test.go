package program_test

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/test/sim/program"
)

var (
	seed     = flag.Uint64("seed", 0, "run the program of this seed only, and tell of it")
	programs = flag.Int("programs", 300, "how many programs to run")
	from     = flag.Uint64("from", 1, "the seed of the first of them")
	shrinks  = flag.Int("shrinks", 2000, "how many runs may be used to make a failing program smaller")
	survey   = flag.Bool("survey", false, "go on after a failure, and give each one line")

	workflows = flag.Bool("workflows", false, "give workflows to the programs of all seeds")
	apart     = flag.String("apart", "", "let \"all\" or \"some\" workers of each program store every value apart")
)

// progressEvery is how many programs are run between two lines of progress.
const progressEvery = 1000

// tally counts over all programs.
type tally struct {
	sync.Mutex
	began                             time.Time
	programs, failures, points, lives int
	finallys, relocks                 int
	renewals, redos, rehearsed        int
	afterRollBack, moves              int
	returns, stops, resumptions       int
	restores, newKeys, sameKeys       int
	met                               map[program.Change]int
	failed                            bool
	replies, batched, nextRuns        int
	heldResults, choices              int
	repeatedStarts                    int
	earlyMoves, repeatedByDrains      int
	exempted                          map[program.Exemption]int
}

func (c *tally) add(r *program.Result) {
	c.Lock()
	defer c.Unlock()
	c.programs++
	c.failures += r.Failures
	c.points += r.Steps
	c.rehearsed += r.Rehearsed
	c.lives += r.Lives
	c.replies, c.batched, c.nextRuns = c.replies+r.Replies, c.batched+r.Batched, c.nextRuns+r.NextRuns
	c.heldResults += r.HeldResults
	c.repeatedStarts += r.RepeatedStarts
	c.earlyMoves, c.repeatedByDrains = c.earlyMoves+r.EarlyMoves, c.repeatedByDrains+r.RepeatedByDrains
	c.redos, c.choices = c.redos+r.Redos, c.choices+r.Choices
	c.finallys += r.Holds
	c.relocks += r.Relocks
	c.renewals += r.Renewals
	c.moves += r.Moves
	c.afterRollBack += r.AfterRollBack
	c.returns, c.stops = c.returns+r.Returns, c.stops+r.Stops
	c.resumptions += r.Resumptions
	c.restores, c.newKeys, c.sameKeys = c.restores+r.Restores, c.newKeys+r.NewKeys, c.sameKeys+r.SameKeys
	if c.exempted == nil {
		c.exempted, c.met = map[program.Exemption]int{}, map[program.Change]int{}
	}
	for edit, n := range r.Met {
		c.met[edit] += n
	}
	for e, n := range r.Exempted {
		c.exempted[e] += n
	}
	c.failed = c.failed || r.Err != nil
	if c.programs%progressEvery == 0 && c.programs < *programs {
		fmt.Fprintln(os.Stderr, c)
	}
}

func (c *tally) stop() bool {
	c.Lock()
	defer c.Unlock()
	return c.failed
}

func (c *tally) String() string {
	took := time.Since(c.began) //nolint:forbidigo // how long the programs take is told, not waited for
	return fmt.Sprintf("%d programs: %d failures in %d lives, %d points passed, %d delegates renewed, %d runs redone, %d rehearsed, %.1f s",
		c.programs, c.failures, c.lives, c.points, c.renewals, c.redos, c.rehearsed, took.Seconds())
}

// summary adds a line for each exemption that was needed.
func (c *tally) summary() string {
	lines := []string{c.String()}
	if len(c.met) > 0 {
		lines = append(lines, fmt.Sprintf("runs have met edits: %v; %d have been stopped, and %d have gone to the older release", c.met, c.stops, c.returns))
	}
	if c.restores > 0 {
		lines = append(lines, fmt.Sprintf("%d restores; %d actions have run again after the end of Keep, and %d after a loss", c.restores, c.newKeys, c.sameKeys))
	}
	if c.earlyMoves+c.repeatedByDrains > 0 {
		lines = append(lines, fmt.Sprintf("drains: %d attempts have moved early, and %d actions were repeated after the time had run out", c.earlyMoves, c.repeatedByDrains))
	}
	if c.replies > 0 {
		lines = append(lines, fmt.Sprintf("%d requests have got a reply; desks: %d events in batches, %d next runs, %d held results, %d repeated starts",
			c.replies, c.batched, c.nextRuns, c.heldResults, c.repeatedStarts))
	}
	for _, e := range slices.Sorted(maps.Keys(c.exempted)) {
		lines = append(lines, fmt.Sprintf("%7d exempted: %s", c.exempted[e], e))
	}
	return strings.Join(lines, "\n")
}

// TestPrograms runs random programs, the first few hundred seeds by default:
//
//	go test ./internal/test/sim/program -run TestPrograms -programs 10000
//
// A failing one is made smaller and told of, and can be run again:
//
//	go test ./internal/test/sim/program -run TestPrograms -seed 42 -v
func TestPrograms(t *testing.T) {
	runAll(t, *programs, program.Random, program.Record)
}

// TestBooks runs random programs that use every feature, against a bank. It takes the flags of TestPrograms.
func TestBooks(t *testing.T) {
	c := runAll(t, *programs, randomBooks, program.Record)
	c.requireRepairs(t)
	c.require(t, "a lock with a Finally", c.finallys)
}

// TestLives runs programs with workflows whose debts span calls, and whose steps are declared.
func TestLives(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	c := runAll(t, *programs/2, randomLives, program.Record)
	c.requireRepairs(t)
	c.require(t, "a lock that is taken again", c.relocks)
	c.require(t, "a question about an undeclared step", c.choices)
	c.require(t, "a try that begins with saved progress", c.resumptions)
}

// TestReleases lets the runs of programs with workflows meet releases and redos.
func TestReleases(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	c := runAll(t, *programs/3, func(seed uint64) *program.Program { return program.WithCanaries(randomRollBacks(seed)) }, program.Record)
	c.requireRepairs(t)
	c.require(t, "a run that goes to the older of two releases", c.returns)
	c.require(t, "a run that is started after a roll-back", c.afterRollBack)
	c.require(t, "a run in the memory of a release that is rolled back", c.moves)
	c.require(t, "a run that is stopped", c.stops)
	for _, edit := range program.Changes {
		c.require(t, fmt.Sprintf("a run that meets the edit %q", edit), c.met[edit])
	}
}

// inTurns gives workflows to the programs of even seeds, and habits to all.
func inTurns(without, with func(uint64) *program.Program) func(uint64) *program.Program {
	return func(seed uint64) *program.Program {
		if seed%2 == 0 || *workflows {
			return program.WithFinallys(withEverything(with(seed)))
		}
		return program.WithFinallys(program.WithHabits(without(seed)))
	}
}

// TestTwins runs such programs with and without restarts, restores, rests, suspensions and paging, and compares them.
func TestTwins(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	runAll(t, *programs/2, randomTwins, program.RunTwins)
}

func randomBooks(seed uint64) *program.Program {
	return inTurns(program.RandomBooks, program.RandomWorkflows)(seed)
}

func randomLives(seed uint64) *program.Program { return program.WithProgress(withLives(seed)) }

func randomReleases(seed uint64) *program.Program {
	return program.WithReleases(program.WithRedos(withChildren(seed)))
}

func randomTwins(seed uint64) *program.Program {
	p := inTurns(program.RandomTwin, program.RandomWorkflowTwin)(seed)
	if seed%4 == 0 {
		return program.WithProgress(program.WithReplies(p))
	}
	return p
}

// TestRareSeeds runs programs beyond the usual seeds, each with a case that is about one in a thousand.
func TestRareSeeds(t *testing.T) {
	for name, c := range map[string]struct {
		program *program.Program
		run     runner
	}{
		"a call that cleans up is canceled itself":          {program.RandomBooks(2552), program.Record},
		"a canceled request is refused during a drain":      {program.RandomBooks(3214), program.Record},
		"an operator cancels the caller of a paged call":    {program.RandomBooks(6841), program.Record},
		"an expiry that no attempt has seen, a restart":     {program.RandomTwin(3023), program.RunTwins},
		"a call arrives after a drain, and is canceled":     {program.RandomBooks(5016), program.Record},
		"a step is about to begin when a drain ends":        {program.RandomBooks(6056), program.Record},
		"a start moves to a component that closes":          {program.RandomWorkflows(1928), program.Record},
		"a cancel ends an action that was cut off":          {program.RandomWorkflows(3260), program.Record},
		"a resume uses an action that was abandoned":        {program.RandomTwin(1389), program.RunTwins},
		"a parked call is canceled, and its caller retries": {program.WithHabits(program.RandomBooks(8927)), program.Record},
		"a drain ends a run behind an unsaved read":         {program.WithHabits(program.RandomWorkflows(1948)), program.Record},
		"a renewed action follows a renewed refusal":        {program.WithHabits(program.RandomWorkflows(2644)), program.Record},
		"a sleep and a call end while no attempt runs":      {program.WithHabits(program.RandomWorkflowTwin(1006)), program.RunTwins},
		"a sleep ends beside a call, before a restore":      {program.WithHabits(program.RandomWorkflowTwin(1389)), program.RunTwins},
		"a renewed delegate has never begun":                {withChildren(1523), program.Record},
		"a renewed run asks again for a reported answer":    {withChildren(1943), program.Record},
		"a child has ended before its wait with a timer":    {withEverything(program.RandomWorkflowTwin(1284)), program.RunTwins},
		"a renewed child comes to DropUndos again":          {withEverything(program.RandomWorkflowTwin(4122)), program.RunTwins},
		"a panic behind DropUndos and a suspension":         {withEverything(program.RandomWorkflowTwin(4444)), program.RunTwins},
		"a renewed action follows a new refusal":            {withEverything(program.RandomWorkflowTwin(4874)), program.RunTwins},
		"a loop delegates to the id of a child that sleeps": {withEverything(program.RandomWorkflowTwin(2742)), program.RunTwins},
		"a loop delegates to the id of a child that waits":  {withEverything(program.RandomWorkflowTwin(3680)), program.RunTwins},
		"a batch is retried behind a freed lock":            {program.WithFinallys(withEverything(program.RandomWorkflows(2622))), program.Record},
		"a renewal goes back behind a freed lock":           {program.WithFinallys(withEverything(program.RandomWorkflows(3396))), program.Record},
		"a forced cancel meets the undos of a redo":         {program.WithFinallys(withEverything(program.RandomWorkflows(3176))), program.Record},
		"a renewed child takes two locks again":             {program.WithFinallys(withEverything(program.RandomWorkflows(3338))), program.Record},
		"a call is canceled by force behind its own call":   {withLives(1260), program.Record},
		"a cancel meets a run behind its clean-up":          {withLives(1036), program.Record},
		"a canceled run gets the end of a renewed call":     {program.WithProgress(withLives(132)), program.Record},
		"a limited call begins between a drain and a close": {program.WithProgress(withLives(1162)), program.Record},
		"a call begins between a drain and a close":         {program.WithProgress(withLives(2195)), program.Record},
		"a dying component records a failed attempt":        {program.WithProgress(withLives(5039)), program.Record},
		"a branch announces an action that is withdrawn":    {program.WithFinallys(withEverything(program.RandomWorkflows(2446))), program.Record},
		"a branch interrupts the tries of a clean-up":       {program.WithFinallys(withEverything(program.RandomWorkflows(5578))), program.Record},
		"a run is resumed beside its parked call":           {program.WithProgress(withLives(95)), program.Record},
		"a close meets the announcement of a waiter":        {program.RandomWorkflowTwin(4396), program.RunTwins},
		"a repetition is canceled by force in its action":   {program.WithFinallys(program.WithHabits(program.RandomBooks(7549))), program.Record},
		"a child ends at the deadline of its parent":        {program.WithProgress(program.WithReplies(program.WithFinallys(withEverything(program.RandomWorkflowTwin(688))))), program.RunTwins},
	} {
		if r := c.run(t, c.program); r.Err != nil {
			t.Errorf("%s: %v", name, r.Err)
		}
	}
}

// TestRareRedos does the same for programs with redos.
func TestRareRedos(t *testing.T) {
	for seed, name := range map[uint64]string{
		565:  "the wait for an undo is no failed attempt",
		980:  "a skip reports an action in doubt that the redo has not reached",
		1003: "a canceled run has failed with another error",
		1232: "a restore brings no outdated row of a child back",
		1402: "a renewed question renews its wait for any",
		6000: "a forced cancel meets the beginning of a clean-up",
		6452: "a loop of closures takes more tries after a redo",
		6626: "the first try after a redo gets the key in doubt",
		3479: "a question was closed behind the beginning of the redo",
	} {
		if r := program.Record(t, withEverything(program.RandomWorkflows(seed))); r.Err != nil {
			t.Errorf("%s: %v", name, r.Err)
		}
	}
}

func withEverything(p *program.Program) *program.Program {
	return program.WithRedos(program.WithChildren(program.WithEvents(program.WithHabits(p))))
}

func randomRollBacks(seed uint64) *program.Program {
	return program.WithRollBacks(randomReleases(seed))
}

func withLives(seed uint64) *program.Program {
	return program.WithDeclarations(program.WithBills(withEverything(program.RandomWorkflows(seed))))
}

func withChildren(seed uint64) *program.Program {
	return program.WithChildren(program.WithEvents(program.WithHabits(program.RandomWorkflows(seed))))
}

// runAll runs the programs of so many seeds, or that of the flag seed.
func runAll(t *testing.T, n int, random func(uint64) *program.Program, run runner) *tally {
	name, c := t.Name(), &tally{began: time.Now()} //nolint:forbidigo // see tally.String
	if *seed != 0 {
		p := storingApart(random(*seed))
		r := run(t, p)
		if r.Err != nil {
			t.Log(r.Log) // of the processes of a cluster
			report(t, name, p, r, run)
			return c
		}
		t.Logf("seed %d is allowed: %d points in %d lives\n%v\n%s", *seed, r.Steps, r.Lives, p, strings.Join(r.Points, "\n"))
		return c
	}
	var taken atomic.Int64 // the workers share one counter, since the programs of even seeds take much longer
	t.Run("all", func(t *testing.T) {
		for w := range runtime.GOMAXPROCS(0) {
			t.Run(fmt.Sprint(w), func(t *testing.T) {
				t.Parallel()
				for i := taken.Add(1) - 1; i < int64(n) && (*survey || !c.stop()); i = taken.Add(1) - 1 {
					p := storingApart(random(*from + uint64(i)))
					r := run(t, p)
					switch c.add(r); {
					case r.Err == nil:
					case *survey:
						t.Errorf("seed %d: %s", p.Seed, strings.ReplaceAll(r.Err.Error(), "\n", " | "))
					default:
						report(t, name, p, r, run)
					}
				}
			})
		}
	})
	fmt.Fprintln(os.Stderr, c.summary())
	return c
}

// storingApart is program.WithLargeValues, unless the flag apart says otherwise.
func storingApart(p *program.Program) *program.Program {
	if p.HasLots() { // an index does not look into a value that is stored apart
		return p
	}
	p.Apart = cmp.Or(program.Apart(*apart), program.WithLargeValues(p).Apart)
	return p
}

// enoughPrograms is the number of programs from which each thing that they are meant to exercise must have occurred.
const enoughPrograms = 100

// require fails the test if enough programs have run, and a thing has never occurred in them.
func (c *tally) require(t *testing.T, thing string, count int) {
	t.Helper()
	if c.programs >= enoughPrograms && count == 0 {
		t.Errorf("none of %d programs has had %s, so they prove nothing about that", c.programs, thing)
	}
}

func (c *tally) requireRepairs(t *testing.T) {
	t.Helper()
	c.require(t, "a redo", c.redos)
	c.require(t, "a renewed delegate", c.renewals)
}

type runner func(*testing.T, *program.Program) *program.Result

// kindOfFailure returns the first words of an error, without names and numbers.
func kindOfFailure(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	words := slices.DeleteFunc(strings.Fields(line), func(word string) bool { return strings.ContainsAny(word, "0123456789/") })
	return strings.Join(words[:min(len(words), 16)], " ")
}

// report fails the test with a program made as small as possible.
func report(t *testing.T, test string, p *program.Program, r *program.Result, run runner) {
	t.Helper()
	kind := kindOfFailure(r.Err)
	fmt.Fprintf(os.Stderr, "%s: seed %d fails, and is now made smaller, which can outlast the timeout; -shrinks 0 leaves that out: %v\n", test, p.Seed, r.Err)
	p.MostSteps = 2*r.Steps + 100
	small := program.Shrink(p, *shrinks, func(p *program.Program) bool {
		err := run(t, p).Err
		return err != nil && kindOfFailure(err) == kind
	})
	again := run(t, small)
	t.Errorf("seed %d fails: %v\n\nMade smaller:\n\n%v\nIts run:\n\n%s\n\nWhat is wrong with it: %v\n\nAgain: go test ./internal/test/sim/program -run %s -seed %[1]d -v",
		p.Seed, r.Err, small, strings.Join(again.Points, "\n"), again.Err, test)
}

// TestRepeats: a seed gives the same run every time: the same points and, to the
// last one, the same records. When in between a flush in the background is done,
// or a zombie sees the end of its wait, is left to chance.
func TestRepeats(t *testing.T) {
	for s := *from; s < *from+uint64(*programs)/3; s++ {
		p := program.WithLargeValues(program.Random(s))
		one, two := program.Record(t, p), program.Record(t, p)
		for i := range max(len(one.Points), len(two.Points)) {
			if i >= len(one.Points) || i >= len(two.Points) || one.Points[i] != two.Points[i] {
				t.Fatalf("seed %d: the runs part at point %d:\n%q\n%q\n%v", s, i, one.Points[i:min(i+3, len(one.Points))], two.Points[i:min(i+3, len(two.Points))], p)
			}
		}
		x, y := records(one.Trace), records(two.Trace)
		for i := range max(len(x), len(y)) {
			if i >= len(x) || i >= len(y) || !reflect.DeepEqual(x[i], y[i]) {
				t.Fatalf("seed %d: the records part at %d:\n%v\n%v", s, i, x[i:min(i+3, len(x))], y[i:min(i+3, len(y))])
			}
		}
	}
}

func records(events []trace.Event) []trace.Event {
	return slices.DeleteFunc(slices.Clone(events), func(e trace.Event) bool { return !e.Kind.Record() && e.Kind != trace.Open })
}

// TestReach: random programs come to every kind of point, and to every failure.
func TestReach(t *testing.T) {
	missing := []string{
		"before start", "before begin", "after send", "after finish", "before postpone", "after commit", "before fenced",
		"before return", "before client", " dies ", "is declared failed", "takes the place", "the process dies",
		"the disk is full", "the disk has room", "an operator cancels", "an operator pauses", "an operator purges", "goes on",
	}
	for s := uint64(1); s <= 300 && len(missing) > 0; s++ {
		run := strings.Join(program.Record(t, program.Random(s)).Points, "\n")
		missing = slices.DeleteFunc(missing, func(m string) bool { return strings.Contains(run, m) })
	}
	if len(missing) > 0 {
		t.Errorf("never seen: %q", missing)
	}
}
