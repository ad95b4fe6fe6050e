package report

import (
	"fmt"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

// Work is *blocked* if it has no error and still cannot continue: no worker may take it, or an open run keeps its schedule from firing.

// Lack says why no worker may take a request.
type Lack struct {
	Kind    LackKind
	Release string // of a worker that is up, with OnlyRetiring and OnlyBarred
	// FiresAgain is true, with NoWorker, for the firing of a reminder that still exists.
	FiresAgain bool
}

// LackKind describes the workers that are up.
type LackKind uint8

// The kinds of a Lack.
const (
	NoWorker     LackKind = iota // none has the type or the method
	OnlyRetiring                 // an operator has rolled their releases back
	OnlyBarred                   // an operator has barred their releases
)

func (l Lack) advice() *Advice {
	a := &Advice{Act: Deploy, Commands: []string{"pawl ps"}}
	switch l.Kind {
	case NoWorker:
		a.Cause, a.Text = "No worker that is up has the code for this work.", "Check the workers, and start a worker with that code."
	case OnlyRetiring:
		a.Cause, a.Text = "Only workers of a retiring release are up.", "Start a worker of the current release. If "+l.Release+" should get the work, make that release current."
		a.Commands = []string{"pawl releases", shell.Command("pawl releases use", "", l.Release)}
	case OnlyBarred:
		a.Cause, a.Text = "Only workers of a barred release are up.", "Start a worker of another release. If "+l.Release+" should get the work, lift its bar."
		a.Commands = []string{"pawl releases", shell.Command("pawl releases unbar", "", l.Release)}
	}
	return a
}

// Overrun is an open run for which later firings of its schedule were skipped, or wait.
type Overrun struct {
	Name
	Since   time.Time // when the run has begun
	Firings int
	Skipped int  // of those
	Ended   bool // only its undos or its children are open
}

// An overrun blocks its schedule from blockingFirings on. After blockingAge one firing suffices, or a monthly schedule would be silent for a quarter.
// Firings that wait count only after queueingAge, since those of a backfill wait behind a healthy run.
const (
	blockingFirings = 3
	queueingAge     = time.Hour
	blockingAge     = 24 * time.Hour
)

func (o *Overrun) blocks(now time.Time) bool {
	age := now.Sub(o.Since)
	return age >= blockingAge || o.Firings >= blockingFirings && (age >= queueingAge || o.Skipped >= blockingFirings-1) // OverlapWait lets one firing wait
}

func (o *Overrun) advice() *Advice {
	run := o.Type + "/" + o.Actor
	a := &Advice{Act: Inspect, Cause: "The schedule starts no run while an earlier run is open.", Commands: []string{shell.Command("pawl runs show", "", run)}}
	if o.Ended {
		a.Text = "That run ended, but still counts as open. Look at its open undos and children, and repair them."
	} else {
		a.Text = "Look at what that run waits for. Send the missing event or repair the run, or else cancel the run, which runs its undos. A backfill starts the skipped firings later."
		a.Commands = append(a.Commands, shell.Command("pawl runs cancel", "", run))
	}
	return a
}

// blockage identifies a group of blocked work.
type blockage struct{ state, subject string }

type blockages map[blockage]*Problem

// join counts an invocation for a group. The caller describes the group if the invocation is its oldest.
func (all blockages) join(key blockage, since time.Time) (g *Problem, isOldest bool) {
	if g = all[key]; g == nil {
		g = &Problem{Cause: strconv.FormatUint(engine.Derive(key.state, key.subject).Hi, 36)}
		all[key] = g
	}
	if isOldest = g.Count == 0 || since.Before(g.Since); isOldest {
		g.Since = since
	}
	g.Count++
	return g, isOldest
}

// blocked returns Problems.Blocked: a group for each thing that no worker has, and for each workflow with blocked schedules.
func (c *Census) blocked() []*Problem {
	all, groups := blockages{}, causes{}
	c.addUnhosted(all)
	for i := range c.Overruns {
		o := &c.Overruns[i]
		if !o.blocks(c.At) {
			continue
		}
		if g, isOldest := all.join(blockage{Overlap, o.Type}, o.Since); isOldest {
			g.Name, g.Advice, g.Error = o.Name, o.advice(), fmt.Sprintf("%d firing(s) of a schedule did not start, because an earlier run is still open", o.Firings)
		}
	}
	for _, g := range all {
		groups[g.Cause], g.Actors = g, []string{g.Actor}
	}
	return largest(groups)
}

// addUnhosted adds the calls that no worker may take. The due runs of their workflows that wait on disk count as held.
func (c *Census) addUnhosted(all blockages) {
	byType := map[string]*Problem{}
	for i := len(c.Calls) - 1; i >= 0; i-- {
		x := &c.Calls[i]
		if x.Stop == nil || x.Stop.State != NoHost {
			continue
		}
		if g, isOldest := all.join(blockage{NoHost, x.Stop.Missing}, time.Unix(0, x.Since)); isOldest {
			g.Name, g.Advice, g.Error = NameOf(x.Request), x.adviseOnHost(), "no worker has "+x.Stop.Missing
			byType[g.Type] = g
		}
	}
	for i := range c.Queues {
		if q := &c.Queues[i]; q.Stop.State == Overload && byType[q.Type] != nil {
			byType[q.Type].Held += q.Count
		}
	}
}
