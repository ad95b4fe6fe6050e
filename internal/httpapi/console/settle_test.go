//go:build packages

package console_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

func payout(ctx context.Context, _ int) (string, error) {
	return pawl.Act(ctx, "wire", func(context.Context) (string, error) {
		return "", pawl.RetryAfter(errors.New("the bank answers 500"), time.Hour)
	})
}

func TestAStepIsSettled(t *testing.T) {
	s := billing(t)
	s.do("POST", "workflows/payout/ann", "100")
	s.until("invocations/payout%2Fann", `"retrying"`)
	p := s.open("invocations/payout%2Fann")
	p.Click(".top button", "Settle")
	p.Click("dialog button", "Park")
	p.Shows("dialog", "Ask its provider about the idempotency key")
	p.Click("dialog label", "It has happened")
	p.Fill("dialog textarea", `"tr_4821"`)
	picture(p, "settle")
	p.Click("dialog button", "Settle")
	p.Shows(".say", "is done")
	p.Shows(".side", "tr_4821")
	p.Click(".run-steps button", "wire")
	p.Shows(".run-steps .opened", "has settled")
}

func announce(ctx context.Context, _ int) (string, error) {
	return pawl.Act(ctx, "post", func(context.Context) (string, error) { return "", errors.New("the network answers 500") }, pawl.AtMostOnce)
}

func TestNoDialogPromisesToRepeatAnUnconfirmedAction(t *testing.T) {
	s := impatientShop(t)
	s.do("POST", "workflows/announce/ann", "1")
	s.until("problems", `"parked":1`)
	p := s.open("invocations/announce%2Fann")
	p.Click(".top button", "Resume")
	p.Shows("dialog .plan", "may have happened, and is not tried again")
	p.Click("dialog button", "Close")
	p.Click(".top button", "Settle")
	p.Shows("dialog", "Look for its effect at the provider")
}
