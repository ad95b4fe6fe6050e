package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/httpapi/v1"
	"github.com/pawl-go/pawl/internal/httpapi/v1/client"
)

const (
	standardData = "./data"
	standardPort = "127.0.0.1:7070"

	// engineForms is how an application is named.
	engineForms = "--engine DIR, unix:PATH, http(s)://HOST:PORT or pawl://HOST:PORT"
)

// connect finds the application.
func (c *cli) connect(ctx context.Context) (*client.Client, error) {
	switch named, env := c.engine, c.getenv("PAWL_ENGINE"); {
	case named != "":
		return c.open(ctx, named)
	case env != "":
		return c.open(ctx, env)
	}
	if _, err := os.Stat(filepath.Join(standardData, v1.SocketName)); err == nil {
		return c.open(ctx, standardData)
	}
	d := net.Dialer{Timeout: time.Second}
	if conn, err := d.DialContext(ctx, "tcp", standardPort); err == nil {
		_ = conn.Close()
		return c.open(ctx, "http://"+standardPort)
	}
	return nil, &failure{
		exit: v1.ExitNobody,
		text: "nobody reachable: no --engine, no PAWL_ENGINE, no " + standardData + "/" + v1.SocketName +
			", and nothing listens on " + standardPort,
		next: "start the application here, or say where it is: " + engineForms,
	}
}

func (c *cli) open(ctx context.Context, name string) (*client.Client, error) {
	if err := c.checkAddress(name); err != nil {
		return nil, err
	}
	if shared(name) {
		return c.visit(ctx, name)
	}
	cl, err := client.Open(name)
	if err != nil {
		return nil, &failure{exit: v1.ExitUsage, text: err.Error()}
	}
	if cl.Token.Text == "" {
		cl.Token.Text = strings.TrimSpace(c.getenv("PAWL_TOKEN"))
	}
	if c.tokenFile != "" {
		if err := cl.Token.Read(c.tokenFile); err != nil {
			return nil, usagef("--token-file: %v", err)
		}
	}
	return cl, nil
}

// actorArg reads TYPE/ID: the first slash divides, so an id may have others.
// In the type %2F stands for a slash.
func actorArg(text string) (engine.Actor, error) {
	a, err := anyActorArg(text)
	if err == nil && a.ID == "" {
		err = usagef("%q names no actor: the id is empty", text)
	}
	return a, err
}

// anyActorArg is actorArg for commands that remove actors: earlier versions made some
// without an id.
func anyActorArg(text string) (engine.Actor, error) {
	typ, id, ok := strings.Cut(text, "/")
	if !ok || typ == "" {
		return engine.Actor{}, usagef("%q names no actor: write TYPE/ID, such as Account/alice", text)
	}
	typ = strings.NewReplacer("%2F", "/", "%2f", "/", "%25", "%").Replace(typ)
	return engine.Actor{Type: typ, ID: id}, nil
}

// knownType returns an error if the application has no such type.
func knownType(ctx context.Context, cl *client.Client, typ string) error {
	types, err := cl.Types(ctx)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(types, func(t v1.Type) bool { return t.Name == typ }) {
		return nil
	}
	return noType(typ, types)
}

func noType(typ string, types []v1.Type) *failure {
	f := &failure{exit: v1.ExitNotFound, text: "there is no type " + typ, next: "pawl types lists them with their methods"}
	if near := nearestType(typ, types); near != "" {
		f.text += ". Did you mean " + near + "?"
	} else if len(types) > 0 {
		f.text += ": nobody hosts it, and nothing is recorded of it. There is " + strings.Join(namesOf(types), ", ")
	}
	return f
}

func namesOf(types []v1.Type) (names []string) {
	for _, t := range types {
		names = append(names, t.Name)
	}
	return names
}

// isHosted reports whether a living component hosts the type.
func isHosted(typ string, types []v1.Type) bool {
	return slices.ContainsFunc(types, func(t v1.Type) bool { return t.Name == typ && len(t.Hosts) > 0 })
}

func nearestType(typ string, types []v1.Type) string { return v1.Nearest(typ, namesOf(types)) }

// sendable warns on the standard error if no component hosts the type of a request. The
// request then waits for one, as it would over Go or HTTP. An unknown name
// that looks misspelt is refused, unless anyway is set.
func (c *cli) sendable(ctx context.Context, cl *client.Client, typ string, anyway bool) error {
	types, err := cl.Types(ctx)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(types, func(t v1.Type) bool { return t.Name == typ })
	if isHosted(typ, types) {
		return nil
	}
	if i < 0 && !anyway && nearestType(typ, types) != "" {
		f := noType(typ, types)
		f.next = "pawl types lists them with their methods; --anyway sends it, to wait for a component that hosts " + typ
		return f
	}
	fmt.Fprintf(c.errs, "nobody hosts %s now: it waits for a component that does\n", visible(typ))
	return nil
}

// anywayFlag adds the flag that sends a request although its type looks misspelt.
func anywayFlag(cmd *cobra.Command, anyway *bool) {
	cmd.Flags().BoolVar(anyway, "anyway", false, "send the request even if the type is unknown and looks misspelt")
}

// with runs do with the application found.
func (c *cli) with(cmd *cobra.Command, do func(*client.Client) error) error {
	cl, err := c.connect(cmd.Context())
	if err != nil {
		return err
	}
	defer cl.Close()
	return do(cl)
}
