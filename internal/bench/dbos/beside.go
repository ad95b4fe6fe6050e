package main

import (
	"cmp"
	"context"
	"os"
	"strconv"

	"github.com/pawl-go/pawl/internal/devtools/rounds"
)

// pawl returns a side that runs the job with the command pawl, with client and actors in the process of the engine.
func (o *options) pawl(flags ...string) func(context.Context) (rounds.Figure, error) {
	flags = append(flags, "--job", o.job, "--clients", strconv.Itoa(o.clients), "--keys", strconv.Itoa(o.keys), "--depth", strconv.Itoa(o.depth),
		"--duration", o.duration.String(), "--ops", strconv.Itoa(o.ops), "--dir", cmp.Or(o.dir, os.TempDir()))
	return func(ctx context.Context) (rounds.Figure, error) { return rounds.OfCall(ctx, o.beside, flags...) }
}
