package dispatch

import (
	"context"
	"iter"

	"github.com/pawl-go/pawl/engine"
)

// rehearsalOperator is the engine.Operator of a rehearsal, which refuses everything with the error of the function.
type rehearsalOperator func() error

// Invocation does not end the attempt, since each replay of a tell with a key may call it: see Component.keyID.
func (rehearsalOperator) Invocation(context.Context, engine.ID) (engine.Info, error) {
	return engine.Info{}, engine.ErrNotFound
}

func (o rehearsalOperator) Invocations(context.Context, engine.Query) iter.Seq2[engine.Info, error] {
	return func(yield func(engine.Info, error) bool) { yield(engine.Info{}, o()) }
}

func (o rehearsalOperator) Cancel(context.Context, engine.ID, string, bool) error     { return o() }
func (o rehearsalOperator) Answer(context.Context, engine.ID, *engine.Outcome) error  { return o() }
func (o rehearsalOperator) Resume(context.Context, engine.ID) error                   { return o() }
func (o rehearsalOperator) TryNow(context.Context, engine.ID) error                   { return o() }
func (o rehearsalOperator) Skip(context.Context, engine.ID) error                     { return o() }
func (o rehearsalOperator) Reply(context.Context, engine.ID, []byte) error            { return o() }
func (o rehearsalOperator) Pause(context.Context, engine.Actor) error                 { return o() }
func (o rehearsalOperator) Unpause(context.Context, engine.Actor) error               { return o() }
func (o rehearsalOperator) Purge(context.Context, engine.Actor) error                 { return o() }
func (o rehearsalOperator) Write(context.Context, engine.Actor, []engine.Write) error { return o() }
func (o rehearsalOperator) SetLimit(context.Context, string, engine.Override) error   { return o() }
func (o rehearsalOperator) Bar(context.Context, string, bool) error                   { return o() }
func (o rehearsalOperator) Ready(context.Context) error                               { return o() }

func (o rehearsalOperator) ResumeAccepting(context.Context, engine.ID, engine.Acceptance) error {
	return o()
}

func (o rehearsalOperator) PauseReminder(context.Context, engine.Actor, string, bool) error {
	return o()
}

func (o rehearsalOperator) Holders(context.Context, engine.Actor) ([]engine.ID, error) {
	return nil, o()
}

func (o rehearsalOperator) Questions(context.Context, engine.AskQuery) ([]engine.Ask, string, error) {
	return nil, "", o()
}

func (o rehearsalOperator) Actors(context.Context, string, string, int) ([]engine.Actor, error) {
	return nil, o()
}

func (o rehearsalOperator) Find(context.Context, engine.Search) (engine.Hits, error) {
	return engine.Hits{}, o()
}

func (o rehearsalOperator) Maps(context.Context, engine.Actor) ([]string, error) { return nil, o() }

func (o rehearsalOperator) Types(context.Context) ([]string, error) { return nil, o() }

func (o rehearsalOperator) Tail(context.Context, engine.Position, engine.EventFilter) (engine.Tail, error) {
	return nil, o()
}

func (o rehearsalOperator) Report(context.Context, engine.Inquiry) ([]byte, error) { return nil, o() }

func (o rehearsalOperator) Stats(context.Context) (engine.Stats, error) { return engine.Stats{}, o() }

func (o rehearsalOperator) PlanRedo(context.Context, engine.ID, string) (*engine.RedoPlan, error) {
	return nil, o()
}

func (o rehearsalOperator) Redo(context.Context, engine.ID, string, string) error { return o() }
