package lines

import (
	"context"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/fit"
)

// rehearsedCode has the runs of one request. They are like any others for the application, but have the code that it has named.
type rehearsedCode struct {
	number int64
	slots  *slots
}

// release returns the types of a check or a rehearse.
func (l *link) release(m *Message) (*fit.Release, error) {
	of := &rehearsedCode{number: m.Rehearsal, slots: newSlots(defaultRuns)}
	var types []*dispatch.Type
	var unbuilt []string
	for _, name := range slices.Sorted(maps.Keys(m.Types)) {
		t, err := l.typeOf(name, m.Types[name], m.Rehearsal)
		if err != nil {
			return nil, err
		}
		t.New = func(id string) dispatch.Instance {
			return &instance{l: l, typ: m.Types[name], actor: engine.Actor{Type: name, ID: id}, number: l.numbers.Add(1), rehearsal: of}
		}
		switch {
		case m.Rehearsal == 0:
		case !slices.Contains(m.Without, name):
			types = append(types, t)
		case t.Methods[engine.WorkflowMethod] != nil:
			unbuilt = append(unbuilt, name)
		}
	}
	sample, err := fit.ParseSample(m.Sample)
	return &fit.Release{Code: l.client.Rehearser(types), Sample: sample, Ignore: m.Ignore, Unbuilt: unbuilt}, err
}

func (l *link) rehearse(m *Message) (waiter, error) {
	release, err := l.release(m)
	return func(ctx context.Context) (_ *engine.Outcome, err error) {
		var found *fit.Rehearsal
		if m.File != nil {
			found, err = release.RehearseFile(ctx, []byte(*m.File))
		} else {
			found, err = release.Rehearse(ctx, l.client.Session().Operator())
		}
		return valued(found), err
	}, err
}

// slots returns the bound on the runs of the instance. A rehearsal takes no slots from hosted methods.
func (i *instance) slots() *slots {
	if i.rehearsal != nil {
		return i.rehearsal.slots
	}
	return i.l.slots
}

// describeReplay adds to the message that begins a run what its code must know about other releases.
func (w *workflowRun) describeReplay(first *Message) {
	first.Dry = w.attempt.Rehearsed() && w.inst.rehearsal == nil
	first.FromNewer = w.steps.FromNewer()
	w.describes = w.l.hasDefaults && w.steps.WantsDefaults()
	first.Describes = w.describes
}
