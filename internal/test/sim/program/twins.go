package program

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// RandomTwin makes a calm program with events that must not show: restarts, crashes and restores while
// every invocation waits, rests, paging to disk, and reading ahead.
func RandomTwin(seed uint64) *Program { return withInvisible(randomBooks(seed, true, false)) }

func withInvisible(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0x7715))
	p.Rests, p.Pages = r.IntN(3) == 0, r.IntN(3) == 0
	for range 2 + r.IntN(3) {
		at := time.Duration(r.IntN(2))*longWait + time.Duration(1+r.IntN(8))*longWait/10 + longWait/20
		p.Moments = append(p.Moments, Moment{At: at, Trouble: invisible[r.IntN(len(invisible))]})
	}
	p.Ahead = r.IntN(2) == 0
	return p
}

var invisible = []Trouble{Restart, Crash, Restore}

// RunTwins runs a program of [RandomTwin] without those events and with them, and returns the result of
// the second run. Its error names the differences of the outcomes, the banks and the lists.
func RunTwins(t *testing.T, troubled *Program) *Result {
	// Without versions a restart counts as a release, which tries a patient run again and so ends its Stumble.
	if slices.ContainsFunc(troubled.Scripts, func(s Script) bool { return s.End == Stumble }) {
		troubled = troubled.clone()
		troubled.Versions = ByBuild
	}
	plain := troubled.clone()
	plain.Rests, plain.Pages, plain.Ahead, plain.Linger = false, false, false, never
	plain.Moments = slices.DeleteFunc(plain.Moments, func(m Moment) bool { return slices.Contains(invisible, m.Trouble) })
	return compareTwins(Record(t, plain), Record(t, troubled))
}

// compareTwins returns the result of the run with troubles, with an error if it differs from the plain run.
func compareTwins(one, two *Result) *Result {
	if one.Err != nil {
		return one
	}
	if two.Err != nil {
		return two
	}
	only := func(x, y []string) []string {
		x = slices.Clone(x)
		for _, line := range y {
			if i := slices.Index(x, line); i >= 0 {
				x = slices.Delete(x, i, i+1)
			}
		}
		return x
	}
	if lost, added := only(one.seen, two.seen), only(two.seen, one.seen); len(lost)+len(added) > 0 {
		two.Err = fmt.Errorf("rule 5: the twins differ\nonly without the events:\n  %s\nonly with them:\n  %s",
			strings.Join(lost, "\n  "), strings.Join(added, "\n  "))
		two.Points = slices.Concat(two.Points, []string{"The run without the events:"}, one.Points)
	}
	return two
}

// visible returns all that a program, the bank and an operator can see at the end of a run, without
// ids and numbers of attempts.
func (c *checker) visible() (lines []string, _ error) {
	for _, s := range c.stamps {
		var calls []string
		for _, x := range s.Calls {
			calls = append(calls, fmt.Sprint(x.Script, x.Value != "", x.InDoubt))
		}
		lines = append(lines, fmt.Sprintf("script %d counts: %d paid, calls %v, answers %q", s.Script, len(s.Paid), calls, s.Heard))
	}
	for _, name := range slices.Sorted(maps.Keys(c.bank.requests)) {
		lines = append(lines, fmt.Sprintf("the bank has had %d requests for %s", c.bank.requests[name], name))
	}
	for _, x := range c.bank.charges {
		if x.name != "" {
			lines = append(lines, fmt.Sprintf("a key of %s: paid %v, refunded %v", x.name, x.paid, x.refunded))
		}
	}
	for in, err := range c.life.checker.Operator().Invocations(context.Background(), engine.Query{Since: c.since}) {
		if err != nil {
			return nil, err
		}
		actor := in.Request.Actor
		if in.Request.Method == engine.UndoMethod { // its id has a key
			actor.ID = ""
		}
		line := fmt.Sprintf("listed: %v.%s, script %d, %s", actor, in.Request.Method, scriptOf(in.Request), in.Status)
		if in.Outcome != nil && in.Outcome.Failure != nil {
			line += ", " + describe(in.Outcome.Failure)
		}
		lines = append(lines, line)
	}
	return lines, nil
}
