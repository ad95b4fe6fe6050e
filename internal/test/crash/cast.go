package crash

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"time"
)

// Cast is a set of processes that are killed while a workload in this process uses
// them. A Cast runs once. Its methods may be called concurrently.
type Cast struct {
	Members []*Member
	Victims []Victim       // each kill hits one of them, chosen by the seed; default: the members
	Fixed   map[int]Victim // victims that are not left to the seed, by the number of the kill, from 1
	Kills   int
	Seed    uint64 // seed for the times and the victims of the kills

	Unit  string // name of the units of work, in the plural
	Units int    // number of units; with 0, Work may run for any time without progress
	// Work runs the workload once all members are ready. It reports progress through
	// Submit or Advance, and returns when its context ends at the latest.
	Work func(context.Context) error
	// Audit checks the result after the work and the kills, when all members are ready
	// again. It may be nil.
	Audit func(context.Context) error

	Patience time.Duration // maximum time without progress or a kill; default 2 minutes
	Out      io.Writer     // receives a line for each kill; may be nil
	Log      io.Writer     // receives the output of each process that has ended, concurrently; may be nil
	// Describe returns the line for a kill, whose number begins at 1. The next kill waits
	// for it. The default is "kill 3 of 20, after 57 orders: the front".
	Describe func(ctx context.Context, number int, kill Kill) string

	state    monitor // guards the following fields
	answered int     // number of units that are done
	kills    []Kill
}

// Victim is a target of kills: a member, a process below one, or a server outside the cast.
type Victim struct {
	Name string
	Kill func(context.Context) error // a victim that is not a member must also be started again here
}

// Run starts the members, runs the work with all kills, and then the audit. It returns
// an error if one of these fails, if a member ends unexpectedly, if the run stalls, or
// if ctx ends. All processes have ended when it returns.
func (c *Cast) Run(ctx context.Context) (*Result, error) {
	began := time.Now()
	tasks := []func(context.Context) error{func(ctx context.Context) error { return cmp.Or(c.perform(ctx, began), errOver) }}
	late := make([]error, len(c.Members)) // failures that were found while the members were being ended
	for i, m := range c.Members {
		tasks = append(tasks, func(ctx context.Context) error {
			err := m.keep(ctx, cmp.Or(c.Log, io.Discard))
			if !errors.Is(err, errOver) {
				late[i] = err
			}
			return err
		})
	}
	if c.Units > 0 {
		tasks = append(tasks, c.watch)
	}
	err := All(ctx, tasks...)
	if errors.Is(err, errOver) {
		err = errors.Join(late...)
	}
	result := &Result{Elapsed: time.Since(began)}
	c.state.read(func() { result.Kills, result.Answered = c.kills, c.answered })
	return result, err
}

// errOver ends the other tasks of a run after a successful audit.
var errOver = errors.New("the run is over")

// perform runs the phases of the run, while other goroutines keep the members running.
func (c *Cast) perform(ctx context.Context, began time.Time) error {
	if err := c.assemble(ctx); err != nil {
		return err
	}
	err := All(ctx, c.Work, func(ctx context.Context) error { return c.strike(ctx, began) })
	if err != nil {
		return err
	}
	if err := c.assemble(ctx); err != nil || c.Audit == nil {
		return err
	}
	return c.Audit(ctx)
}

// assemble waits until each member has been seen ready.
func (c *Cast) assemble(ctx context.Context) error {
	for _, m := range c.Members {
		if _, err := m.Wait(ctx); err != nil {
			return err
		}
	}
	return nil
}

// strike makes the kills, each when the work has reached its point.
func (c *Cast) strike(ctx context.Context, began time.Time) error {
	victims := c.Victims
	if victims == nil {
		for _, m := range c.Members {
			victims = append(victims, Victim{m.Name, m.Kill})
		}
	}
	random := rand.New(rand.NewPCG(c.Seed, 0))
	for i, point := range points(random, c.Kills, c.Units) {
		victim, fixed := c.Fixed[i+1]
		if !fixed {
			victim = victims[random.IntN(len(victims))]
		}
		answered, err := c.Await(ctx, point)
		if err != nil {
			return err
		}
		kill := Kill{Host: victim.Name, At: time.Since(began), Answered: answered}
		if err := victim.Kill(ctx); err != nil {
			return fmt.Errorf("kill %d (%s): %w", i+1, victim.Name, err)
		}
		c.state.update(func() { c.kills = append(c.kills, kill) })
		line := fmt.Sprintf("kill %d of %d, after %d %s: %s", i+1, c.Kills, answered, c.Unit, victim.Name)
		if c.Describe != nil {
			line = c.Describe(ctx, i+1, kill)
		}
		fmt.Fprintln(cmp.Or(c.Out, io.Discard), line)
	}
	return nil
}

// watch returns an error when neither a unit nor a kill has happened for too long.
func (c *Cast) watch(ctx context.Context) error {
	patience := cmp.Or(c.Patience, 2*time.Minute)
	for answered, kills := 0, 0; ; {
		limited, cancel := context.WithTimeout(ctx, patience)
		err := c.state.await(limited, func() bool {
			moved := c.answered != answered || len(c.kills) != kills
			answered, kills = c.answered, len(c.kills)
			return moved
		})
		cancel()
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err != nil {
			report := []string{fmt.Sprintf("no progress for %v, after %d of %d %s and %d of %d kills", patience, answered, c.Units, c.Unit, kills, c.Kills)}
			for _, m := range c.Members {
				report = append(report, m.describe())
			}
			return errors.New(strings.Join(report, "\n"))
		}
	}
}

// Submit calls do for each unit from 0 to Units-1, and counts the unit as done when do
// returns. Each of the callers does one unit at a time: unit n belongs to caller
// n % callers. Submit keeps pace with the kills, and returns the first error.
func (c *Cast) Submit(ctx context.Context, callers int, do func(ctx context.Context, unit int) error) error {
	tasks := make([]func(context.Context) error, callers)
	for first := range tasks {
		tasks[first] = func(ctx context.Context) error {
			for unit := first; unit < c.Units; unit += callers {
				// The offset keeps all callers busy at a kill that is due at the end of a part.
				if err := c.Admit(ctx, unit-callers+1); err != nil {
					return err
				}
				if err := do(ctx, unit); err != nil {
					return err
				}
				c.Advance()
			}
			return nil
		}
	}
	return All(ctx, tasks...)
}

// Advance counts one unit as done, for a workload that does not use Submit.
func (c *Cast) Advance() { c.state.update(func() { c.answered++ }) }

// Admit waits until a unit may begin. The work has one part for each kill, and a part
// may begin after the kill of the part before, so that fast work cannot end before its
// kills.
func (c *Cast) Admit(ctx context.Context, unit int) error {
	return c.state.await(ctx, func() bool { return unit < c.admitted() })
}

// Await waits until n units are done, or all that Admit permits before the next kill.
// It returns the number of units that are done.
func (c *Cast) Await(ctx context.Context, n int) (answered int, err error) {
	err = c.state.await(ctx, func() bool {
		answered = c.answered
		return answered >= min(n, c.admitted())
	})
	return answered, err
}

// admitted returns the number of units that may begin before the next kill.
func (c *Cast) admitted() int {
	if len(c.kills) >= c.Kills {
		return c.Units
	}
	return min(c.Units, int(float64(len(c.kills)+1)*partSize(c.Kills, c.Units))+1)
}
