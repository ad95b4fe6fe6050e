//go:build systems

package main

import (
	"context"
	"fmt"
	"log/slog"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/httpapi/v1"
	"github.com/pawl-go/pawl/internal/testkit/rig"
)

const treaty pawl.Workflow[pawl.None, string] = "treaty"

// treaties has runs with a large result of an action, which they return after an event.
type treaties struct {
	t       *testing.T
	started int
}

var treatyText = strings.Repeat("The ship shall sail. ", 2000)

// work ends the run that waits, starts the next run, and reads the results of all ended runs.
func (c *treaties) work(url string) {
	t := c.t
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	defer app.Close()
	drafted := make(chan bool, 100)
	pawl.RegisterWorkflow(app, treaty, func(ctx context.Context, _ pawl.None) (string, error) {
		text, err := pawl.Act(ctx, "draft", func(context.Context) (string, error) {
			drafted <- true
			return treatyText, nil
		})
		if err == nil {
			_, err = pawl.Receive[bool](ctx, "signed", pawl.Within(time.Hour))
		}
		return text, err
	})
	succeeds(t, app.Start(t.Context()))
	ctx := app.Context(t.Context())
	for n := range c.started {
		if n == c.started-1 {
			succeeds(t, pawl.Offer(ctx, treaty.Ref(fmt.Sprint(n)), "signed", true))
		}
		if text, err := treaty.Start(ctx, fmt.Sprint(n), pawl.None{}).Wait(ctx); text != treatyText || len(drafted) > 0 {
			t.Fatalf("treaty %d has %d bytes, and %d were drafted again: %v", n, len(text), len(drafted), err)
		}
	}
	succeeds(t, treaty.Start(ctx, fmt.Sprint(c.started), pawl.None{}).Err())
	listsRuns(t, "pawl", url, "waiting", []string{fmt.Sprint("treaty/", c.started)})
	c.started++
}

// Large results stay as 0.8 reads them, until the format is raised. Afterwards they are in blob files, and in backups.
func TestRollBackOfPayloads(t *testing.T) {
	t.Parallel()
	dir, older, c := t.TempDir(), rig.Released(t, "cda0bb5d"), &treaties{t: t}
	serve := func(program, data string, end func(*rig.Process), do func(url string)) (blobFiles int) {
		server, url := serveWith(t, program, "--data", filepath.Join(dir, data))
		do(url)
		end(server)
		names, _ := filepath.Glob(filepath.Join(dir, data, "state", "*.blob"))
		return len(names)
	}
	serve(older, "data", terminate, c.work)
	for name, end := range endings {
		if n := serve("pawl", "data", end, c.work); n > 0 {
			t.Errorf("data of 0.8 have %d blob files", n)
		}
		t.Log("0.8 takes over from the", name)
		serve(older, "data", terminate, c.work)
	}
	if n := serve("pawl", "data", terminate, func(url string) {
		prints(t, v1.ExitDone, "raised", "raise-format", "--yes", "--app", "orders", "--engine", url)
		c.work(url)
		c.work(url)
	}); n == 0 {
		t.Error("data of the raised format have no blob file")
	}
	serve("pawl", "data", terminate, func(url string) { prints(t, v1.ExitDone, "orders", "backup", dir+"/backup", "--engine", url) })
	prints(t, v1.ExitDone, "", "restore", dir+"/backup", "--to", "local:"+dir+"/restored")
	serve("pawl", "restored", terminate, c.work)
}

// The pointers to large results have heads, the indexes of the journal have checksums, and a backup has its runs in the order of time.
func TestRollBackOfPayloadsTo09(t *testing.T) {
	t.Parallel()
	dir, older, c := t.TempDir(), rig.Released(t, "c8eb7493"), &treaties{t: t}
	for _, program := range []string{"pawl", "pawl", "pawl", older, older, "pawl"} {
		server, url := serveWith(t, program, "--data", dir+"/data")
		if c.work(url); c.started == 6 {
			prints(t, v1.ExitDone, "orders", "backup", dir+"/backup", "--engine", url)
		}
		terminate(server)
	}
	if out, err := exec.CommandContext(t.Context(), older, "restore", dir+"/backup", "--to", "local:"+dir+"/restored").CombinedOutput(); err != nil {
		t.Fatalf("0.9 does not restore the backup: %v: %s", err, out)
	}
	_, url := serveWith(t, older, "--data", dir+"/restored")
	c.work(url)
}
