// Package meshcmd is pawl mesh: it runs a node of the mesh, and shows the members and their
// traffic.
package meshcmd

import (
	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
)

type commands struct{ *cli.CLI }

// Commands returns the commands of this package.
func Commands(shared *cli.CLI) []*cobra.Command {
	c := &commands{shared}
	return []*cobra.Command{c.meshCommand()}
}
