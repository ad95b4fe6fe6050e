package flow

import (
	"container/heap"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/permits"
)

// HeldOrder decides which held start of a workflow begins next. The starts with one priority and the same values of the labels by which
// limits are shared form a *class*, and the classes take turns as under a limit. Children have classes of their own, which get every
// second turn, so that they do not wait behind a backlog of new work.
//
// The order is not recorded, and ledger.Due alone says which starts are held. After an opening, and when a further label becomes a share,
// the sweep lists the starts again. So the order may have a start twice, or a start that has ended.
type HeldOrder struct {
	// ListFrom is the key from which the sweep has to list the held starts, unless IsListed is true.
	ListFrom ledger.DueKey
	IsListed bool
	// Made is the time from which the flow itself has added the starts that it holds.
	Made time.Time

	labels  []string
	starts  *permits.Line // has a ticket for each class, but for those of children
	young   *permits.Line // has these
	classes map[heldKey]*heldClass
	waiting [engine.PriorityLow + 1]int // counts the classes of each priority

	childClasses int
	isChildNext  bool
}

type heldKey struct {
	share    string
	priority engine.Priority
	isChild  bool
}

// heldClass is a heap of starts, the oldest first.
type heldClass []heldStart

type heldStart struct {
	id    engine.ID
	due   int64 // is the time of its entry in ledger.Due
	place uint64
}

func (c *heldClass) Len() int           { return len(*c) }
func (c *heldClass) Less(i, j int) bool { return (*c)[i].place < (*c)[j].place }
func (c *heldClass) Swap(i, j int)      { (*c)[i], (*c)[j] = (*c)[j], (*c)[i] }
func (c *heldClass) Push(x any)         { *c = append(*c, x.(heldStart)) }

func (c *heldClass) Pop() (last any) {
	last, *c = (*c)[len(*c)-1], (*c)[:len(*c)-1]
	return last
}

// HeldOrderOf returns the order of the held starts of a workflow.
func (f *Flow) HeldOrderOf(typ string) *HeldOrder {
	x, labels := f.intakeOf(typ), f.Limits.Limiter.SharedLabels()
	if own := f.runLimits[typ].Share; own != "" && !slices.Contains(labels, own) {
		labels = append(slices.Clip(labels), own)
	}
	if x.held == nil || !slices.Equal(x.held.labels, labels) {
		x.held = &HeldOrder{IsListed: f.StoredRuns.Held[typ] == 0, Made: f.Now(), labels: labels, starts: pausedLine(), young: pausedLine(), classes: map[heldKey]*heldClass{}}
	}
	return x.held
}

// pausedLine returns a line that lets each ticket wait.
func pausedLine() *permits.Line {
	line := permits.NewLine("", time.Time{})
	line.Override(engine.Override{Paused: true})
	return line
}

func (o *HeldOrder) lineOf(isChild bool) *permits.Line {
	if isChild {
		return o.young
	}
	return o.starts
}

func (o *HeldOrder) countClass(key heldKey, by int) {
	if o.waiting[key.priority] += by; key.isChild {
		o.childClasses += by
	}
}

// hasChildren reports whether the order, which may be nil, has a child.
func (o *HeldOrder) hasChildren() bool { return o != nil && o.childClasses > 0 }

// Add adds a held start, which may be a copy of a stored run.
func (o *HeldOrder) Add(p *Pending) {
	var share strings.Builder
	for _, label := range o.labels {
		share.WriteString(p.Request.Labels.Get(label) + "\x00")
	}
	key := heldKey{share.String(), priorityOf(p.Request), p.Request.Delegation != nil}
	if o.classes[key] == nil {
		o.classes[key] = &heldClass{}
		o.countClass(key, 1)
		o.lineOf(key.isChild).Add(&permits.Ticket{Permit: &engine.Permit{Share: key.share, Priority: key.priority}}, time.Time{})
	}
	heap.Push(o.classes[key], heldStart{p.Request.ID, record.Nanos(p.WakesAt()), p.Place})
}

// Next removes the start whose turn it is, and returns its entry of ledger.Due; or nil.
func (o *HeldOrder) Next(typ string) *ledger.DueEntry {
	isChild := o.hasChildren() && (o.isChildNext || o.childClasses == len(o.classes))
	line := o.lineOf(isChild)
	line.Override(engine.Override{})
	turn := line.Next(time.Time{})
	if line.Override(engine.Override{Paused: true}); turn == nil {
		return nil
	}
	line.Remove(turn)
	o.isChildNext = !isChild
	key := heldKey{turn.Share, turn.Priority, isChild}
	class := o.classes[key]
	next := heap.Pop(class).(heldStart)
	for class.Len() > 0 && (*class)[0] == next {
		heap.Pop(class)
	}
	if class.Len() > 0 {
		line.Add(turn, time.Time{})
	} else {
		o.countClass(key, -1)
		delete(o.classes, key)
	}
	return ledger.HeldEntry(typ, next.id, time.Unix(0, next.due))
}

// outranks reports whether the order, which may be nil, has a start with a higher priority than a request.
func (o *HeldOrder) outranks(r *engine.Request) bool {
	return o != nil && slices.Max(o.waiting[:priorityOf(r)]) > 0
}

func priorityOf(r *engine.Request) engine.Priority {
	return new(engine.Limit).Permit(r.ID, r.Labels).Priority
}
