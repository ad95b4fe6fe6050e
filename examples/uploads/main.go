// Uploads keeps files of any size in an object store, and their names in actors. After any
// failure, no name lacks its object and no object stays without a name. See docs/guides/large-values.md.
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"

	"github.com/pawl-go/pawl"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	args := append(os.Args[1:], "", "")
	if err := run(ctx, args[0], pawl.Actor[*Document](args[1])); err != nil {
		fmt.Fprintln(os.Stderr, "uploads:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, command string, doc pawl.Ref[*Document]) (err error) {
	store, err := openBucket(os.Getenv("BUCKET"))
	if err != nil {
		return err
	}
	app, err := pawl.Open(ctx, cmp.Or(os.Getenv("PAWL_ENGINE"), "local:./data"), pawl.Config{App: "uploads"})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, app.Close()) }()
	register(app, store)
	if err := app.Start(ctx); err != nil {
		return err
	}
	switch ctx = app.Context(ctx); command {
	case "put":
		return upload(ctx, store, doc, os.Stdin)
	case "get":
		return download(ctx, store, doc, os.Stdout)
	case "rm":
		_, err := pawl.Call(ctx, doc, (*Document).Delete, pawl.None{})
		return err
	case "run":
		return app.Run(ctx)
	}
	return errors.New("usage: uploads put ID <FILE | get ID >FILE | rm ID | run")
}
