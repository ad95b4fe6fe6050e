package main

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
	"github.com/pawl-go/pawl/internal/httpapi/v1"
	"github.com/pawl-go/pawl/internal/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/httpapi/web"
	"github.com/pawl-go/pawl/internal/member"
	"github.com/pawl-go/pawl/internal/sys/inlet"
)

// guestPatience is how long a command waits for a keeper: longer than a take-over lasts.
const guestPatience = 10 * time.Second

// shared reports whether a name is the URL of an engine on other systems, such as kafka://.
// No /v1 answers at its addresses.
func shared(name string) bool {
	scheme, _, ok := strings.Cut(name, ":")
	return ok && engine.Registered(scheme) && !slices.Contains([]string{"local", "pawl", "pawl+unix"}, scheme)
}

// join adds a component that hosts nothing to an application, for its /v1.
func join(ctx context.Context, eng engine.Engine, app string, log *slog.Logger) (*member.Member, error) {
	m, err := member.New(eng, member.Config{Component: dispatch.Config{Logger: log}, API: v1.Config{App: app}})
	if err != nil {
		return nil, err
	}
	return m, m.Join(ctx)
}

func (c *cli) guestOptions() engine.Options {
	return engine.Options{App: cmp.Or(c.app, c.getenv("PAWL_APP"), "main"), Logger: slog.New(slog.DiscardHandler), Guest: true}
}

// visit joins a shared engine for the time of a command, and returns a client of the /v1 in
// this process.
func (c *cli) visit(ctx context.Context, engineURL string) (*client.Client, error) {
	ctx, cancel := context.WithTimeout(ctx, guestPatience)
	defer cancel()
	o := c.guestOptions()
	eng, err := engine.Open(ctx, engineURL, o)
	if err != nil {
		return nil, &failure{
			exit: v1.ExitNobody, text: fmt.Sprintf("the application %q is not reachable: %v", o.App, err),
			next: "start it, or name another one with --app NAME or PAWL_APP",
		}
	}
	m, err := join(ctx, eng, o.App, o.Logger)
	if err != nil {
		_ = eng.Close()
		return nil, err
	}
	c.guest = m.Name
	pipes := inlet.New(&net.UnixAddr{Net: "unix", Name: "pipes"})
	server := v1.Serve(pipes, m.API, web.Config{Logger: o.Logger})
	return client.Over(engineURL, pipes.Dial, func() {
		_ = server.Close()
		leave(m)
		_ = eng.Close() // the command has its answer
	}), nil
}

// leave closes a component that hosts nothing. It does not wait long for a keeper: without
// one the component counts as failed, which repeats no work.
func leave(m *member.Member) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = m.Close(ctx)
}
