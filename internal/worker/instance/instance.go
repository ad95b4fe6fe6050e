package instance

import (
	"context"
	"fmt"
	"reflect"
	"sync"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/pawltype"
)

type write = engine.Write

// Instance is an actor in memory. Only the goroutine that has the actor's turn uses it.
// There may be a million: it is kept small, in 48 bytes.
type Instance struct {
	t         *Type
	id        string
	actor     any
	*progress // nil while no method runs, to save memory
}

// progress is the changes and decoded values of running methods.
type progress struct {
	dirty            []Field  // changed since the last Recorded or Discard
	recs             [][]byte // encoded values of dirty, from the last Writes
	decoded          []Field  // durable fields with decoded values that have references
	loose            *looseState
	lost             []dispatch.Lost // of the loaded values, until the first method runs
	err              error           // why a write could not be encoded, which fails the method
	depth            int32           // nesting of Activate and Invoke
	failedToActivate bool            // the instance is about to be dropped, and gets no Deactivate
	version          uint32          // rises when state is recorded or discarded, for open iterators

	// lending guards loans against actions and other goroutines of a method, which may read side by side.
	lending sync.Mutex
	loans   map[loanKey]*loan
	lent    uint32 // counts the loans
}

var progresses = sync.Pool{New: func() any { return &progress{} }}

// begin sets progress if it is nil.
func (i *Instance) begin() {
	if i.progress == nil {
		i.progress = progresses.Get().(*progress)
	}
}

var (
	_ dispatch.Instance     = (*Instance)(nil)
	_ dispatch.WriteTracker = (*Instance)(nil)
)

// Load creates the actor and sets its durable fields to the recorded state. It decodes all values, so
// that Get cannot fail.
func (i *Instance) Load(fields []engine.Field) (err error) {
	i.begin()
	i.lost = nil
	if i.actor, err = i.make(); err != nil {
		return err
	}
	bound := make([]Field, len(i.t.Fields))
	for n := range bound {
		bound[n] = i.at(n)
		if err := bound[n].bind(i, &i.t.Fields[n]); err != nil {
			return err
		}
	}
	return i.spread(fields, bound)
}

// at returns the n-th durable field of the actor.
func (i *Instance) at(n int) Field {
	return i.t.Code.FieldIn(i.actor, &i.t.Fields[n])
}

// make calls the application's constructor.
func (i *Instance) make() (actor any, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("make actor %v: panic: %v", i.t.actor(i.id), v)
		}
	}()
	actor = i.t.Code.NewActor(i.id)
	if reflect.ValueOf(actor).IsNil() {
		return nil, fmt.Errorf("make actor %v: newActor returned nil", i.t.actor(i.id))
	}
	return actor, nil
}

// usedActor returns the error for a constructor that returns the same actor twice.
func (i *Instance) usedActor() error {
	return fmt.Errorf("make actor %v: newActor returned an actor that it had returned before", i.t.actor(i.id))
}

// spread loads the recorded values into their durable fields. If a value was recorded under several
// names of a field, the newest name wins.
func (i *Instance) spread(fields []engine.Field, bound []Field) error {
	best := make([]int, len(bound)) // 1 + index into durable fields
	for n, c := range fields {
		owner, ok := i.t.Keys[c.Field]
		if !ok || c.InMap {
			continue
		}
		if b := best[owner.Field]; b != 0 {
			loser := n
			if i.t.Keys[fields[b-1].Field].Rank > owner.Rank {
				best[owner.Field], loser = n+1, b-1
			}
			i.t.conflict(fields[best[owner.Field]-1].Field, fields[loser].Field, i.id)
			continue
		}
		best[owner.Field] = n + 1
	}
	for n, b := range best {
		if b == 0 {
			continue
		}
		c := fields[b-1]
		flat, ok := bound[n].(interface{ load([]byte, string) error })
		if !ok {
			continue
		}
		if err := flat.load(c.Value, c.Field); err != nil {
			return err
		}
	}
	return nil
}

// Activate calls the actor's method Activate, if it has one.
func (i *Instance) Activate(attempt *dispatch.Attempt) error {
	if err := i.refuseLoss(attempt); err != nil {
		i.failedToActivate = true
		return err
	}
	hook, ok := i.actor.(interface{ Activate(context.Context) error })
	if !ok {
		return nil
	}
	i.failedToActivate = true // also after a panic
	i.depth++
	defer i.ascend()
	if err := i.t.Code.Activated(attempt, hook.Activate(attempt)); err != nil {
		return err
	}
	i.failedToActivate = false
	return nil
}

// The two forms of the hook Deactivate.
type (
	deactivator            interface{ Deactivate() }
	deactivatorWithContext interface{ Deactivate(context.Context) }
)

// HasDeactivate reports whether the type of an actor has the hook Deactivate.
func HasDeactivate(t reflect.Type) bool {
	return t.Implements(reflect.TypeFor[deactivator]()) || t.Implements(reflect.TypeFor[deactivatorWithContext]())
}

// Deactivate calls the actor's method Deactivate, if it has one and its Activate has succeeded.
func (i *Instance) Deactivate() {
	if i.progress != nil && i.failedToActivate {
		return
	}
	switch hook := i.actor.(type) {
	case deactivator:
		hook.Deactivate()
	case deactivatorWithContext:
		hook.Deactivate(context.Background())
	}
}

// Invoke runs a method.
func (i *Instance) Invoke(attempt *dispatch.Attempt, m *dispatch.Method, payload []byte) (res dispatch.Result) {
	i.begin()
	if err := i.refuseLoss(attempt); err != nil { // a read-only method has no Activate
		return dispatch.Result{Failure: engine.FailureOf(err)}
	}
	i.rewriteAccepted(attempt)
	i.depth++
	defer i.ascend()
	ended := false
	defer i.leave(&res, &ended)
	if i.t.Probe != nil && !attempt.Rehearsed() {
		i.t.Probe.Begins(attempt, i.actor)
		defer i.t.Probe.Ended(attempt, i.actor)
	}
	attempt.StartTimeout()
	if len(i.t.Plain) > 0 && !attempt.ReadOnly() {
		res = i.runGuarded(attempt, m, args.AsValue(payload))
	} else {
		res = i.t.Code.Run(i.actor, attempt, m, args.AsValue(payload))
	}
	ended = true
	return res
}

// ascend ends a method or Activate, however its code has ended.
func (i *Instance) ascend() {
	defer func() { i.depth-- }()
	i.collect(true)
}

// leave turns a panic of a durable field into a failure, and passes on other panics. The
// dispatcher handles the end of the goroutine (runtime.Goexit).
func (i *Instance) leave(res *dispatch.Result, ended *bool) {
	if *ended {
		return
	}
	v := recover()
	if v == nil {
		return
	}
	r, ok := i.t.Code.Recovered(v)
	if !ok {
		panic(v)
	}
	*res = r
}

// Writes encodes the changes.
func (i *Instance) Writes(dst []engine.Write) ([]engine.Write, error) {
	if i.progress == nil {
		return dst, nil
	}
	if i.collect(false); i.err != nil {
		return dst, i.err
	}
	i.recs = i.recs[:0]
	for _, d := range i.dirty {
		var rec []byte
		var err error
		if dst, rec, err = d.encoded(dst); err != nil {
			return dst, err
		}
		i.recs = append(i.recs, rec)
	}
	return i.loose.writes(dst), nil
}

// HasWrites reports whether there are changes that are not recorded.
func (i *Instance) HasWrites() bool {
	return i.progress != nil && (len(i.dirty) > 0 || i.loose != nil || i.err != nil)
}

// Recorded marks the changes of the last Writes as recorded.
func (i *Instance) Recorded() {
	if i.progress == nil {
		return
	}
	for n, rec := range i.recs {
		i.dirty[n].recorded(rec)
	}
	rest := copy(i.dirty, i.dirty[len(i.recs):])
	clear(i.dirty[rest:])
	i.dirty = i.dirty[:rest]
	clear(i.recs)
	i.recs = i.recs[:0]
	i.decide(true)
	i.loose, i.err = nil, nil
	i.version++
}

// Discard undoes the changes.
func (i *Instance) Discard() {
	if i.progress == nil {
		return
	}
	for _, d := range i.dirty {
		d.discard()
	}
	clear(i.dirty)
	i.dirty, i.recs = i.dirty[:0], i.recs[:0]
	i.decide(false)
	i.loose, i.err = nil, nil
	i.version++
}

// Settle drops the decoded values that have references.
func (i *Instance) Settle() {
	if i.progress == nil {
		return
	}
	for _, d := range i.decoded {
		d.forget()
	}
	clear(i.decoded)
	i.decoded = i.decoded[:0]
	if i.depth == 0 && !i.HasWrites() && !i.failedToActivate {
		if i.lent > pageSize {
			i.loans = nil // a map never shrinks
		}
		i.lent, i.lost = 0, nil
		progresses.Put(i.progress)
		i.progress = nil
	}
}

// refuse stores the error of a write that cannot be recorded, which fails the method.
func (i *Instance) refuse(err error) {
	if i.err == nil {
		i.err = err
	}
}

// badState returns the error for recorded state that cannot be decoded.
func (i *Instance) badState(s *scan.Field, size int, err error) *pawltype.Error {
	return &pawltype.Error{
		Code: pawltype.ErrBadState, Actor: i.t.actor(i.id).String(),
		Err: fmt.Errorf("decode %d bytes of %v: %w", size, s, err),
	}
}
