//go:build packages

package console_test

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

func trial(ctx context.Context, _ string) (int, error) {
	if err := pawl.Sleep(ctx, "trial", 72*time.Hour); err != nil {
		return 0, err
	}
	return pawl.Receive[int](ctx, "paid")
}

func TestWorkflowIsWoken(t *testing.T) {
	s := billing(t)
	s.do("POST", "workflows/trial/ann", `"ann@example.org"`)
	s.until("invocations/trial%2Fann", `"sleeps_until"`)
	p := s.open("runs")
	p.Shows("tbody", "sleeps until")
	p.Click("tbody a.row", "trial/ann")
	p.Shows(".side", "(trial)")
	picture(p, "workflow-sleeps")
	p.Click(".side a", "History")
	p.Shows(".say", "waiting on disk") // the sentence names the longest part, which the sleep is sure to become only while it lasts
	p.Go(s.url + "/ui/runs/trial/ann")
	p.Click(".top button", "Wake now")
	p.Click("dialog button", "Wake now")
	p.Shows(".side", "waits for paid")
	s.do("POST", "actors/trial/ann/offers/paid", "49")
	p.Shows(".say", "trial/ann is done")
	p.Click(".side a", "History")
	p.Shows(".facts", "sleep trial for")
	p.Shows(".facts", "received paid 49")
	picture(p, "workflow-story")
}

func TestWorkflowIsSaved(t *testing.T) {
	s := billing(t)
	s.do("POST", "workflows/trial/ann", `"ann@example.org"`)
	s.until("invocations/trial%2Fann", `"sleeps_until"`)
	p := s.open("invocations")
	p.Click("tbody a.row", "run")
	p.Shows(`.side a[download="trial-ann.json"]`, "Save for a replay")
	p.Wait(`(addEventListener("click", e => {
		if (!e.defaultPrevented) fetch(e.target.href).then(r => r.json()).then(run => window.saved = run)
		e.preventDefault()
	}), true)`)
	p.Click(".side a", "Save for a replay")
	p.Wait(`window.saved?.workflow === "trial"`)
}

func TestWorkflowIsRedone(t *testing.T) {
	s := billing(t)
	s.do("POST", "workflows/trial/ann", `"ann@example.org"`)
	s.until("invocations/trial%2Fann", `"sleeps_until"`)
	s.do("POST", "invocations/trial%2Fann/retry", "")
	p := s.open("invocations")
	p.Shows("tbody", "waits for paid")
	p.Click("tbody a.row", "run")
	p.Click(".run-steps button", "trial")
	p.Click(".opened button", "Redo from trial")
	p.Shows("dialog", "The sleep trial runs again.")
	picture(p, "workflow-redo")
	p.Click("dialog button", "Redo")
	p.Shows(".side", "(trial#2)")
}
