package main

import (
	"context"
	"log/slog"
	"path/filepath"
	"regexp"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// openLetters hosts a workflow that posts a letter, at most once, after its approval.
func openLetters(t *testing.T, url string, posted *atomic.Int32) outage {
	t.Setenv("PAWL_APP", "orders")
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	pawl.RegisterWorkflow(app, purchase, func(ctx context.Context, _ string) (string, error) {
		if _, err := pawl.Receive[bool](ctx, "approval"); err != nil {
			return "", err
		}
		post := func(context.Context) (string, error) { posted.Add(1); return "posted", nil }
		return pawl.Act(ctx, "post", post, pawl.AtMostOnce, pawl.Backoff{Timeout: time.Minute})
	})
	succeeds(t, app.Start(t.Context()))
	t.Cleanup(func() { app.Close() })
	return outage{&subscriptions{T: t, app: app, url: url}}
}

func TestARestoreAsksUnlessItIsAMove(t *testing.T) {
	var posted atomic.Int32
	s, backup := openLetters(t, freshEngine(t), &posted), t.TempDir()
	s.buy("ann", "")
	s.output("backup", backup)
	succeeds(t, s.app.Close())
	restoreAndApprove := func(flags ...string) {
		url := "local:" + filepath.Join(t.TempDir(), "data")
		prints(t, v1.ExitDone, "restored", append([]string{"restore", backup, "--to", url}, flags...)...)
		s = openLetters(t, url, &posted)
		succeeds(t, pawl.Offer(s.app.Context(t.Context()), purchase.Ref("ann"), "approval", true))
	}

	restoreAndApprove("--move")
	s.reaches("posted", "runs show purchase/ann")
	succeeds(t, s.app.Close())

	restoreAndApprove()
	s.reaches("between a backup and its restore", "runs show purchase/ann")
	seen := regexp.MustCompile(`--seen (\w+)`).FindStringSubmatch(s.output("runs", "settle", "purchase/ann"))
	if seen == nil || posted.Load() != 1 {
		t.Fatalf("the mark is %q, and %d letters are posted", seen, posted.Load())
	}
	s.output("runs", "settle", "purchase/ann", "post", "--seen", seen[1], "--new-key", "--yes")
	s.reaches("posted", "runs show purchase/ann")
}
