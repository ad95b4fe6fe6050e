//go:build packages

package console_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// parcel returns a workflow whose carrier fails once.
func parcel() func(context.Context, string) (string, error) {
	var attempts atomic.Int32
	charge := func(_ context.Context, _ map[string]int) (string, error) { return "ch_4821", nil }
	ship := func(ctx context.Context, _ string) (string, error) {
		if attempts.Add(1) == 1 {
			_ = pawl.SaveProgress(ctx, map[string]int{"boxes": 2})
			return "", pawl.RetryAfter(errors.New("the carrier answers 503"), time.Hour)
		}
		return "1Z999", nil
	}
	return func(ctx context.Context, customer string) (string, error) {
		_ = pawl.SetLabel(ctx, "customer", customer)
		_, _ = pawl.ActOn(ctx, "charge", charge, map[string]int{"cents": 4900})
		_ = pawl.Sleep(ctx, "packing", 300*time.Millisecond)
		number, _ := pawl.ActOn(ctx, "ship", ship, customer)
		return number, pawl.Sleep(ctx, "returns", 30*24*time.Hour)
	}
}

func TestProgressIsCleared(t *testing.T) {
	for button, confirms := range map[string]string{"Try now": "Try now", "Redo": "Redo 1 run"} {
		s := billing(t)
		s.do("POST", "workflows/render/intro", `"intro"`)
		s.until("invocations/render%2Fintro", `"retrying"`)
		p := s.open("invocations/render%2Fintro")
		p.Click(".top button", button)
		p.Click("dialog label", "Clear the saved progress of render")
		if button == "Redo" {
			p.Shows("dialog .plan", "The action render loses its saved progress.")
		}
		p.Click("dialog button", confirms)
		if button == "Redo" { // a redo keeps the wait for the next attempt
			p.Shows(".notice", "Redid 1 run.")
			s.do("POST", "invocations/render%2Fintro/retry", "")
		}
		s.until("invocations/render%2Fintro", `"job 2"`)
	}
}

func TestARedoThatWouldFailAgainIsNotOffered(t *testing.T) {
	s := billing(t)
	s.do("POST", "workflows/closed/shop", `"shop"`)
	s.until("invocations/closed%2Fshop", `"status":"failed"`)
	p := s.open("invocations/closed%2Fshop")
	p.Click(".top button", "Redo")
	p.Shows("dialog .plan .red", "it would stop with the same error")
	p.Wait(`![...document.querySelectorAll("dialog button")].some(button => button.textContent.includes("Redo"))`)
}

func closed(context.Context, string) (string, error) { return "", pawl.Final(errors.New("closed")) }

// render returns a workflow whose first job is lost.
func render() func(context.Context, string) (string, error) {
	var jobs atomic.Int32
	return func(ctx context.Context, _ string) (string, error) {
		return pawl.Act(ctx, "render", func(ctx context.Context) (string, error) {
			if job, _ := pawl.SavedProgress[string](ctx); job == "" && jobs.Add(1) > 1 {
				return "job 2", nil
			}
			return "", errors.Join(pawl.CommitProgress(ctx, "job 1"), pawl.RetryAfter(errors.New("no such job"), time.Hour))
		})
	}
}

func TestStepsOfARun(t *testing.T) {
	s := billing(t)
	s.do("POST", "workflows/parcel/ann0", `"ann"`)
	s.until("invocations/parcel%2Fann0", `"retrying"`)
	p := s.open("invocations/parcel%2Fann0")
	p.Shows("h1", "parcel / ann0")
	p.Shows(".run-steps", "the carrier answers 503")
	p.Shows(".run-steps .here", "progress")
	p.Shows(".run-steps .here", "boxes 2")
	p.Click(".run-steps button", "charge")
	p.Shows(".run-steps .opened", `"cents": 4900`)
	picture(p, "workflow-steps")

	p.Click(".top button", "Try now")
	p.Shows("dialog", "starts its next attempt")
	s.do("POST", "invocations/parcel%2Fann0/retry", "") // the run recovers while the dialog is open
	s.until("invocations/parcel%2Fann0", `"sleeps_until"`)
	p.Click("dialog button", "Try now")
	p.Shows("dialog", "its state has changed")

	p.Go(s.url + "/ui/search?q=ann0")
	p.Shows(".run-steps", "1Z999")
	p.Click(".side a", "customer=ann")
	p.Shows(".say", "1 run with customer=ann.")
	p.Shows("tbody", "(returns)")

	s.do("POST", "actors/parcel/ann0/offers/lost", "true")
	s.until("offers", `"lost"`)
	p.Go(s.url + "/ui/actors/parcel/ann0")
	p.Click("button", "Purge…")
	p.Shows("dialog", "It does not undo these steps: ")
	p.Shows("dialog", "It drops these unused events: lost")
}
