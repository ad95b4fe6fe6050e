package report

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

// An actor *falls behind* if it keeps ending requests, and still has a long queue whose oldest request is old. One census cannot
// tell that from a burst, or from the first seconds after a pause or an outage. So Lags compares the censuses of some time.

// A queue is long from LongQueueSize requests on, if the oldest has waited for LongQueueAge. Its actor is behind after behindAfter.
const (
	LongQueueSize = 10
	LongQueueAge  = 10 * time.Second
	behindAfter   = 20 * time.Second
)

// LongQueue is the long queue of an actor in a census.
type LongQueue struct {
	Head   int32 // the index of the call that has the actor
	Size   int   // counts the requests behind that call, also those on disk
	Oldest time.Time

	behind bool
	growth int // in requests a minute
}

// Lags has the working actors with long queues. The zero value is ready.
type Lags struct{ actors map[engine.Actor]*lag }

type lag struct {
	first        look // the last one at which the actor had not ended a request yet
	older, newer look // the growth counts from the older one, which moves on to the newer one
}

type look struct {
	at   time.Time
	head engine.ID
	size int
}

// Update takes the next census, and marks the queues in it whose actors are behind.
func (l *Lags) Update(c *Census) {
	before := l.actors
	l.actors = make(map[engine.Actor]*lag, len(c.LongQueues))
	for i := range c.LongQueues {
		q := &c.LongQueues[i]
		if !c.works(q.Head) {
			continue
		}
		head := c.Calls[q.Head].Request
		now := look{c.At, head.ID, q.Size}
		x := before[head.Actor]
		if x == nil || x.first.head == head.ID {
			x = &lag{now, now, now}
		}
		if c.At.Sub(x.newer.at) >= behindAfter {
			x.older, x.newer = x.newer, now
		}
		l.actors[head.Actor] = x
		if q.behind = c.At.Sub(x.first.at) >= behindAfter; q.behind {
			q.growth = int(float64(q.Size-x.older.size) / max(behindAfter, c.At.Sub(x.older.at)).Minutes())
		}
	}
}

// works reports whether a call, or the callee at the end of its chain, runs or is about to. Any other state has another remedy.
func (c *Census) works(call int32) bool {
	for range c.Calls { // the chain may be a circle
		x := &c.Calls[call]
		if call = x.On; call < 0 {
			return x.Stop != nil && x.Stop.Stalled == "" && (x.Stop.State == string(engine.StatusRunning) || x.Stop.State == string(engine.StatusQueued))
		}
	}
	return false
}

// behind returns Problems.Behind: a group for each type, which describes the actor with the oldest request.
func (c *Census) behind() []*Problem {
	queues := slices.DeleteFunc(slices.Clone(c.LongQueues), func(q LongQueue) bool { return !q.behind })
	slices.SortStableFunc(queues, func(a, b LongQueue) int { return a.Oldest.Compare(b.Oldest) })
	groups := causes{}
	for _, q := range queues {
		head := c.Calls[q.Head].Request
		cause := strconv.FormatUint(engine.Derive("behind", head.Actor.Type).Hi, 36)
		g := groups[cause]
		if g == nil {
			g = &Problem{Name: NameOf(head), Cause: cause, Since: q.Oldest, Error: q.describe(head.Actor, c.At), Advice: adviseBehind(head.Actor)}
			groups[cause] = g
		}
		if g.Count += q.Size; len(g.Actors) < mostActors {
			g.Actors = append(g.Actors, head.Actor.ID)
		}
	}
	return largest(groups)
}

func (q *LongQueue) describe(a engine.Actor, now time.Time) string {
	text := fmt.Sprintf("%v falls behind: %d requests wait, the oldest for %v", a, q.Size, now.Sub(q.Oldest).Round(time.Second))
	switch {
	case q.growth > 0:
		text += fmt.Sprintf(", and the queue grows by about %d a minute", q.growth)
	case q.growth < 0:
		text += fmt.Sprintf(", and the queue shrinks by about %d a minute", -q.growth)
	}
	return text
}

func adviseBehind(a engine.Actor) *Advice {
	return &Advice{
		Act: Inspect, Cause: "An actor runs one request at a time, so more workers help only if the actor's own worker is overloaded.",
		Text: "A queue that shrinks may only need time. Otherwise look at what the actor waits for, and at the times of its methods. " +
			"Then spread the work over more actor ids, send several items in one request, or move slow calls and actions out of its methods.",
		Commands: []string{"pawl waits", "pawl stats --type " + shell.Word(a.Type)},
	}
}
