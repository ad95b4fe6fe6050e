package divide_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// This file has an application that uses every map of the ledger. The ids of a tenant's actors begin with its name.

func TestMain(m *testing.M) {
	os.Setenv("PAWL_SUSPEND_AFTER", "1ms")
	os.Exit(m.Run())
}

const year = 365 * 24 * time.Hour

var quiet = slog.New(slog.DiscardHandler)

type none = pawl.None

// Desk keeps a diary. Most methods take the id of the desk with which they work.
type Desk struct {
	diary pawl.Value[string] `pawl:"diary,index"`
	lines pawl.Map[string, bool]
	fixed bool // the causes of failures are gone
}

func desk(id string) pawl.Ref[*Desk] { return pawl.Actor[*Desk](id) }

func (d *Desk) Write(ctx context.Context, line string) (string, error) {
	d.lines.Set(ctx, line, true)
	return d.diary.Update(ctx, func(s string) string { return s + line + ";" }), nil
}

func (d *Desk) Read(ctx context.Context, _ none) (string, error) { return d.diary.Get(ctx), nil }

func (d *Desk) Repair(ctx context.Context, _ string) (string, error) {
	if !d.fixed {
		return "", errors.New("no money")
	}
	return d.Write(ctx, "repaired")
}

// Listen waits for an answer, with an undo.
func (d *Desk) Listen(ctx context.Context, undoneBy string) (string, error) {
	if _, err := pawl.Act(ctx, "book", succeed, pawl.Undo(desk(undoneBy), (*Desk).Write, "undone")); err != nil {
		return "", err
	}
	news, err := pawl.Receive[string](ctx, "news", pawl.Within(year))
	if err != nil {
		return "", err
	}
	return d.Write(ctx, news)
}

func succeed(context.Context) (int, error) { return 1, nil }

func (d *Desk) Call(ctx context.Context, other string) (string, error) {
	return pawl.Call(ctx, desk(other), (*Desk).Write, "called", pawl.Once("call"))
}

func (d *Desk) CallDetached(ctx context.Context, other string) (string, error) {
	return pawl.Call(pawl.Detach(ctx), desk(other), (*Desk).Write, "called")
}

// Insist waits for a retry, since its call is parked.
func (d *Desk) Insist(ctx context.Context, other string) (string, error) {
	_, err := pawl.Call(ctx, desk(other), (*Desk).Panic, "", pawl.Once("call"))
	return "", pawl.RetryAfter(err, year)
}

func (d *Desk) Panic(ctx context.Context, _ string) (string, error) {
	_, err := pawl.Act(ctx, "book", succeed, pawl.Undo(pawl.Self(ctx, d), (*Desk).Write, "undone"))
	panic(fmt.Sprint("a mistake, after ", err))
}

func (d *Desk) Forward(ctx context.Context, other string) (string, error) {
	if _, err := d.Write(ctx, "forwarded"); err != nil {
		return "", err
	}
	return pawl.TailCall(ctx, desk(other), (*Desk).Write, "arrived")
}

// gather waits for a delegate that ends, and for one that listens.
func gather(ctx context.Context, other string) (string, error) {
	results, err := pawl.All(ctx,
		pawl.Delegate(ctx, "first", desk(other+":first"), (*Desk).Write, "first", pawl.Undo(desk(other+":first"), (*Desk).Write, "undone")),
		pawl.Delegate(ctx, "second", desk(other+":second"), (*Desk).Listen, other+":second"))
	return fmt.Sprint(results), err
}

const (
	Long    pawl.Workflow[string, string]   = "long"    // has a row with parts, and a starter
	Brief   pawl.Workflow[string, string]   = "brief"   // lapses at once
	Chat    pawl.Workflow[string, string]   = "chat"    // replies to requests
	Nap     pawl.Workflow[string, string]   = "nap"     // retries an action, and then sleeps
	Saga    pawl.Workflow[[]string, string] = "saga"    // fails, with an undo for each desk
	Manager pawl.Workflow[string, string]   = "manager" // has a failed delegate
	Gather  pawl.Workflow[string, string]   = "gather"  // has an open wait for two delegates
	Sale    pawl.Workflow[string, string]   = "sale"    // ends with an undo that it has not sent
)

func long(ctx context.Context, other string) (string, error) {
	brief := Brief.Start(ctx, pawl.Self(ctx, Long).ID, "held")
	text, err := pawl.Act(ctx, "fetch", func(context.Context) (string, error) { return strings.Repeat("x", 3000), nil },
		pawl.Undo(desk(other), (*Desk).Write, "undone"))
	for range 2 {
		if err == nil {
			_, err = pawl.Receive[string](ctx, "news")
		}
	}
	if err != nil {
		return "", err
	}
	held, err := brief.Wait(ctx)
	return fmt.Sprint(len(text), held), err
}

func chat(ctx context.Context, _ string) (said string, err error) {
	for i := 0; i < 2 && err == nil; i++ {
		q := pawl.Ask[string](ctx, "say", nil)
		word, _ := q.Wait(ctx)
		if said += word; i == 1 {
			_, _ = pawl.Receive[string](ctx, "news")
		}
		err = q.Reply(ctx, said)
	}
	return said, err
}

func saga(ctx context.Context, desks []string) (string, error) {
	for _, id := range desks {
		if _, err := pawl.Act(ctx, "book", succeed, pawl.Undo(desk(id), (*Desk).Write, "undone")); err != nil {
			return "", err
		}
	}
	return "", errRefused
}

var errRefused = errors.New("refused")

func init() { pawl.RegisterError("refused", errRefused) }

func manager(ctx context.Context, other string) (string, error) {
	_, failed := pawl.Delegate(ctx, "repair", desk(other), (*Desk).Repair, "").Wait(ctx)
	news, err := pawl.Receive[string](ctx, "news")
	return fmt.Sprint(failed != nil, news), err
}

func sale(ctx context.Context, other string) (string, error) {
	_, err := pawl.Act(ctx, "book", succeed, pawl.Undo(desk(other), (*Desk).Write, "undone"))
	return "sold", err
}

// shop is a worker on one engine.
type shop struct {
	*testing.T
	*pawl.App
	ctx context.Context
}

func openShop(t *testing.T, url string, fixed bool) *shop {
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "shop", Version: "v1", Logger: quiet, DrainTimeout: time.Millisecond})
	must(t, err)
	t.Cleanup(func() { _ = app.Close() })
	pawl.RegisterFunc(app, func(string) *Desk { return &Desk{fixed: fixed} })
	pawl.RegisterWorkflow(app, Long, long)
	pawl.RegisterWorkflow(app, Brief, func(_ context.Context, s string) (string, error) { return s, nil }, pawl.Keep(time.Millisecond))
	pawl.RegisterWorkflow(app, Chat, chat)
	pawl.RegisterWorkflow(app, Saga, saga)
	pawl.RegisterWorkflow(app, Manager, manager)
	pawl.RegisterWorkflow(app, Gather, gather)
	pawl.RegisterWorkflow(app, Sale, sale)
	pawl.RegisterWorkflow(app, Nap, func(ctx context.Context, key string) (string, error) {
		return pawl.Act(ctx, "pay", func(context.Context) (string, error) {
			if !fixed {
				return "", pawl.RetryAfter(errors.New("no bank"), year)
			}
			return "paid", nil
		})
	})
	must(t, app.Start(t.Context()))
	ctx, end := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(end)
	return &shop{t, app, app.Context(ctx)}
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func (s *shop) until(what string, holds func() bool) {
	s.Helper()
	for look := time.Tick(2 * time.Millisecond); !holds(); {
		select {
		case <-look:
		case <-s.ctx.Done():
			s.Fatal("waited in vain for ", what)
		}
	}
}

// has waits until an actor has an invocation with a status, and returns its id.
func (s *shop) has(typ, id string, status pawl.Status) (invocation string) {
	s.Helper()
	s.until(fmt.Sprint(typ, "/", id, " ", status), func() bool {
		for in := range s.Admin().Invocations(s.ctx, pawl.Query{Type: typ, ID: id}) {
			if in.Status == status {
				invocation = in.ID
			}
		}
		return invocation != ""
	})
	return invocation
}

// listens waits until a desk has an open wait for an event, and returns the id of its invocation.
func (s *shop) listens(id string) (invocation string) {
	s.Helper()
	s.until(id+" listens", func() bool {
		for q := range s.Admin().Questions(s.ctx, pawl.QuestionQuery{Type: "Desk", ID: id}) {
			invocation = q.Invocation
		}
		return invocation != ""
	})
	return invocation
}

// diary waits until a desk has written a line, and returns all lines.
func (s *shop) diary(id, line string) (all string) {
	s.Helper()
	s.until(id+" "+line, func() bool {
		all, _ = pawl.Call(s.ctx, desk(id), (*Desk).Read, none{})
		return strings.Contains(all, line)
	})
	return all
}

func (s *shop) pause(id string) { must(s.T, s.Admin().Pause(s.ctx, "Desk", id)) }

func (s *shop) tell(id string, m func(*Desk, context.Context, string) (string, error), in string, opts ...pawl.TellOption) {
	s.Helper()
	must(s.T, pawl.Tell(s.ctx, desk(id), m, in, opts...))
}
