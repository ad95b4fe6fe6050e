package gosdk

import (
	"context"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func TestARetryTakesItsLockAgainIfTheRefusedStepHasTheNameOfTheCleanUp(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		var statements []string
		execute := func(_ context.Context, statement string) (string, error) {
			if statements = append(statements, statement); len(statements) == 2 {
				return "", errTokenExpired
			}
			return "", nil
		}
		run := startAsTaught(w, &outside{}, func(ctx context.Context, _ int) (string, error) {
			defer pawl.CleanUp(ctx, func(ctx context.Context) error {
				_, err := pawl.ActOn(ctx, "sql", execute, "unlock")
				return err
			})
			if _, err := pawl.ActOn(ctx, "lock", execute, "lock", pawl.RepeatStep); err != nil {
				return "", err
			}
			if _, err := pawl.ActOn(ctx, "sql", execute, "migrate"); err != nil {
				return "", pawl.Retry(err)
			}
			return "", nil
		})
		wantEnd(w, run, pawl.StatusDone)
		if got, want := strings.Join(statements, " "), "lock migrate unlock lock migrate unlock"; got != want {
			w.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestACorrectedRunTakesItsLockAgainIfTheNewStepHasTheNameOfTheCleanUp(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		var statements []string
		execute := func(_ context.Context, statement string) (string, error) {
			statements = append(statements, statement)
			return "", nil
		}
		release := func(hasBug bool) func(*pawl.App) {
			return withCode(func(ctx context.Context, _ int) (string, error) {
				defer pawl.CleanUp(ctx, func(ctx context.Context) error {
					_, err := pawl.ActOn(ctx, "sql", execute, "unlock")
					return err
				})
				if _, err := pawl.ActOn(ctx, "lock", execute, "lock", pawl.RepeatStep); err != nil {
					return "", err
				}
				if hasBug {
					panic("a typo")
				}
				return pawl.ActOn(ctx, "sql", execute, "migrate")
			})
		}
		run, _ := replace(w, release(true), release(false))
		resumeRun(w, run)
		wantEnd(w, run, pawl.StatusDone)
		if got, want := strings.Join(statements, " "), "lock unlock lock migrate unlock"; got != want {
			w.Errorf("got %q, want %q", got, want)
		}
	})
}
