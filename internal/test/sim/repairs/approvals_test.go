package repairs

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/sim"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/probe"
	"github.com/pawl-go/pawl/pawltest"
)

// TestApprovals follows each sequence of the commands that Pawl offers for a desk to the end of its run.
func TestApprovals(t *testing.T) {
	t.Parallel()
	lives := 0
	for seed := *from; seed < *from+uint64(*programs); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { lives += followAll(t, randomDesk(seed), seed) })
	}
	t.Logf("%d desks have had %d lives", *programs, lives)
}

func TestPlainDesks(t *testing.T) {
	t.Parallel()
	for _, c := range deskChanges {
		t.Run(string(c), func(t *testing.T) { followAll(t, desk{Change: c, Rounds: 3}, 1) })
	}
}

// followAll returns the number of lives.
func followAll(t *testing.T, d desk, seed uint64) (lives int) {
	t.Helper()
	for open := [][]command{nil}; len(open) > 0 && !t.Failed(); open, lives = open[1:], lives+1 {
		c := &claim{desk: d, script: open[0], approved: map[int]bool{}, read: map[string]int{}, answered: map[string]bool{}}
		pawltest.Run(t, c.live, pawltest.Seed(seed))
		if open = append(open, c.otherScripts...); c.harm != "" {
			t.Errorf("%s\n%+v\n%s", c.harm, d, strings.Join(c.log, "\n"))
		}
	}
	return lives
}

type command string

const (
	withRecorded command = "--accept recorded"
	withNew      command = "--accept new"
	keepAnswer   command = "--keep"
	askAgain     command = "--repeat"
	goBack       command = "roll back"
)

const mostStops = 8

// claim is one life of a desk's run, with the person who approves and the operator.
type claim struct {
	*pawltest.World
	desk
	books books
	host  *pawltest.Component
	id    engine.ID

	script       []command   // for the first stops; at later stops the operator takes the first offer that Pawl does not refuse
	given        []command   // so far
	otherScripts [][]command // that lead to the other offers of those later stops

	read     map[string]int // the sum of each question when the person first saw it
	answered map[string]bool
	approved map[int]bool // the sums that the person has approved, or that an operator has kept after the plan showed them
	log      []string
	harm     string
}

func (c *claim) live(w *pawltest.World) {
	c.World, c.books.proposed, c.books.paid = w, map[string]int{}, map[string]int{}
	c.deploy("")
	c.id, _ = engine.ParseID(support.Start(w.Context(), "ann", pawl.None{}).ID())
	c.Advance(time.Hour)
	c.readQuestions()
	if c.Confirms && !c.Naps { // the release meets a run that has acted on the approval
		c.approve()
	}
	c.deploy(c.Change)
	if c.Naps {
		c.Advance(time.Hour)
	}
	for range 2 * mostStops {
		c.approve()
		c.Advance(4 * time.Hour)
		if in := c.info(); in.Status.Over() {
			break
		} else if in.Status == engine.StatusParked && !c.repair(&in) {
			return
		}
	}
	c.judge()
}

func (c *claim) deploy(change change) {
	if c.host != nil {
		c.host.Kill()
	}
	config := pawl.Config{App: "pawltest", Version: map[bool]string{true: "1", false: "2"}[change == ""], Logger: slog.New(slog.DiscardHandler)}
	if c.HasCodec {
		config.Codec = new(sim.Nonces)
	}
	c.host = c.Component(func(ctx context.Context, url string) (*pawl.App, error) {
		app, err := pawl.Open(ctx, url, config)
		if err != nil {
			return nil, err
		}
		deskRelease{c.desk, &c.books, change}.register(app)
		return app, app.Start(ctx)
	})
}

func (c *claim) operator() engine.Operator { return probe.Worker(c.host.App()).Session().Operator() }

func (c *claim) info() engine.Info {
	in, err := c.operator().Invocation(context.Background(), c.id)
	if err != nil {
		c.Fatal(err)
	}
	return in
}

func (c *claim) note(format string, args ...any) { c.log = append(c.log, fmt.Sprintf(format, args...)) }

func (c *claim) readQuestions() (open []string) {
	asks, _, err := c.operator().Questions(context.Background(), engine.AskQuery{})
	if err != nil {
		c.Fatal(err)
	}
	c.books.Lock()
	defer c.books.Unlock()
	for _, ask := range asks {
		if id := ask.ID.String(); ask.Name == "approval" {
			if open = append(open, id); c.read[id] == 0 {
				c.read[id] = c.books.proposed[id]
			}
		}
	}
	return open
}

// approve says yes to each open question, with an event that has only the name of the question.
func (c *claim) approve() {
	for _, id := range c.readQuestions() {
		if !c.answered[id] {
			c.answered[id], c.approved[c.read[id]] = true, true
			c.note("the person approves %d", c.read[id])
			if err := pawl.Offer(c.host.App().Context(c.Context()), support.Ref("ann"), "approval", true); err != nil {
				c.Fatal(err)
			}
			c.Advance(time.Minute)
		}
	}
}

// offersAt returns the commands for a stop. The console and the command line offer both acceptances wherever a replay differs.
func (c *claim) offersAt(in *engine.Info) (offers []command) {
	f := in.Outcome.Failure
	if report.AdviseOn(in).Act == report.Choose {
		offers = append(offers, askAgain, keepAnswer)
	}
	if offers = append(offers, withNew, withRecorded); len(c.given) == 0 && strings.Contains(withRemedies(f), " --accept ") {
		offers = append(offers, goBack)
	}
	return offers
}

// repair gives a command, and reports whether the life continues. It ends if Pawl refuses a command of the script, since another life has the rest.
func (c *claim) repair(in *engine.Info) bool {
	c.note("the run is parked: %s", in.Why)
	if len(c.given) == mostStops {
		c.harm = "the offers lead in a circle"
		return false
	}
	if n := len(c.given); n < len(c.script) {
		return c.give(c.script[n], in)
	}
	offers, before := c.offersAt(in), slices.Clone(c.given)
	for i, offer := range offers {
		if c.give(offer, in) {
			for _, other := range offers[i+1:] {
				c.otherScripts = append(c.otherScripts, append(slices.Clip(before), other))
			}
			return true
		}
	}
	c.harm = "Pawl refuses all offers"
	return false
}

// give reports whether Pawl has carried out a command.
func (c *claim) give(what command, in *engine.Info) bool {
	var err error
	switch what {
	case goBack:
		c.deploy("")
	case withNew:
		err = c.operator().ResumeAccepting(context.Background(), c.id, engine.AcceptNew)
	case withRecorded:
		err = c.operator().ResumeAccepting(context.Background(), c.id, engine.AcceptRecorded)
		if err == nil && strings.Contains(in.Why, `"approval" has a different subject`) && c.shows(string(in.Outcome.Failure.Detail)) {
			c.approved[laterSum] = true
		}
	default:
		err = c.choose(what, report.AdviseOn(in).Steps)
	}
	if c.note("the operator gives %s: %v", what, err); err == nil {
		c.given = append(c.given, what)
		c.Advance(time.Minute)
	}
	return err == nil
}

func (c *claim) choose(what command, steps []string) error {
	open, err := c.operator().PlanRedo(context.Background(), c.id, "")
	if err != nil {
		return err
	}
	c.note("the plan: %+v", *open)
	choices := engine.RedoChoices{Repeat: steps}
	if what == keepAnswer {
		choices = engine.RedoChoices{Keep: steps}
		c.approved[laterSum] = c.approved[laterSum] || slices.Contains(open.Undecided(), "approval") && c.shows(open.Why)
	}
	return c.operator().Redo(engine.WithRedoOptions(context.Background(), engine.RedoOptions{RedoChoices: choices}), c.id, "", "")
}

// shows reports whether a text has the later sum. Pawl shows no value that a codec may hide, so there the operator has to look it up.
func (c *claim) shows(text string) bool {
	return c.HasCodec || strings.Contains(text, fmt.Sprint(laterSum))
}

func (c *claim) judge() {
	var paid []int
	for _, sum := range c.books.paid {
		paid = append(paid, sum)
	}
	switch in := c.info(); {
	case in.Status != engine.StatusDone:
		c.harm = fmt.Sprintf("the run is %s: %s", in.Status, in.Why)
	case len(paid) != 1:
		c.harm = fmt.Sprintf("the payments are %v", paid)
	case !c.approved[paid[0]]:
		c.harm = fmt.Sprintf("%d is paid without an approval, after %q", paid[0], c.given)
	case slices.ContainsFunc(c.given[:max(len(c.given), 1)-1], func(x command) bool { return x == askAgain }):
		c.harm = fmt.Sprintf("the run has stopped again after it has asked again: %q", c.given)
	case c.Change.keepsSum() && len(c.given) > 1:
		c.harm = fmt.Sprintf("the sum is the same, and the run has needed %q", c.given)
	}
}
