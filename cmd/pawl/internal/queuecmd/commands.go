// Package queuecmd is pawl queue: it appends to, reads, checks and serves a persisted queue on its
// own.
package queuecmd

import (
	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
)

type commands struct{ *cli.CLI }

// Commands returns the commands of this package.
func Commands(shared *cli.CLI) []*cobra.Command {
	c := &commands{shared}
	return []*cobra.Command{c.queueCommand()}
}
