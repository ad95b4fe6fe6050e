package players

import (
	"context"
	"fmt"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/ordinary/lives"
)

// The workflows that a life starts, beside its children.
const (
	digest pawl.Workflow[string, pawl.None] = "digest"
	claim  pawl.Workflow[string, pawl.None] = "claim"
	parcel pawl.Workflow[string, string]    = "parcel"
)

func registerStarted(app *pawl.App) {
	pawl.RegisterWorkflow(app, digest, mailNotes)
	pawl.RegisterWorkflow(app, claim, func(ctx context.Context, what string) (pawl.None, error) {
		_, err := pawl.ActOn(ctx, "give up", send, lives.Order{Deed: lives.GiveUp, What: what})
		return pawl.None{}, err
	})
	pawl.RegisterWorkflow(app, parcel, func(_ context.Context, what string) (string, error) { return what, nil }, pawl.Keep(time.Second))
}

func send(ctx context.Context, o lives.Order) (string, error) {
	return request(ctx, o, pawl.StepID(ctx))
}

func mailNotes(ctx context.Context, _ string) (pawl.None, error) {
	notes, err := pawl.ReceiveBatch[string](ctx, "note", pawl.Batch{Most: 2})
	for i := 0; i < len(notes) && err == nil; i++ {
		_, err = pawl.ActOn(ctx, "mail", send, lives.Order{Deed: lives.Mail, What: notes[i]})
	}
	return pawl.None{}, err
}

// event does the steps that concern those workflows.
func (p *play) event(ctx context.Context, s lives.Step) (err error) {
	switch what := s.Order.What; s.Verb {
	case lives.Note:
		err = pawl.Offer(ctx, digest.Ref(lives.NameOf(what)), "note", what, pawl.Key(what), digest.OrStart(""), pawl.NextRun())
	case lives.Withdraw:
		_, err = claim.Cancel(ctx, what, "withdrawn", pawl.OrWait())
	case lives.Claim:
		err = claim.Start(ctx, what, what).Err()
	case lives.Send:
		p.parcels[what] = parcel.Start(ctx, what, what)
	case lives.Collect:
		var got string
		if got, err = p.parcels[what].Wait(ctx); err == nil && got != what {
			err = fmt.Errorf("%s has the result %q", what, got)
		}
	}
	return err
}

func gather(ctx context.Context, s lives.Step) error {
	events := pawl.AskBatch[bool](ctx, s.Name, pawl.Batch{Most: 1})
	if _, err := events.Wait(ctx); err != nil {
		return err
	}
	return events.Reply(ctx, lives.Passed)
}

// sendPaged is the code of the action of a step. It begins with the pages that no earlier attempt has committed.
func sendPaged(ctx context.Context, s lives.Step) (string, error) {
	page, err := pawl.SavedProgress[int](ctx)
	for ; s.Paged && page < s.Order.Sum && err == nil; page++ {
		if _, err = send(ctx, lives.Order{Deed: lives.Page, What: s.Order.What, Sum: page}); err == nil {
			err = pawl.CommitProgress(ctx, page+1)
		}
	}
	if err != nil {
		return "", err
	}
	return send(ctx, s.Order)
}
