package views

import (
	"cmp"
	"context"
	"fmt"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/rules/stateversion"
)

// Data is all that the engine has recorded, for Uses. Each method takes the engine's mutex itself.
type Data interface {
	// EachInMemory calls visit, without the mutex, for each invocation in memory with its undos.
	EachInMemory(visit func(r *engine.Request, undos []*engine.Request))
	// EachStored calls visit for the row of each invocation on disk.
	EachStored(ctx context.Context, visit func(row []byte) error) error
	EachReminder(typ string, visit func(*engine.Reminder)) error
	ActorsFrom(typ, from string, limit int) (ids []string, _ error)
	Fields(engine.Actor) ([]engine.Field, error)
	MapNames(engine.Actor) ([]string, error)
	Entries(a engine.Actor, name, from string, limit int) ([]engine.Field, error)
}

// survey finds the names of one actor type in all recorded data, while the engine continues.
type survey struct {
	report.Uses
	data Data
	typ  string // "": it finds the types that invocations and their undos name

	version string // of the state of the code
}

// Uses returns the methods, durable fields and maps of a type that the data need, for code with a version of state. The empty one is 1.
func Uses(ctx context.Context, data Data, typ, version string) ([]*report.Use, error) {
	s := &survey{data: data, typ: typ, version: cmp.Or(version, "1")}
	data.EachInMemory(s.invocation)
	err := data.EachStored(ctx, func(row []byte) error {
		p, err := flow.DecodeStored(row)
		if err == nil {
			s.invocation(p.Request, p.Undos())
		}
		return err
	})
	if err == nil && typ != "" {
		err = cmp.Or(data.EachReminder(typ, s.reminder), s.state(ctx))
	}
	return s.All(), err
}

func (s *survey) invocation(r *engine.Request, undos []*engine.Request) {
	switch {
	case s.typ == "":
		for _, x := range append([]*engine.Request{r}, undos...) {
			s.Add(report.UseType, x.Actor.Type, "", nil)
		}
	case r.Actor.Type != s.typ || engine.Method{Name: r.Method}.Internal():
	case r.IsReport(): // its After has the explanation
		if r.Undo.When == engine.UndoHeld {
			s.Add(report.UseMethod, r.Method, fmt.Sprintf("a held undo for %v", r.Actor), r.Payload)
		}
	case r.After != nil && r.After.Join != nil && r.After.Join.All:
		s.Add(report.UseAnswers, r.Method, fmt.Sprintf("the step after a wait for many of %v", r.Actor), nil)
	case r.After != nil:
		s.Add(report.UseAnswer, r.Method, fmt.Sprintf("the step after a wait for an event of %v", r.Actor), nil)
	default:
		s.Add(report.UseMethod, r.Method, fmt.Sprintf("a request for %v", r.Actor), r.Payload)
	}
	for _, u := range undos {
		switch {
		case u.Actor.Type != s.typ:
		case u.Undo.When == engine.UndoDeferred:
			s.Add(report.UseAnswer, u.Method, fmt.Sprintf("a deferred method of %v", u.Actor), nil)
		default:
			s.Add(report.UseMethod, u.Method, fmt.Sprintf("an undo for %v", u.Actor), u.Payload)
		}
	}
}

func (s *survey) reminder(r *engine.Reminder) {
	s.Add(report.UseMethod, r.Method, fmt.Sprintf("the schedule %q of %v", r.Name, r.Actor), r.Payload)
}

// surveyPage is large, since each page of ids costs a walk over the actors in memory.
const surveyPage = 100_000

func (s *survey) state(ctx context.Context) error {
	for from := ""; ; {
		ids, err := s.data.ActorsFrom(s.typ, from, surveyPage)
		if err != nil {
			return err
		}
		for _, id := range ids {
			if err := s.actor(ctx, engine.Actor{Type: s.typ, ID: id}); err != nil {
				return err
			}
		}
		if len(ids) < surveyPage {
			return nil
		}
		from = ids[len(ids)-1] + "\x00"
	}
}

func (s *survey) actor(ctx context.Context, a engine.Actor) error {
	fields, err := s.data.Fields(a)
	if err != nil {
		return err
	}
	s.fields("the state of "+a.String(), fields)
	names, err := s.data.MapNames(a)
	for _, name := range names {
		if err := s.entries(ctx, a, name); err != nil {
			return err
		}
	}
	return cmp.Or(err, context.Cause(ctx))
}

// fields notes the flat fields of an actor. Those of another version stay together, since a conversion needs them all.
func (s *survey) fields(where string, fields []engine.Field) {
	version, _ := stateversion.Of(fields) // the worker meets the error again
	if name := strconv.Itoa(version); len(fields) > 0 && name != s.version {
		s.Add(report.UseState, name, where, report.StateValue(fields))
		return
	}
	for _, c := range stateversion.WithoutStamp(fields) {
		s.Add(report.UseField, c.Field, where, c.Value)
	}
}

// entries reads the entries of one map of an actor.
func (s *survey) entries(ctx context.Context, a engine.Actor, name string) error {
	const page = 32
	for from := ""; ; {
		fields, err := s.data.Entries(a, name, from, page)
		for _, c := range fields {
			s.Add(report.UseMap, name, fmt.Sprintf("the entry %q of %v", c.Entry, a), c.Value)
			from = c.Entry + "\x00"
		}
		if err = cmp.Or(err, ctx.Err()); err != nil || len(fields) < page {
			return err
		}
	}
}
