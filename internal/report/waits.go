package report

import (
	"cmp"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Waits shows each waiting call behind the one holder at the end of its chain.
type Waits struct {
	At       time.Time      `json:"at"`
	Waiting  int            `json:"waiting"`
	Longest  time.Duration  `json:"longest_ns"`
	Retrying int            `json:"retrying"`          // see Problems
	Holders  []*Holder      `json:"holders"`           // circles first, then by Held
	More     int            `json:"more"`              // number of holders that are not listed
	Lines    map[string]int `json:"lines,omitempty"`   // calls in line, by worker
	Backlog  int            `json:"backlog,omitempty"` // further queued tells, which are on disk
	Past     []Moment       `json:"past,omitempty"`
	Spells   []Spell        `json:"spells,omitempty"`
}

// Holder is a call that waits for no other call, a paused actor, a limit, a type or method that no
// worker has or a workflow with a Queue (Actor is then empty), or a circle of calls that wait for each other.
type Holder struct {
	Name
	Stop
	Error   string        `json:"error,omitempty"`
	Why     string        `json:"why,omitempty"` // of a limit: the part that holds Waiter back, which may be a rate or the share of a tenant
	Waiter  engine.ID     `json:"-"`             // of a limit: the call that has waited longest
	Held    int           `json:"held"`          // the calls of all its groups
	Outside int           `json:"outside"`       // those of them that are not nested in another
	Longest time.Duration `json:"longest_ns"`
	Grows   int           `json:"grows,omitempty"`      // change of its line, in calls a minute
	DoneIn  time.Duration `json:"done_in_ns,omitempty"` // its line times its mean run
	Circle  []Name        `json:"circle,omitempty"`
	// Groups is a tree in preorder. The first group has only the holder's own line.
	Groups []*Group `json:"groups"`

	call *Call
	root Group
	size int // number of groups
}

// Group is calls of one method that wait for answers from the group above, and the calls in line
// behind them. A group without a type collects the rest of a very large tree.
type Group struct {
	Depth   int    `json:"depth"`
	Type    string `json:"type"`
	Method  string `json:"method"`
	Begun   Marks  `json:"begun"`
	Line    Marks  `json:"line"`
	Several int    `json:"several,omitempty"` // begun calls that wait for further callees too

	holder *Holder
	below  []*Group
	weight int // calls here and below
}

// Marks counts waiting calls.
type Marks struct {
	Count int    `json:"count"`
	Ages  [5]int `json:"ages"` // waiting for less than 1 s, 10 s, 1 min, 10 min, and longer; all runs of a Queue count as its oldest
	// Calls are all of them, the oldest first, if at most 16 wait in the application.
	Calls []Waiter `json:"calls,omitempty"`
}

// Waiter is a call that waits.
type Waiter struct {
	Name
	Since time.Time `json:"since"`
	For   string    `json:"for,omitempty"` // the actor of its outermost caller
}

// WaiterOf describes a request that waits since a time in Unix nanoseconds.
func WaiterOf(r *engine.Request, since int64) Waiter {
	w := Waiter{Name: NameOf(r), Since: time.Unix(0, since)}
	if r.Nested() {
		w.For = r.Root().Actor.String()
	}
	return w
}

const (
	mostHolders = 40
	mostGroups  = 40 // of one holder
	mostNamed   = 16
)

var ages = [...]time.Duration{time.Second, 10 * time.Second, time.Minute, 10 * time.Minute}

// drawing is a Waits in the making.
type drawing struct {
	*Census
	groups  []*Group // of each call
	visited []bool
	holders map[holderKey]*Holder
	waiting int
	named   []*Call  // the first waiting ones,
	namedIn []*Marks // and their places
}

type holderKey struct {
	actor   engine.Actor
	missing string
	limit   string
	queue   string // the state of a Queue that is not for a limit
	asleep  bool   // such a call does not hold its actor
}

// Waits draws the picture.
func (c *Census) Waits() *Waits {
	d := drawing{Census: c, groups: make([]*Group, len(c.Calls)), visited: make([]bool, len(c.Calls)), holders: map[holderKey]*Holder{}}
	retrying := c.Runs.Retrying
	for i := range c.Calls {
		x := &c.Calls[i]
		if x.On >= 0 || x.Stop != nil && (x.InLine || x.stuck(c.At)) {
			d.place(int32(i))
		}
		if x.failing() {
			retrying++
		}
	}
	for i := range c.Queues {
		d.addQueue(&c.Queues[i])
	}
	if d.waiting <= mostNamed && len(c.Queues) == 0 {
		for i, m := range d.namedIn {
			m.Calls = append(m.Calls, WaiterOf(d.named[i].Request, d.named[i].Since))
			slices.SortFunc(m.Calls, func(a, b Waiter) int { return a.Since.Compare(b.Since) })
		}
	}
	w := &Waits{At: c.At, Waiting: d.waiting, Retrying: retrying, Lines: c.Lines, Backlog: c.Backlog, Holders: []*Holder{}, More: max(0, len(d.holders)-mostHolders)}
	for _, h := range d.holders {
		w.Holders, w.Longest = append(w.Holders, h), max(w.Longest, h.Longest)
	}
	w.Holders = slices.Clone(top(w.Holders, mostHolders, func(a, b *Holder) int {
		return cmp.Or(len(b.Circle)-len(a.Circle), b.Held-a.Held, cmp.Compare(a.call.Since, b.call.Since))
	}))
	for _, h := range w.Holders {
		h.finish()
	}
	return w
}

// addQueue adds runs on disk. If no worker has their workflow, they join the runs in memory that wait for a worker.
func (d *drawing) addQueue(q *Queue) {
	oldest := &Call{Request: &engine.Request{Frame: engine.Frame{Actor: engine.Actor{Type: q.Type}}}, Since: q.Since.UnixNano(), InLine: true}
	h := d.holders[holderKey{missing: q.Type}]
	if h == nil || q.Stop.State != Overload {
		h = d.holder(oldest, &q.Stop)
		h.Why = q.Why
	}
	d.count(&h.root, oldest, q.Count)
}

// queue returns the state of the stop if only a Queue has that state, and otherwise "".
func (s *Stop) queue() string {
	if s.State == Overload || s.State == Overlap {
		return s.State
	}
	return ""
}

// stuck reports whether a call is worth showing even if no other waits for it.
func (x *Call) stuck(now time.Time) bool {
	return x.Status == engine.StatusRetrying || x.Status == engine.StatusRunning && !x.Stop.Began.IsZero() && now.Sub(x.Stop.Began) > time.Second
}

// place returns the group of a call, and counts the call the first time.
func (d *drawing) place(i int32) *Group {
	x := &d.Calls[i]
	switch {
	case d.groups[i] != nil:
		return d.groups[i]
	case d.visited[i]:
		return d.circle(i)
	}
	d.visited[i] = true
	var g *Group
	if x.On < 0 {
		g = &d.holder(x, x.Stop).root
	} else if g = d.place(x.On); !x.InLine {
		g = g.callers(x.Request)
	}
	if d.groups[i] = g; x.On >= 0 || x.InLine {
		d.count(g, x, 1)
	}
	return g
}

func (d *drawing) holder(x *Call, s *Stop) *Holder {
	key := holderKey{missing: s.Missing, limit: s.Limit, asleep: s.State == Question, queue: s.queue()}
	if s.Missing == "" && s.Limit == "" {
		key.actor = x.Request.Actor
	}
	h := d.holders[key]
	if h == nil {
		h = &Holder{}
		h.root.holder, d.holders[key] = h, h
	}
	if h.call == nil || s.State == Paused || s.State == Limited && x.Since < h.call.Since { // a method may still run on a paused actor
		h.call, h.Stop = x, *s
	}
	return h
}

func (d *drawing) circle(first int32) *Group {
	h := d.holder(&d.Calls[first], &Stop{State: Circle})
	for i := first; len(h.Circle) < mostNamed; {
		h.Circle = append(h.Circle, NameOf(d.Calls[i].Request))
		if i = d.Calls[i].On; i == first {
			break
		}
	}
	return &h.root
}

// callers returns the group below g for the method of r.
func (g *Group) callers(r *engine.Request) *Group {
	for _, b := range g.below {
		if b.Type == "" || b.Method == r.Method && b.Type == r.Actor.Type {
			return b
		}
	}
	if g.Depth > 0 && g.Type == "" {
		return g
	}
	b := &Group{Depth: g.Depth + 1, holder: g.holder}
	if g.holder.size++; g.holder.size <= mostGroups {
		b.Type, b.Method = r.Actor.Type, r.Method
	}
	g.below = append(g.below, b)
	return b
}

// count counts n calls like x.
func (d *drawing) count(g *Group, x *Call, n int) {
	h, m, waited, age := g.holder, &g.Begun, time.Duration(d.At.UnixNano()-x.Since), 0
	if x.InLine {
		m = &g.Line
	}
	for age < len(ages) && waited >= ages[age] {
		age++
	}
	m.Count += n
	m.Ages[age] += n
	h.Held, h.Longest = h.Held+n, max(h.Longest, waited)
	if !x.Request.Nested() {
		h.Outside += n
	}
	if x.Several {
		g.Several++
	}
	if d.waiting += n; d.waiting <= mostNamed {
		d.named, d.namedIn = append(d.named, x), append(d.namedIn, m)
	}
}

func (h *Holder) finish() {
	h.Name, h.Error = NameOf(h.call.Request), text(h.call.Error)
	switch h.State {
	case NoHost, Limited, Overload, Overlap:
		h.Name, h.Waiter = Name{Type: h.Type}, h.call.Request.ID
	case Paused:
		h.Name = Name{Type: h.Type, Actor: h.Actor}
	}
	h.root.Type, h.call = h.Type, nil
	h.Groups = h.root.flatten()
}

// flatten returns g and the groups below it in preorder, larger branches first.
func (g *Group) flatten() []*Group {
	g.weight = g.Begun.Count + g.Line.Count
	var branches [][]*Group
	for _, b := range g.below {
		branches = append(branches, b.flatten())
		g.weight += b.weight
	}
	slices.SortFunc(branches, func(a, b []*Group) int {
		return cmp.Or(b[0].weight-a[0].weight, cmp.Compare(a[0].Type+a[0].Method, b[0].Type+b[0].Method))
	})
	return append([]*Group{g}, slices.Concat(branches...)...)
}
