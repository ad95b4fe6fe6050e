package enginetest

import (
	"context"
	"maps"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// instance is a scripted actor in memory: its durable fields are text.
type instance struct {
	n        *Node
	id       engine.Actor
	recorded map[string]string
	dirty    map[string]string
	order    []string
}

func newInstance(n *Node, id engine.Actor) *instance {
	return &instance{n: n, id: id, recorded: map[string]string{}, dirty: map[string]string{}}
}

func (i *instance) Load(fields []engine.Field) error {
	for _, c := range fields {
		i.recorded[c.Field] = string(c.Value)
	}
	return nil
}

func (i *instance) Activate(*dispatch.Attempt) error { return nil }
func (i *instance) Settle()                          {}
func (i *instance) Deactivate()                      { i.n.w.say(i.n, "deactivated %s", i.id) }

func (i *instance) Invoke(attempt *dispatch.Attempt, m *dispatch.Method, arg []byte) dispatch.Result {
	s := &Scene{World: i.n.w, attempt: attempt, inst: i, arg: string(arg), Node: i.n}
	return i.n.w.scripts[i.id.Type+"."+m.Name](s)
}

func (i *instance) Writes(dst []engine.Write) ([]engine.Write, error) {
	for _, k := range i.order {
		field, entry, inMap := strings.Cut(k, beforeEntry)
		dst = append(dst, engine.Write{Key: engine.Key{Field: field, Entry: entry, InMap: inMap}, Value: []byte(i.dirty[k])})
	}
	return dst, nil
}

func (i *instance) Recorded() {
	maps.Copy(i.recorded, i.dirty)
	i.Discard()
}

func (i *instance) Discard() {
	i.dirty, i.order = map[string]string{}, nil
}

// Scene is the environment of a script: one attempt of one step.
type Scene struct {
	*World
	Node    *Node
	attempt *dispatch.Attempt
	inst    *instance
	arg     string
}

// Say records an event, unless the process of the script is dead.
func (s *Scene) Say(format string, args ...any) { s.say(s.Node, format, args...) }

// Get reads a durable field: the attempt's own write, or else the recorded value.
func (s *Scene) Get(k string) string {
	if v, ok := s.inst.dirty[k]; ok {
		return v
	}
	return s.inst.recorded[k]
}

// Set writes a durable field.
func (s *Scene) Set(k, v string) {
	if _, ok := s.inst.dirty[k]; !ok {
		s.inst.order = append(s.inst.order, k)
	}
	s.inst.dirty[k] = v
}

// Pass says "at NAME" and waits until the gate is opened. It returns false if the
// worker has ended before.
func (s *Scene) Pass(name string) (ok bool) {
	s.Say("at %s", name)
	s.mu.Lock()
	gate := s.gate(name)
	s.mu.Unlock()
	select {
	case <-gate:
		return true
	case <-s.attempt.Done():
		return false
	}
}

// Call makes a nested call. It returns the outcome in the form of Wait, or "?" and the
// code of an error.
func (s *Scene) Call(to, method, arg string) string {
	return s.call(parse(to, method, arg))
}

// CallEachTime makes a nested call that is not recorded, so that each attempt makes it again.
func (s *Scene) CallEachTime(to, method, arg string) string {
	c := parse(to, method, arg)
	c.Declared = dispatch.RepeatStep
	return s.call(c)
}

// CallOnce makes a nested call once.
func (s *Scene) CallOnce(name, to, method, arg string) string {
	c := parse(to, method, arg)
	c.Once = name
	return s.call(c)
}

func (s *Scene) call(c dispatch.Call) string {
	o, err := s.attempt.Call(s.attempt, c)
	if err != nil {
		return "?" + string(engine.CodeOf(err))
	}
	return text(o)
}

// Fork starts a nested call, and returns a function that waits for it.
func (s *Scene) Fork(to, method, arg string) func() string {
	p, err := s.attempt.Go(s.attempt, parse(to, method, arg))
	return func() string {
		if err != nil {
			return "?" + string(engine.CodeOf(err))
		}
		o, err := p.Outcome(s.attempt)
		if err != nil {
			return "?" + string(engine.CodeOf(err))
		}
		return text(o)
	}
}

// Tell sends a tell from the method.
func (s *Scene) Tell(to, method, arg string, change ...func(*dispatch.Call)) {
	c := parse(to, method, arg)
	for _, f := range change {
		f(&c)
	}
	if _, err := s.attempt.Tell(s.attempt, c); err != nil {
		s.Say("tell failed: %v", err)
	}
}

// Sync records the writes so far.
func (s *Scene) Sync() {
	if err := s.attempt.Sync(context.Background()); err != nil {
		s.Say("sync failed: %v", err)
	}
}

func value(v string) dispatch.Result { return dispatch.Result{Value: []byte(v)} }

func failure(message string) dispatch.Result {
	return dispatch.Result{Failure: &engine.Failure{Message: message}}
}

func retry(after time.Duration) dispatch.Result {
	return dispatch.Result{Retry: &dispatch.Retry{After: after}}
}

func tail(to, method, arg string) dispatch.Result {
	c := parse(to, method, arg)
	return dispatch.Result{Tail: &dispatch.Tail{To: c.To, Method: c.Method, Payload: c.Payload}}
}

func release(r dispatch.Result) dispatch.Result {
	r.Tail.Release = true
	return r
}

// Inv returns the running attempt.
func (s *Scene) Inv() *dispatch.Attempt { return s.attempt }

// Arg returns the argument of the method.
func (s *Scene) Arg() string { return s.arg }

// Results with which scripts end.
var (
	// Value ends with a value.
	Value = value
	// Failed ends with an application error.
	Failed = failure
	// Retry asks for another attempt after a while.
	Retry = retry
	// Tail ends with a tail call to "Type/id", with a method and its argument.
	Tail = tail
)

// Call returns a request to "Type/id", with a method and its argument.
func Call(to, method, arg string) dispatch.Call { return parse(to, method, arg) }
