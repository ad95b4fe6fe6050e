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
// limits are shared form a *class*, and the classes take turns as under a limit.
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
	line    *permits.Line // has a ticket for each class
	classes map[heldKey]*heldClass
	waiting [engine.PriorityLow + 1]int // counts the classes of each priority
}

type heldKey struct {
	share    string
	priority engine.Priority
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
		x.held = &HeldOrder{IsListed: f.StoredRuns.Held[typ] == 0, Made: f.Now(), labels: labels, line: permits.NewLine("", time.Time{}), classes: map[heldKey]*heldClass{}}
		x.held.line.Override(engine.Override{Paused: true})
	}
	return x.held
}

// Add adds a held start, which may be a copy of a stored run.
func (o *HeldOrder) Add(p *Pending) {
	var share strings.Builder
	for _, label := range o.labels {
		share.WriteString(p.Request.Labels.Get(label) + "\x00")
	}
	key := heldKey{share.String(), priorityOf(p.Request)}
	if o.classes[key] == nil {
		o.classes[key] = &heldClass{}
		o.waiting[key.priority]++
		o.line.Add(&permits.Ticket{Permit: &engine.Permit{Share: key.share, Priority: key.priority}}, time.Time{})
	}
	heap.Push(o.classes[key], heldStart{p.Request.ID, record.Nanos(p.WakesAt()), p.Place})
}

// Next removes the start whose turn it is, and returns its entry of ledger.Due; or nil.
func (o *HeldOrder) Next(typ string) *ledger.DueEntry {
	o.line.Override(engine.Override{})
	turn := o.line.Next(time.Time{})
	if o.line.Override(engine.Override{Paused: true}); turn == nil { // a paused line lets each ticket wait
		return nil
	}
	o.line.Remove(turn)
	key := heldKey{turn.Share, turn.Priority}
	class := o.classes[key]
	next := heap.Pop(class).(heldStart)
	for class.Len() > 0 && (*class)[0] == next {
		heap.Pop(class)
	}
	if class.Len() > 0 {
		o.line.Add(turn, time.Time{})
	} else {
		o.waiting[key.priority]--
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
