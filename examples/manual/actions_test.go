package manual

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// snippet: saga

const (
	Trip   pawl.Workflow[[]string, string] = "trip"
	Unbook pawl.UndoFunc[string, string]   = "unbook"
)

func trip(ctx context.Context, items []string) (string, error) {
	for _, item := range items {
		if _, err := pawl.ActOn(ctx, "book", agency.Book, item, Unbook.Undo()); err != nil {
			return "", err // a declared error fails the run, and Pawl undoes the earlier bookings
		}
	}
	return "booked", nil
}

func unbook(ctx context.Context, item, key string, ticket *string) error {
	return agency.Cancel(ctx, key)
}

func registerTrip(app *pawl.App) {
	pawl.RegisterWorkflow(app, Trip, trip)
	pawl.RegisterUndo(app, Unbook, unbook)
}

// snippet: declared-error

var ErrDeclined = errors.New("the card is declined")

func init() { pawl.RegisterError("bank.declined", ErrDeclined) }

func charge(ctx context.Context, card string) (string, error) {
	switch status, err := bank.Post(ctx, card, pawl.StepID(ctx)); {
	case err != nil:
		return "", err // Pawl retries
	case status == 402:
		return "", pawl.HoldsForKey(ErrDeclined) // a declared error; the bank gives the same answer for the same key
	case status != 200:
		return "", fmt.Errorf("the bank answers %d", status) // Pawl retries
	}
	return "paid by " + card, nil
}

// end of snippet

const (
	Pay    pawl.Workflow[pawl.None, string] = "pay"
	Refund pawl.UndoFunc[string, string]    = "refund"
)

func pay(ctx context.Context, _ pawl.None) (string, error) {
	// snippet: second-card
	receipt, err := pawl.ActOn(ctx, "charge", charge, "visa", Refund.Undo())
	if errors.Is(err, ErrDeclined) {
		receipt, err = pawl.ActOn(ctx, "charge", charge, "amex", Refund.Undo())
	}
	// end of snippet
	return receipt, err
}

// snippet: policy

var bounded = pawl.Backoff{Attempts: 8, First: time.Second}.On(isBusy)

func collect(ctx context.Context, cents int) (string, error) {
	return pawl.ActOn(ctx, "charge", chargeCard, cents, bounded)
}

// snippet: try-token

func setPrice(ctx context.Context, cents int) (pawl.None, error) {
	return pawl.None{}, savePrice(ctx, cents, pawl.TryToken(ctx))
}

func reprice(ctx context.Context, cents int) (pawl.None, error) {
	return pawl.ActOn(ctx, "set", setPrice, cents, pawl.Backoff{Timeout: 5 * time.Second})
}

// snippet: progress

func copyRows(ctx context.Context, file string) (int, error) {
	row, err := pawl.SavedProgress[int](ctx) // 0 in the first attempt
	for more := true; more && err == nil; {
		if row, more, err = copyBatch(ctx, file, row); err == nil {
			err = pawl.SaveProgress(ctx, row)
		}
	}
	return row, err
}

func load(ctx context.Context, file string) (int, error) {
	return pawl.ActOn(ctx, "copy", copyRows, file, pawl.Backoff{ProgressTimeout: time.Minute})
}

// snippet: stop-job

const StopJob pawl.UndoFunc[pawl.None, pawl.None] = "stop-job"

func stopJob(ctx context.Context, _ pawl.None, _ string, _ *pawl.None) error {
	job, err := pawl.UndoneProgress[string](ctx)
	if job == "" || err != nil {
		return err
	}
	return stopRendering(ctx, job)
}

func makeVideo(ctx context.Context, video string) (string, error) {
	return pawl.ActOn(ctx, "render", submitAndPoll, video, StopJob.Undo())
}

// snippet: retried

func insist(ctx context.Context, card string) (string, error) {
	receipt, err := pawl.ActOn(ctx, "charge", charge, card)
	if errors.Is(err, ErrDeclined) {
		return "", pawl.Retry(err)
	}
	return receipt, err
}

func registerInsist(app *pawl.App) {
	pawl.RegisterWorkflow(app, Insist, insist, pawl.Backoff{Attempts: 3, First: time.Hour, Max: day})
}

// snippet: agent

type Reply struct{ Text, Tool string }

func agent(ctx context.Context, task string) (string, error) {
	messages := []string{task}
	for range 20 {
		reply, err := pawl.ActOn(ctx, "model", askModel, messages, pawl.ReadStep, pawl.Backoff{Timeout: 2 * time.Minute})
		if err != nil || reply.Tool == "" {
			return reply.Text, err
		}
		result, err := pawl.ActOn(ctx, "tool", runTool, reply.Tool)
		if err != nil {
			return "", err
		}
		messages = append(messages, reply.Tool, result)
	}
	return "too many rounds", nil
}

// end of snippet

const (
	Collect pawl.Workflow[int, string]    = "collect"
	Reprice pawl.Workflow[int, pawl.None] = "reprice"
	Load    pawl.Workflow[string, int]    = "load"
	Video   pawl.Workflow[string, string] = "video"
	Insist  pawl.Workflow[string, string] = "insist"
	Agent   pawl.Workflow[string, string] = "agent"
)

func (s stage) actions() {
	s.play("saga", registerTrip, func(ctx context.Context, _ *pawltest.World) {
		Trip.Start(ctx, "1", []string{"flight", "hotel", "car"})
	})
	s.play("second card", func(app *pawl.App) {
		pawl.RegisterWorkflow(app, Pay, pay)
		pawl.RegisterUndo(app, Refund, undoing[string]("refund"))
	}, func(ctx context.Context, _ *pawltest.World) {
		say(must(Pay.Start(ctx, "1", pawl.None{}).Wait(ctx)))
	})
	s.play("policy", hosting(Collect, collect), func(ctx context.Context, _ *pawltest.World) {
		Collect.Start(ctx, "1", 2500)
	})
	s.play("token", hosting(Reprice, reprice), func(ctx context.Context, _ *pawltest.World) {
		must(Reprice.Start(ctx, "1", 900).Wait(ctx))
	})
	s.play("progress", hosting(Load, load), func(ctx context.Context, _ *pawltest.World) {
		say(must(Load.Start(ctx, "1", "rows.csv").Wait(ctx)))
	})
	s.play("stop job", func(app *pawl.App) {
		pawl.RegisterWorkflow(app, Video, makeVideo)
		pawl.RegisterUndo(app, StopJob, stopJob)
	}, func(ctx context.Context, w *pawltest.World) {
		run := Video.Start(ctx, "1", "intro")
		w.Advance(90 * time.Second)
		check(run.Cancel(ctx, "enough"))
	})
	s.play("retried", registerInsist, func(ctx context.Context, w *pawltest.World) {
		run := Insist.Start(ctx, "1", "visa")
		w.Advance(90 * time.Minute)
		check(run.Cancel(ctx, "enough"))
	})
	s.play("agent", hosting(Agent, agent), func(ctx context.Context, _ *pawltest.World) {
		say(must(Agent.Start(ctx, "1", "do I need a coat?").Wait(ctx)))
	})
}
