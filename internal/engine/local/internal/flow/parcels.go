package flow

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// Crossing is the part of a record that concerns other shards: the parcels that it sends, or the parcel that it takes.
type Crossing struct {
	To      []engine.Effects // the messages to each shard
	Arrival *record.ShardOp

	starts  record.Starts // names the sender if that is a run
	written []*record.ParcelOp
}

// Divide returns the effects that stay in a shard, and those for the other shards; nil if there are none. Each of those gets the
// stops in elsewhere.
func Divide(e *engine.Effects, elsewhere []engine.Stop, shard engine.Shard) (*engine.Effects, *Crossing) {
	leaves := func(a engine.Actor) bool { return a.Shard(shard.Count) != shard.Index }
	if elsewhere == nil && !slices.ContainsFunc(e.Requests, func(r *engine.Request) bool { return leaves(r.Actor) }) &&
		!slices.ContainsFunc(e.Offers, func(o engine.Offer) bool { return leaves(o.Actor) }) &&
		!slices.ContainsFunc(e.Reminders, func(c engine.ReminderChange) bool { return leaves(c.Actor) }) {
		return e, nil
	}
	to := make([]engine.Effects, shard.Count)
	for i := range to {
		to[i].Stops = elsewhere
	}
	for _, r := range e.Requests {
		x := &to[r.Actor.Shard(shard.Count)]
		x.Requests = append(x.Requests, r)
	}
	for _, o := range e.Offers {
		x := &to[o.Actor.Shard(shard.Count)]
		x.Offers = append(x.Offers, o)
	}
	for _, c := range e.Reminders {
		x := &to[c.Actor.Shard(shard.Count)]
		x.Reminders = append(x.Reminders, c)
	}
	here, own := *e, to[shard.Index]
	here.Requests, here.Offers, here.Reminders, to[shard.Index] = own.Requests, own.Offers, own.Reminders, engine.Effects{}
	return &here, &Crossing{To: to}
}

// SentBy names the invocation that sends the parcels of c, which may be nil. It drops the tells that the invocation has made once
// already.
func (c *Crossing) SentBy(p *Pending) {
	if c == nil || p == nil {
		return
	}
	if r := p.Request; r.IsRun() {
		c.starts = record.Starts{Starter: r.ID, Step: r.Step, Group: r.Actor.Group() + ":"}
	}
	for i := range c.To {
		c.To[i].Requests = slices.DeleteFunc(c.To[i].Requests, func(r *engine.Request) bool {
			return r.Once && p.KeptOf(r.ID) != nil && !mutant.Is(mutant.ParcelTellsAgain)
		})
	}
}

// write writes the ops of c, which may be nil.
func (c *Crossing) write(w *record.Encoder, by engine.ID) {
	if c == nil {
		return
	}
	if c.Arrival != nil {
		w.Shard(c.Arrival)
	}
	c.written = nil
	for to := range c.To {
		if e := &c.To[to]; !e.Empty() {
			x := c.parcel(to, e, by)
			w.Parcel(x)
			c.written = append(c.written, x)
		}
	}
}

func (c *Crossing) parcel(to int, e *engine.Effects, by engine.ID) *record.ParcelOp {
	x, starts := &record.ParcelOp{To: to, Sender: by}, c.starts
	for _, r := range e.Requests {
		if r.Once {
			x.Once = append(x.Once, r.ID)
		}
		if r.IsRun() && !starts.Starter.IsZero() {
			x.Started = append(x.Started, r.ID)
		}
	}
	starts.Started = x.Started
	x.Body = record.EncodeParcel(e, &starts)
	return x
}

func (c *Crossing) apply(f *Flow) {
	if c == nil {
		return
	}
	if c.Arrival != nil {
		f.ApplyShard(c.Arrival)
	}
	for _, x := range c.written {
		f.ApplyParcel(x)
	}
}

// ReportReusedKey turns a tell of a parcel into a report, since its key was used for another request and its sender can no longer fail.
func ReportReusedKey(r *engine.Request, parcel *record.ShardOp) {
	r.After = &engine.After{Failure: &engine.Failure{
		Code: string(engine.ErrKeyReused), Invocation: r.ID.String(), Actor: r.Actor.String(), Method: r.Method,
		Message: fmt.Sprintf("a tell from a method in shard %d did not run, because its idempotency key was already used for a different method or argument of this actor. "+
			"If you need the tell, send it by hand with a new key. Then dismiss this entry from `pawl problems` with `pawl invocations skip ID`", parcel.Shard),
	}}
	id := engine.Derive("reused", r.ID.String(), strconv.FormatUint(parcel.Check, 36))
	r.ID, r.Keyed, r.Undo = id, false, &engine.Undo{Of: r.ID, When: engine.UndoNone}
}
