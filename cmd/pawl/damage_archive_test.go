//go:build systems

package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// This file has the application of TestDamage, and the books by which the test judges it.

const (
	briefScan pawl.Workflow[string, []byte] = "brief"   // its Keep is over when the damaged engine starts
	keptScan  pawl.Workflow[string, []byte] = "kept"    // its result and its id stay
	sleepScan pawl.Workflow[string, []byte] = "sleeper" // sleeps on disk, with a large result of an action
	waitScan  pawl.Workflow[string, []byte] = "waiter"  // waits on disk for an event, with such a result
	smallScan pawl.Workflow[string, []byte] = "small"   // sleeps on disk, and has nothing in a blob file
)

const scansOfEach, drawers = 6, 60

// noise returns the bytes that belong to a name. No compression hides them, so the test finds them in files.
func noise(name string, size int) []byte {
	b := make([]byte, size)
	_, _ = rand.NewChaCha8(sha256.Sum256([]byte(name))).Read(b)
	return b
}

func pageOf(run string) []byte { return noise("page of "+run, 20<<10) }

func resultOf(run string) []byte { return noise("result of "+run, 20<<10) }

// plainBytes is JSON, but stores byte slices as they are.
type plainBytes struct{}

func (plainBytes) ContentType() string { return "application/octet-stream" }

func (plainBytes) Marshal(v any) ([]byte, error) {
	if b, ok := v.([]byte); ok {
		return slices.Clone(b), nil
	}
	return json.Marshal(v)
}

func (plainBytes) Unmarshal(b []byte, v any) error {
	if to, ok := v.(*[]byte); ok {
		*to = slices.Clone(b)
		return nil
	}
	return json.Unmarshal(b, v)
}

// Drawer holds a sheet, and counts how often a sheet was put in.
type Drawer struct {
	sheet pawl.Value[[]byte]
	puts  pawl.Value[int]
}

func (d *Drawer) Put(ctx context.Context, sheet []byte) (int, error) {
	d.sheet.Set(ctx, sheet)
	return d.puts.Update(ctx, func(n int) int { return n + 1 }), nil
}

func (d *Drawer) Look(ctx context.Context, _ pawl.None) ([]byte, error) { return d.sheet.Get(ctx), nil }

func drawerName(n int) string { return fmt.Sprintf("%02d", n) }

func sheetOf(drawer string) []byte { return noise("sheet of "+drawer, 1500) }

// scanOffice is the world outside. It counts the scans of each run.
type scanOffice struct {
	keep time.Duration // of a brief scan; the sleeps end later

	mu    sync.Mutex
	scans map[string]int
}

func (o *scanOffice) clone() *scanOffice {
	o.mu.Lock()
	defer o.mu.Unlock()
	return &scanOffice{keep: o.keep, scans: maps.Clone(o.scans)}
}

func (o *scanOffice) count(run string, more int) int {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.scans[run] += more
	return o.scans[run]
}

func (o *scanOffice) scan(w pawl.Workflow[string, []byte]) func(context.Context, string) ([]byte, error) {
	return func(ctx context.Context, id string) ([]byte, error) {
		run := string(w) + "/" + id
		want := pageOf(run)
		if w == smallScan {
			want = want[:10]
		}
		page, err := pawl.Act(ctx, "scan", func(context.Context) ([]byte, error) {
			o.count(run, 1)
			return want, nil
		})
		switch {
		case err != nil:
		case w == sleepScan, w == smallScan:
			err = pawl.Sleep(ctx, "dry", o.keep+time.Second)
		case w == waitScan:
			_, err = pawl.Receive[bool](ctx, "signed", pawl.Within(24*time.Hour))
		default:
			_, err = pawl.Act(ctx, "file", func(context.Context) (bool, error) { return true, nil })
		}
		if err != nil || !slices.Equal(page, want) {
			return []byte("the page has changed"), err
		}
		return resultOf(run), nil
	}
}

func (o *scanOffice) open(t *testing.T, url string) (*pawl.App, context.Context) {
	ctx, stop := context.WithTimeout(t.Context(), rig.Patience)
	t.Cleanup(stop)
	app, err := pawl.Open(ctx, url, pawl.Config{App: "orders", Codec: plainBytes{}, Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	t.Cleanup(func() { app.Close() })
	pawl.Register[Drawer](app)
	pawl.RegisterWorkflow(app, briefScan, o.scan(briefScan), pawl.Keep(o.keep))
	for _, w := range []pawl.Workflow[string, []byte]{keptScan, sleepScan, waitScan, smallScan} {
		pawl.RegisterWorkflow(app, w, o.scan(w))
	}
	succeeds(t, app.Start(ctx))
	return app, app.Context(ctx)
}

// fill does the work whose results must survive. It returns the time at which the first Keep ends.
func (o *scanOffice) fill(t *testing.T, url string) (firstLapse time.Time) {
	app, ctx := o.open(t, url)
	defer app.Close()
	put := func(id string, sheet []byte) {
		_, err := pawl.Call(ctx, pawl.Actor[*Drawer](id), (*Drawer).Put, sheet, pawl.Key("first"))
		succeeds(t, err)
	}
	firstLapse = time.Now().Add(o.keep) //nolint:forbidigo // the times of Keep are real
	for n := range scansOfEach {
		for _, w := range []pawl.Workflow[string, []byte]{briefScan, keptScan} {
			_, err := w.Start(ctx, fmt.Sprint(n), fmt.Sprint(n)).Wait(ctx)
			succeeds(t, err)
		}
	}
	for n := range scansOfEach {
		for _, w := range []pawl.Workflow[string, []byte]{sleepScan, waitScan, smallScan} {
			succeeds(t, w.Start(ctx, fmt.Sprint(n), fmt.Sprint(n)).Err())
			eventually(t, func() error { return errorUnless(o.count(fmt.Sprint(w, "/", n), 0) == 1, "a run has not begun") })
		}
	}
	write := func(kib int) {
		for n := range kib / 40 { // the journal has the argument and the state
			_, err := pawl.Call(ctx, pawl.Actor[*Drawer]("spare"), (*Drawer).Put, noise(fmt.Sprint(n), 20<<10))
			succeeds(t, err)
		}
	}
	write(1600) // pushes the runs out of the journal, and into the history
	for n := range drawers {
		put(drawerName(n), sheetOf(drawerName(n)))
	}
	write(300) // makes a checkpoint due
	return firstLapse
}

func errorUnless(holds bool, text string) error {
	if holds {
		return nil
	}
	return errors.New(text)
}

// audit asks for all that fill has left, wakes the runs, and does new work. A wrong value and a repeated effect fail the test.
// It returns the errors by the name of the run or the actor. Explain returns the text that pawl problems has for a name, or "".
func (o *scanOffice) audit(t *testing.T, url string, explain func(name string) string) (failed map[string]string) {
	app, ctx := o.open(t, url)
	defer app.Close()
	failed = map[string]string{}
	// ask repeats a request until it has an answer, or pawl problems names the reason.
	ask := func(name string, request func(context.Context) (isRight bool, _ error)) {
		eventually(t, func() error {
			ctx, stop := context.WithTimeout(ctx, time.Second)
			defer stop()
			isRight, err := request(ctx)
			switch {
			case err == nil && !isRight:
				t.Fatalf("%s has another value than was acknowledged", name)
			case err == nil:
			case ctx.Err() == nil:
				failed[name] = err.Error()
			case explain(name) != "":
				failed[name] = explain(name)
			default:
				return fmt.Errorf("%s neither answers nor is a problem: %w", name, err)
			}
			return nil
		})
	}
	finish := func(w pawl.Workflow[string, []byte], id string) {
		run := string(w) + "/" + id
		ask(run, func(ctx context.Context) (bool, error) {
			result, err := w.Start(ctx, id, id).Wait(ctx)
			return slices.Equal(result, resultOf(run)), err
		})
		if n := o.count(run, 0); n > 1 && w != briefScan {
			t.Errorf("%s was scanned %d times", run, n)
		}
	}
	for n := range scansOfEach {
		ask(fmt.Sprint("waiter/", n), func(ctx context.Context) (bool, error) {
			return true, pawl.Offer(ctx, waitScan.Ref(fmt.Sprint(n)), "signed", true, pawl.Key("once"))
		})
	}
	for n := range scansOfEach {
		for _, w := range []pawl.Workflow[string, []byte]{smallScan, sleepScan, waitScan, keptScan} {
			finish(w, fmt.Sprint(n))
		}
		run := fmt.Sprint("brief/", n)
		eventually(t, func() error {
			finish(briefScan, fmt.Sprint(n))
			return errorUnless(o.count(run, 0) > 1 || failed[run] != "", run+" keeps its id beyond its Keep")
		})
	}
	finish(keptScan, "new")
	for n := range drawers {
		id := drawerName(n)
		ask("Drawer/"+id, func(ctx context.Context) (bool, error) {
			puts, err := pawl.Call(ctx, pawl.Actor[*Drawer](id), (*Drawer).Put, sheetOf(id), pawl.Key("first"))
			if err != nil {
				return false, err
			}
			sheet, err := pawl.Call(ctx, pawl.Actor[*Drawer](id), (*Drawer).Look, pawl.None{})
			return puts == 1 && slices.Equal(sheet, sheetOf(id)), err
		})
	}
	return failed
}

// explainer returns the function that audit needs for an engine.
func explainer(t *testing.T, url string) func(name string) string {
	return func(name string) string {
		out, _ := command(t, "problems", "--app", "orders", "--engine", url)
		if namesManyActors := strings.Count(out, "Drawer/") > 20; strings.Contains(out, name) || namesManyActors && strings.HasPrefix(name, "Drawer/") {
			return out
		}
		return ""
	}
}
