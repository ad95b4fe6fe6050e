package rehearsal

import (
	"context"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// operator is the engine.Operator of a rehearsal, which refuses everything with the error of the function.
type operator func() error

// Invocation does not end the attempt, since each replay of a tell with a key may call it: see keyID in package dispatch.
func (operator) Invocation(context.Context, engine.ID) (engine.Info, error) {
	return engine.Info{}, engine.ErrNotFound
}

func (o operator) Invocations(context.Context, engine.Query) iter.Seq2[engine.Info, error] {
	return func(yield func(engine.Info, error) bool) { yield(engine.Info{}, o()) }
}

func (o operator) Cancel(context.Context, engine.ID, string, bool) error      { return o() }
func (o operator) Answer(context.Context, engine.ID, *engine.Outcome) error   { return o() }
func (o operator) Resume(context.Context, engine.ID) error                    { return o() }
func (o operator) Settle(context.Context, engine.ID, engine.Settlement) error { return o() }
func (o operator) TryNow(context.Context, engine.ID) error                    { return o() }
func (o operator) Skip(context.Context, engine.ID) error                      { return o() }
func (o operator) Reply(context.Context, engine.ID, []byte) error             { return o() }
func (o operator) Pause(context.Context, engine.Actor) error                  { return o() }
func (o operator) Unpause(context.Context, engine.Actor) error                { return o() }
func (o operator) Purge(context.Context, engine.Actor) error                  { return o() }
func (o operator) Write(context.Context, engine.Actor, []engine.Write) error  { return o() }
func (o operator) SetLimit(context.Context, string, engine.Override) error    { return o() }
func (o operator) UseRelease(context.Context, string) error                   { return o() }
func (o operator) Bar(context.Context, string, bool) error                    { return o() }
func (o operator) Ready(context.Context) error                                { return o() }

func (o operator) ResumeAccepting(context.Context, engine.ID, engine.Acceptance) error {
	return o()
}

func (o operator) PauseReminder(context.Context, engine.Actor, string, bool) error {
	return o()
}

func (o operator) Holders(context.Context, engine.Actor) ([]engine.ID, error) {
	return nil, o()
}

func (o operator) Questions(context.Context, engine.AskQuery) ([]engine.Ask, string, error) {
	return nil, "", o()
}

func (o operator) Actors(context.Context, string, string, int) ([]engine.Actor, error) {
	return nil, o()
}

func (o operator) Find(context.Context, engine.Search) (engine.Hits, error) {
	return engine.Hits{}, o()
}

func (o operator) Maps(context.Context, engine.Actor) ([]string, error) { return nil, o() }

func (o operator) Types(context.Context) ([]string, error) { return nil, o() }

func (o operator) Tail(context.Context, engine.Position, engine.EventFilter) (engine.Tail, error) {
	return nil, o()
}

func (o operator) Report(context.Context, engine.Inquiry) ([]byte, error) { return nil, o() }

func (o operator) Stats(context.Context) (engine.Stats, error) { return engine.Stats{}, o() }

func (o operator) PlanRedo(context.Context, engine.ID, string) (*engine.RedoPlan, error) {
	return nil, o()
}

func (o operator) Redo(context.Context, engine.ID, string, string) error { return o() }
