package players

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/ordinary"
)

// poll is the workflow that ordinary.PollDecision describes.
const poll pawl.Workflow[Bill, string] = "poll"

func (p *play) poll(ctx context.Context, s ordinary.Step) error {
	err := pawl.Offer(ctx, poll.Ref(s.Debt), "letter", "a", poll.OrStart(billOf(s)))
	if debt := decided(s, ordinary.PollDecision).Debt; err == nil {
		p.enter(debt, debt)
	}
	return err
}

func (b *bank) runPoll(ctx context.Context, bill Bill) (string, error) {
	if !strings.Contains(bill.Debt, "=") {
		return openPoll(ctx, bill)
	}
	for _, name := range []string{"vote", "vote", "letter"} {
		event, err := pawl.Receive[string](ctx, name)
		if err != nil {
			return "", err
		}
		bill.Debt += event
	}
	return act(ctx, "pay", b.pay, Bill{Debt: bill.Debt})
}

func openPoll(ctx context.Context, bill Bill) (string, error) {
	cast := func(vote *pawl.Question[string], value string) error {
		_, err := pawl.Act(ctx, "cast", func(ctx context.Context) (pawl.None, error) { return pawl.None{}, pawl.AnswerID(ctx, vote.ID(), value) })
		return err
	}
	letter, err := pawl.Receive[string](ctx, "letter")
	err = errors.Join(err, pawl.Offer(ctx, poll.Ref(bill.Debt), "letter", "b"), pawl.Offer(ctx, poll.Ref(bill.Debt), "letter", "c"))
	vote := pawl.Ask[string](ctx, "vote", nil)
	_, lost := pawl.Any(ctx, vote, pawl.Ask[string](ctx, "veto", nil), pawl.Timer(ctx, "end", pawl.After(bill.Time)))
	if err := errors.Join(err, lost, cast(vote, "x"), vote.Close(ctx), cast(pawl.Ask[string](ctx, "vote", nil), "y")); err != nil {
		return "", err
	}
	if _, err := pawl.Receive[string](ctx, "veto", pawl.Within(bill.Time)); !errors.Is(err, pawl.ErrExpired) {
		return "", fmt.Errorf("the veto has not expired: %w", err)
	}
	bill.Debt += "=" + letter
	return pawl.TailSelf(ctx, poll.Run, bill)
}
