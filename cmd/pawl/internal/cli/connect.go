package cli

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

const (
	StandardData = "./data"
	StandardPort = "127.0.0.1:7070"

	// engineForms is how an application is named.
	engineForms = "--engine DIR, unix:PATH, http(s)://HOST:PORT or pawl://HOST:PORT"
)

// Connect finds the application.
func (c *CLI) Connect(ctx context.Context) (*client.Client, error) {
	switch named, env := c.Engine, c.Getenv("PAWL_ENGINE"); {
	case named != "":
		return c.open(ctx, named)
	case env != "":
		return c.open(ctx, env)
	}
	if _, err := os.Stat(filepath.Join(StandardData, v1.SocketName)); err == nil {
		return c.open(ctx, StandardData)
	}
	d := net.Dialer{Timeout: time.Second}
	if conn, err := d.DialContext(ctx, "tcp", StandardPort); err == nil {
		_ = conn.Close()
		return c.open(ctx, "http://"+StandardPort)
	}
	return nil, &Failure{
		Exit: v1.ExitNobody,
		Text: "no application found: no --engine, no PAWL_ENGINE, no " + StandardData + "/" + v1.SocketName +
			", and nothing listens on " + StandardPort,
		Next: "start the application here, or say where it is: " + engineForms,
	}
}

func (c *CLI) open(ctx context.Context, name string) (*client.Client, error) {
	if err := c.CheckAddress(name); err != nil {
		return nil, err
	}
	if Shared(name) {
		if c.TokenFile != "" {
			c.warnIgnored("token-file", "an engine on PostgreSQL or Kafka")
		}
		return c.visit(ctx, name)
	}
	if c.App != "" {
		c.warnIgnored("app", engine.Redact(name)+", which has one application")
	}
	cl, err := client.Open(name)
	if err != nil {
		return nil, &Failure{Exit: v1.ExitUsage, Text: err.Error()}
	}
	cl.User = c.systemUser()
	if cl.Token.Text == "" {
		cl.Token.Text = c.TokenOfEnvironment()
	}
	if c.TokenFile != "" {
		if err := cl.Token.Read(c.TokenFile); err != nil {
			return nil, Usagef("--token-file: %v", err)
		}
	}
	return cl, nil
}

// TokenOfEnvironment returns the value of PAWL_TOKEN.
func (c *CLI) TokenOfEnvironment() string { return strings.TrimSpace(c.Getenv("PAWL_TOKEN")) }

// ActorArg reads TYPE/ID: the first slash divides, so an id may have others.
// In the type %2F stands for a slash.
func ActorArg(text string) (engine.Actor, error) {
	a, err := AnyActorArg(text)
	if err == nil && a.ID == "" {
		err = Usagef("%q names no actor: the id is empty", text)
	}
	return a, err
}

// AnyActorArg is actorArg for commands that remove actors: earlier versions made some
// without an id.
func AnyActorArg(text string) (engine.Actor, error) {
	typ, id, ok := strings.Cut(text, "/")
	if !ok || typ == "" {
		return engine.Actor{}, Usagef("%q names no actor: write TYPE/ID, such as Account/alice", text)
	}
	typ = strings.NewReplacer("%2F", "/", "%2f", "/", "%25", "%").Replace(typ)
	return engine.Actor{Type: typ, ID: id}, nil
}

// KnownType returns an error if the application has no such type.
func KnownType(ctx context.Context, cl *client.Client, typ string) error {
	types, err := cl.Types(ctx)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(types, func(t v1.Type) bool { return t.Name == typ }) {
		return nil
	}
	return noType(typ, types)
}

func noType(typ string, types []v1.Type) *Failure {
	f := &Failure{Exit: v1.ExitNotFound, Text: "there is no type " + typ, Next: "pawl types lists them with their methods"}
	if near := nearestType(typ, types); near != "" {
		f.Text += ". Did you mean " + near + "?"
	} else if len(types) > 0 {
		f.Text += ": no worker hosts it, and nothing is recorded about it. The known types are " + strings.Join(namesOf(types), ", ")
	}
	return f
}

func namesOf(types []v1.Type) (names []string) {
	for _, t := range types {
		names = append(names, t.Name)
	}
	return names
}

// IsHosted reports whether a living worker hosts the type.
func IsHosted(typ string, types []v1.Type) bool {
	return slices.ContainsFunc(types, func(t v1.Type) bool { return t.Name == typ && len(t.Hosts) > 0 })
}

func nearestType(typ string, types []v1.Type) string { return v1.Nearest(typ, namesOf(types)) }

// Sendable warns on the standard error if no worker hosts the type of a request. The
// request then waits for one, as it would over Go or HTTP. An unknown name
// that looks misspelt is refused, unless anyway is set.
func (c *CLI) Sendable(ctx context.Context, cl *client.Client, typ string, anyway bool) error {
	types, err := cl.Types(ctx)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(types, func(t v1.Type) bool { return t.Name == typ })
	if IsHosted(typ, types) {
		return nil
	}
	if i < 0 && !anyway && nearestType(typ, types) != "" {
		f := noType(typ, types)
		f.Next = "pawl types lists the types with their methods. To send the request anyway, add --anyway: it then waits for a worker that hosts " + typ
		return f
	}
	fmt.Fprintf(c.Errs, "no worker hosts %s now: the request waits until one does\n", Visible(typ))
	return nil
}

// AnywayFlag adds the flag that sends a request although its type looks misspelt.
func AnywayFlag(cmd *cobra.Command, anyway *bool) {
	cmd.Flags().BoolVar(anyway, "anyway", false, "send the request even if the type is unknown and looks misspelled")
}

// With runs do with the application found.
func (c *CLI) With(cmd *cobra.Command, do func(*client.Client) error) error {
	cl, err := c.Connect(cmd.Context())
	if err != nil {
		return err
	}
	defer cl.Close()
	if cmd.Flags().Lookup("watch") != nil { // the command only shows a list
		c.AllowGaps(cl)
	}
	return do(cl)
}

// AllowGaps lets the views of a client leave out the shards that do not answer, and warns whenever those change.
func (c *CLI) AllowGaps(cl *client.Client) {
	last := new(atomic.Value)
	c.missing = last
	cl.OnGaps = func(shards string) {
		if last.Swap(shards) != shards {
			fmt.Fprintf(c.Errs, "pawl: this is incomplete, since these shards do not answer: %s\n", Visible(shards))
		}
	}
}

// HadGaps reports whether a command that has shown one view has left out a shard.
func (c *CLI) HadGaps() bool { return !c.watch && c.missing != nil && c.missing.Load() != nil }
