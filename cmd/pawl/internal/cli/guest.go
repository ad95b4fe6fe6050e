package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/internal/server/member"
	"github.com/pawl-go/pawl/internal/sys/inlet"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// guestPatience is how long a command waits for a leader: longer than a take-over lasts.
const guestPatience = 10 * time.Second

// SharedAdvice says what to do when an application on other systems does not answer.
const SharedAdvice = "start the application. If it is already running, its servers are not answering: run pawl doctor on them, and fix what it finds"

// Shared reports whether a name is the URL of an engine on other systems, such as kafka://.
// No /v1 answers at its addresses.
func Shared(name string) bool {
	scheme, _, ok := strings.Cut(name, ":")
	return ok && engine.Registered(scheme) && !slices.Contains([]string{"local", "pawl", "pawl+unix"}, scheme)
}

// Join adds a worker that hosts nothing to an application, for its /v1.
func Join(ctx context.Context, eng engine.Engine, app string, log *slog.Logger) (*member.Member, error) {
	m, err := member.New(eng, member.Config{Worker: dispatch.Config{Logger: log}, API: v1.Config{App: app}})
	if err != nil {
		return nil, err
	}
	return m, m.Join(ctx)
}

// GuestOptions returns the options with which a command opens an engine that another process keeps.
func (c *CLI) GuestOptions() engine.Options {
	return engine.Options{App: cmp.Or(c.App, c.Getenv("PAWL_APP"), "main"), Logger: slog.New(slog.DiscardHandler), Guest: true}
}

// visit joins a shared engine for the time of a command, and returns a client of the /v1 in
// this process.
func (c *CLI) visit(ctx context.Context, engineURL string) (*client.Client, error) {
	ctx, cancel := context.WithTimeout(ctx, guestPatience)
	defer cancel()
	o := c.GuestOptions()
	eng, err := engine.Open(ctx, engineURL, o)
	if _, isOfKey := errors.AsType[*encryption.KeyError](err); isOfKey {
		return nil, Usagef("%v", err)
	}
	if err != nil {
		return nil, &Failure{
			Exit: v1.ExitNobody, Text: fmt.Sprintf("the application %q is not reachable: %v", o.App, err),
			Next: SharedAdvice + ", or name another one with --app NAME or PAWL_APP",
		}
	}
	m, err := Join(ctx, eng, o.App, o.Logger)
	if err != nil {
		_ = eng.Close()
		return nil, err
	}
	c.Guest = m.Name
	pipes := inlet.New(&net.UnixAddr{Net: "unix", Name: "pipes"})
	server := v1.Serve(pipes, m.API, web.Config{Logger: o.Logger})
	cl := client.Over(engineURL, pipes.Dial, func() {
		_ = server.Close()
		Leave(m)
		_ = eng.Close() // the command has its answer
	})
	cl.User = c.systemUser()
	return cl, nil
}

// Leave closes a worker that hosts nothing. It does not wait long for a leader: without
// one the worker counts as failed, which repeats no work.
func Leave(m *member.Member) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = m.Close(ctx)
}
