package engine

import (
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/trace"
)

// Traced returns the attempt in the form of package trace.
func (a Attempt) Traced() trace.Attempt {
	return trace.Attempt{ID: a.ID.traced(), Step: a.Step, N: a.N}
}

// traced returns the id as text, empty for the zero id.
func (id ID) traced() string {
	if id.IsZero() {
		return ""
	}
	return id.String()
}

// Traced returns the actor's name in the form of package trace.
func (a Actor) Traced() string { return trace.ActorName(a.Type, a.ID) }

// TraceValue returns the hash of a value, which is also that of its reference.
func TraceValue(value []byte) string {
	if large.Size(value) > large.HeadBytes {
		return trace.Hash(large.Identity(value))
	}
	if r, isReference := large.Parse(value); isReference {
		value = r.Head
	}
	return trace.Hash(value)
}

// TraceSend returns the event of a request that by sends. The caller adds the fields of
// the record (position, session).
func TraceSend(r *Request, by Attempt, scheduled bool) trace.Event {
	e := trace.Event{
		Kind: trace.Send, Attempt: trace.Attempt{ID: r.ID.traced(), Step: r.Step},
		Actor: r.Actor.Traced(), Method: trace.Text(r.Method), By: by.Traced(),
		Form: trace.FormTell, Waiter: r.Waiter.traced(),
		Once: r.Once, Keyed: r.Keyed, Scheduled: scheduled,
		Hash: TraceValue(r.Payload),
	}
	switch r.Kind {
	case KindNested:
		e.Form = trace.FormNested
	case KindCall:
		e.Form = trace.FormCall
	}
	if r.Unnamed {
		e.Op = trace.OpUnnamed
	}
	if r.Undo != nil && !r.IsRun() { // the undo is the request that has started the run
		e.Callee, e.InPlace = r.Undo.Of.traced(), !r.Replaces().IsZero()
		if r.IsReport() {
			e.Op = trace.OpReport
		} else if r.Undo.When == UndoUnused {
			e.Op = trace.OpUnused
		}
	}
	if r.Caller != nil {
		e.Caller = r.Caller.ID.traced()
	}
	return e
}

// Trace sets the fields of e that describe the outcome. Equal failures have the same
// hash, whether they were decoded or not.
func (o *Outcome) Trace(e *trace.Event) {
	switch {
	case o.Tail != nil:
		e.End, e.Hash = trace.EndTail, TraceValue(o.Tail.Payload)
		e.To, e.ToMethod, e.InPlace = o.Tail.Actor.Traced(), trace.Text(o.Tail.Method), o.Tail.InPlace
		if o.Tail.After != nil {
			e.Callee = o.Tail.After.Question.traced()
		}
	case o.Failure != nil:
		f := o.Failure
		e.End, e.Code = trace.EndError, trace.Text(f.Code)
		e.Hash = trace.Hash([]byte{byte(f.Kind)}, []byte(f.Code), []byte(f.tracedMessage()), f.Detail)
	default:
		e.End, e.Hash = trace.EndValue, TraceValue(o.Value)
	}
}

// tracedMessage returns the message that the hash covers. [Parked] words one park differently for a client and for a
// calling method, and the trace must show both of them the same outcome.
func (f *Failure) tracedMessage() string {
	if f.Is(ErrParked) && len(f.Causes) == 1 && f.Causes[0].hintIndex() >= 0 {
		return storedParkedMessage(f.Causes[0])
	}
	return f.Message
}

// TraceFields returns recorded state in the form of package trace.
func TraceFields(fields []Field) []trace.Field {
	list := make([]trace.Field, 0, len(fields))
	for i := range fields {
		c := fields[i].traced()
		c.Hash = TraceValue(fields[i].Value)
		list = append(list, c)
	}
	return list
}

// TraceWrites returns writes in the form of package trace.
func TraceWrites(ws []Write) []trace.Field {
	list := make([]trace.Field, 0, len(ws))
	for i := range ws {
		c := ws[i].traced()
		switch ws[i].Op {
		case Put:
			c.Hash = TraceValue(ws[i].Value)
		case Clear:
			c.InMap, c.Clear = true, true
		}
		list = append(list, c)
	}
	return list
}

// Traced returns the key in the form of package trace: a durable field without a hash.
func (k Key) Traced() trace.Field { return k.traced() }

func (k *Key) traced() trace.Field {
	return trace.Field{Field: trace.Text(k.Field), Entry: trace.Text(k.Entry), InMap: k.InMap}
}
