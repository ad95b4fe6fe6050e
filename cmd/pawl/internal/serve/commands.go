// Package serve has the commands that run an engine or an application: pawl serve, run, dev and
// embed.
package serve

import (
	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
)

type commands struct{ *cli.CLI }

// Commands returns the commands of this package.
func Commands(shared *cli.CLI) []*cobra.Command {
	c := &commands{shared}
	return []*cobra.Command{c.runCommand(), c.serveCommand(), c.devCommand(), c.embedCommand()}
}
