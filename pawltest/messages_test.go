package pawltest_test

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/messages"
	"github.com/pawl-go/pawl/pawltest"
)

// mailingOnce runs a workflow, and wants it to call its function send exactly once.
func mailingOnce(workflow func(ctx context.Context, send func()) error) func(*pawltest.World) {
	const welcome pawl.Workflow[pawl.None, pawl.None] = "welcome"
	return func(w *pawltest.World) {
		mails := 0
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, welcome, func(ctx context.Context, _ pawl.None) (pawl.None, error) {
				return pawl.None{}, workflow(ctx, func() { mails++ })
			})
		})
		if _, err := welcome.Start(w.Context(), "ann", pawl.None{}).Wait(w.Context()); err != nil || mails != 1 {
			w.Errorf("%d mails were sent, want 1 (error: %v)", mails, err)
		}
	}
}

// TestMessages compares the reports of Explore on the usual mistakes with internal/test/messages/pawltest.txt.
func TestMessages(t *testing.T) {
	golden := messages.Open(t, "pawltest")
	for situation, scenario := range map[string]func(*pawltest.World){
		"A method fails after an effect":                  failingAfter(),
		"A method writes to a store outside of an action": counting(incrOutside),
		"An actor has its state in an ordinary field":     plainField,
		"A method changes an ordinary field and fails":    using((*Quota).UseCarelessly, 5000, 11),
		"A workflow sends a mail outside of an action": mailingOnce(func(ctx context.Context, send func()) error {
			send()
			return pawl.Sleep(ctx, "pause", time.Second)
		}),
		"An action sends a mail without an idempotency key": mailingOnce(func(ctx context.Context, send func()) error {
			_, err := pawl.Act(ctx, "mail", func(context.Context) (pawl.None, error) {
				send()
				return pawl.None{}, nil
			})
			return err
		}),
	} {
		report, _ := pawltest.Summary(t, scenario)
		golden.Screen(situation, report)
	}
}
