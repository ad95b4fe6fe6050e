//go:build packages

package sdk

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// heir has the continuations of the archive in testdata/continuations, as do the programs heir of the other languages.
type heir struct{}

func (*heir) ActorType() string { return "Desk" }

func textOf(r pawl.Result[string]) string {
	if r.Err != nil {
		return string(engine.CodeOf(r.Err))
	}
	return r.Value
}

func (*heir) Heard(ctx context.Context, news pawl.Result[string]) (string, error) {
	if news.Value == "again" && pawl.Attempt(ctx) == 1 {
		return "", pawl.Retry(errors.New("busy"))
	}
	return textOf(news), nil
}

func (*heir) Plain(_ context.Context, news pawl.Result[string]) (string, error) { return news.Get() }

func (*heir) Won(_ context.Context, first pawl.Result[string]) (string, error) {
	return first.Name + "=" + textOf(first), nil
}

func (*heir) Gathered(_ context.Context, results []pawl.Result[string]) (string, error) {
	var texts []string
	for _, r := range results {
		texts = append(texts, r.Name+"="+textOf(r))
	}
	return strings.Join(texts, " "), nil
}

// carelessHeir is a release that no longer takes the answers.
type carelessHeir struct{}

func (*carelessHeir) ActorType() string                                { return "Desk" }
func (*carelessHeir) Heard(context.Context, string) (string, error)    { return "", nil }
func (*carelessHeir) Gathered(context.Context, string) (string, error) { return "", nil }

// withContinuations calls use with an application on the archive, which is not started, its socket, and the id of each case.
func withContinuations(t *testing.T, use func(t *testing.T, app *pawl.App, socket string, ids map[string]string)) {
	rig.EachGolden(t, "testdata/continuations", "", nil, func(t *testing.T, archive string) {
		dir, err := os.MkdirTemp("", "pawl") //nolint:usetesting // a socket's path is short
		defer os.RemoveAll(dir)
		var ids map[string]string
		text, readErr := os.ReadFile(archive + "/ids.json")
		if err = errors.Join(err, readErr, json.Unmarshal(text, &ids), os.Rename(archive+"/data", dir+"/data")); err != nil {
			t.Fatal(err)
		}
		app, err := pawl.Open(t.Context(), "local:"+dir+"/data?durability=process", pawl.Config{App: "main", Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		defer app.Close()
		use(t, app, "unix:"+dir+"/data/pawl.sock", ids)
	})
}

// No SDK can make a continuation any more, and each must still call those that a release has stored.
func TestStoredContinuations(t *testing.T) {
	t.Parallel()
	for language, host := range map[string]func(t *testing.T) []string{
		"go":     nil,
		"node":   func(*testing.T) []string { return []string{"node", "testdata/heir.mjs"} },
		"python": func(t *testing.T) []string { return []string{rig.Python(t), "testdata/heir.py"} },
		"java":   func(t *testing.T) []string { return append(rig.Java(t, "testdata"), "Heir") },
	} {
		inParallel(t, language, func(t *testing.T) {
			withContinuations(t, func(t *testing.T, app *pawl.App, socket string, ids map[string]string) {
				if host == nil {
					pawl.Register[heir](app)
				}
				if err := app.Start(t.Context()); err != nil {
					t.Fatal(err)
				}
				if host != nil {
					command := host(t)
					rig.Start(t, language, append(sources(t), "PAWL_ENGINE="+socket), command[0], command[1:]...).Line("hosting")
				}
				finishContinuations(t, app, ids, language == "node")
			})
		})
	}
}

func finishContinuations(t *testing.T, app *pawl.App, ids map[string]string, needsSchemas bool) {
	ctx := app.Context(t.Context())
	errs := []error{
		app.Admin().Resume(ctx, ids["parked"]),
		pawl.Attach[string](ctx, ids["canceled"]).Cancel(ctx, "enough"),
		pawl.Attach[string](ctx, ids["all-canceled"]).Cancel(ctx, "enough"),
	}
	for id, news := range map[string]string{
		"answered": "yes", "retried": "again", "plain": "bare", "labeled": "parsed", "unparsed": "raw",
		"all": "own", "all:open": "late", "any": "first", "any-child:open": "quick",
	} {
		errs = append(errs, pawl.Answer(ctx, pawl.Actor[*heir](id), "news", news))
	}
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
	for id, want := range map[string]string{
		"answered": "yes", "retried": "again", "parked": "kept", "expired": "expired", "canceled": "canceled", "plain": "bare", "labeled": "parsed",
		"all": "done=early open=late news=own", "all-canceled": "done=early open=canceled news=canceled",
		"any": "news=first", "any:open": "canceled", "any-child": "open=quick",
	} {
		if got, err := pawl.Attach[string](ctx, ids[id]).Wait(ctx); got != want {
			t.Errorf("%s: got %q, %v; want %q", id, got, err, want)
		}
	}
	// TypeScript has marked the steps that must not get an answer without their schema.
	if _, err := pawl.Attach[string](ctx, ids["unparsed"]).Wait(ctx); needsSchemas != errors.Is(err, pawl.ErrParked) {
		t.Errorf("unparsed: %v", err)
	}
}

func TestCheckKnowsStoredContinuations(t *testing.T) {
	t.Parallel()
	withContinuations(t, func(t *testing.T, app *pawl.App, _ string, _ map[string]string) {
		pawl.Register[carelessHeir](app)
		err := app.Check(t.Context())
		for _, want := range []string{"Desk.Heard must take a pawl.Result", "Desk.Gathered must take a slice of pawl.Result", "Desk.Won is gone"} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%v lacks %q", err, want)
			}
		}
	})
}
