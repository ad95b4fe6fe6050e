package main

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

const (
	kiosk      pawl.Workflow[string, string] = "kiosk"
	kioskChild pawl.Workflow[string, string] = "kioskChild"
)

// kiosks has runs that mail after a declined card, and then fail with only the text of the refusal.
type kiosks struct {
	isMended atomic.Bool  // the card pays
	fix      atomic.Value // the name of the correction that is deployed
}

func (s *kiosks) code(ctx context.Context, id string) (string, error) {
	if id == "parent" {
		return pawl.Delegate(ctx, "pay", kioskChild.Ref(id), kioskChild.Run, "child").Wait(ctx)
	}
	act := func(name string, succeeds bool) error {
		_, err := pawl.ActOn(ctx, name, func(context.Context, string) (bool, error) {
			if !succeeds {
				return false, pawl.Final(errors.New("declined"))
			}
			return true, nil
		}, id, pawl.KeepStep)
		return err
	}
	declined := act("charge", s.isMended.Load())
	if declined == nil {
		return "paid", nil
	}
	if err := act("mail", true); err != nil {
		return "", err
	}
	switch fix, _ := s.fix.Load().(string); {
	case fix == "result", fix == "patch" && pawl.Patched(ctx, "invoice"):
		return "invoiced", nil
	case fix == "error":
		return "", pawl.Final(errors.New("closed"))
	case fix == "step":
		_ = act("log", true)
	case id == "panics":
		panic("a bug")
	case id == "unregistered":
		return "", errors.New("pay: " + declined.Error())
	}
	return "", pawl.Final(errors.New("pay: " + declined.Error()))
}

func TestARedoThatWouldOnlyFailAgainIsRefused(t *testing.T) {
	t.Setenv("PAWL_APP", "orders")
	s, url := &kiosks{}, freshEngine(t)
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	t.Cleanup(func() { app.Close() })
	pawl.RegisterWorkflow(app, kiosk, s.code)
	pawl.RegisterWorkflow(app, kioskChild, s.code)
	succeeds(t, app.Start(t.Context()))
	stop := func(id string) {
		if _, err := kiosk.Start(app.Context(t.Context()), id, id).Wait(app.Context(t.Context())); err == nil {
			t.Fatalf("the run %s has succeeded", id)
		}
	}
	redo := func(id string, exit v1.Exit, text string, flags ...string) {
		t.Helper()
		prints(t, exit, text, append([]string{"--engine", url, "runs", "redo", "kiosk/" + id, "--yes"}, flags...)...)
	}
	for _, id := range []string{"flattened", "unregistered", "panics", "parent"} {
		stop(id)
		redo(id, v1.ExitDone, "it would stop with the same error", "--dry-run")
		redo(id, v1.ExitRefused, "would stop with the same error")
	}
	for _, fix := range []string{"result", "patch", "error", "step"} {
		s.fix.Store("")
		stop(fix)
		s.fix.Store(fix)
		redo(fix, v1.ExitDone, "is redone")
		comesToPrint(t, map[string]string{"error": "closed", "step": "log", "result": "invoiced", "patch": "invoiced"}[fix], "--engine", url, "runs", "show", "kiosk/"+fix)
	}
	s.fix.Store("")
	s.isMended.Store(true)
	redo("flattened", v1.ExitRefused, "failed step with --from 'charge#1'")
	redo("flattened", v1.ExitDone, "is redone", "--from", "charge#1")
	comesToPrint(t, `"paid"`, "--engine", url, "runs", "show", "kiosk/flattened")
}
