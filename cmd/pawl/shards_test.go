//go:build systems

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/owner"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

const tenantOrder pawl.Workflow[int, int] = "order"

type tenantTill struct{ sum pawl.Value[int] }

func (*tenantTill) ActorType() string { return "Till" }

func (t *tenantTill) Add(ctx context.Context, n int) (int, error) {
	return t.sum.Update(ctx, func(had int) int { return had + n }), nil
}

func (*tenantTill) Refuse(context.Context, int) (int, error) {
	return 0, errors.New("the till is shut")
}

// An operator sees and changes the work of twelve tenants, which is in three shards.
func TestCommandsCoverAllShards(t *testing.T) {
	t.Parallel()
	const tenants = 12
	u := rig.Postgres(t, "").URL() + "?schema=shop&shards=3"
	addr := rig.Start(t, "server", nil, "pawl", "serve", "--app", "shop", "--engine", u, "--listen", "127.0.0.1:0").Line("/ui/ tcp=")
	build := func(version, step string) *pawl.App {
		app, err := pawl.Open(t.Context(), u+"&keeper=no", pawl.Config{App: "shop", Version: version, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { app.Close() })
		pawl.Register[tenantTill](app, pawl.Limited((*tenantTill).Add, pawl.Limit{Name: "bank", AtOnce: 2}))
		pawl.RegisterWorkflow(app, tenantOrder, func(ctx context.Context, n int) (int, error) {
			if _, err := pawl.ActOn(ctx, step, func(_ context.Context, n int) (int, error) { return n, nil }, n); err != nil {
				return 0, err
			}
			return pawl.Receive[int](ctx, "paid")
		})
		return app
	}
	app := build("v1", "reserve")
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	flags := " --app shop --engine " + u
	// shows waits until the output of a command has n matches of a pattern.
	shows := func(n int, pattern, line string) {
		t.Helper()
		eventually(t, func() error {
			out, _ := command(t, strings.Fields(line+flags)...)
			if got := len(regexp.MustCompile(pattern).FindAllString(out, -1)); got != n {
				return fmt.Errorf("pawl %s: %d times %q, want %d:\n%s", line, got, pattern, n, out)
			}
			return nil
		})
	}
	do := func(line string) {
		t.Helper()
		prints(t, v1.ExitDone, "", strings.Fields(line+flags)...)
	}

	shows(3, `shard \d: .*\n  keeper `, "ps")
	shows(3, `shard \d: 1, all up to date; the leader is \S`, "doctor")
	flags = " --engine http://" + addr // is quicker than joining the shards

	do("limits pause bank --anyway")
	for i := range tenants {
		do(fmt.Sprintf("tell Till/t%d:shut Refuse 1", i))
		do(fmt.Sprintf("tell Till/t%d:main Add 5", i))
		do(fmt.Sprintf("start order/t%d:1 1", i))
	}
	shows(tenants, `Till/t\d+:main +Add .*the limit bank: .*12 queued`, "invocations ls --status queued")
	shows(tenants, `"actor": "t\d+:main"`, "limits ls -o json")
	shows(1, `"held": 12,`, "waits -o json")
	do("limits unpause bank")
	shows(tenants, `outcome +Till/t\d+:main`, "events --after 0 --type Till")
	shows(1, `"parked": 12,\s+"causes": 1,`, "problems -o json")
	do("invocations skip --type Till --yes")
	shows(1, `"parked": 0,`, "problems -o json")

	shows(tenants, `t\d+:1 +paid`, "questions")
	shows(1, `"runs": 12,`, "releases -o json")
	if err := build("v2", "reserve").Check(t.Context()); err != nil {
		t.Errorf("the same code does not fit: %v", err)
	}
	if err := build("v3", "charge").Check(t.Context()); err == nil || !strings.Contains(err.Error(), "12 ") {
		t.Errorf("the check of code that no run fits: %v", err)
	}
	do("runs cancel --workflow order --yes")
	shows(tenants, `t\d+:1 +canceled`, "runs ls")
	shows(tenants, `"t\d+:1","canceled"`, "runs ls -o csv")
	inputs := 0
	for q := (pawl.Query{Limit: 5, Values: true}); inputs == 0 || q.Cursor != ""; {
		page, err := tenantOrder.Page(app.Context(t.Context()), q)
		if err != nil || len(page.Runs) == 0 || page.Runs[0].Input != 1 {
			t.Fatalf("%+v gives %+v, %v", q, page, err)
		}
		inputs, q.Cursor = inputs+len(page.Runs), page.Next
	}
	if inputs != tenants {
		t.Errorf("the pages have %d runs", inputs)
	}

	for i := range 3 {
		do(fmt.Sprintf("actors erase Till/t%d:main --yes", i))
	}
	shows(tenants-3, `t\d+:main`, "actors ls Till")
	shows(tenants-3, `Till/t\d+:main`, "invocations ls --method Add")

	response, err := owner.Client(nil).Get("http://" + addr + "/metrics") //nolint:noctx // the test has a time limit
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if text, _ := io.ReadAll(response.Body); strings.Count(string(text), "\npawl_shard_keeper{") != 3 {
		t.Errorf("the metrics lack a keeper:\n%s", text)
	}
}
