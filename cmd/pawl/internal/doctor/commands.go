// Package doctor has the commands that examine and repair an installation: pawl doctor, ready and
// hosts.
package doctor

import (
	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
)

type commands struct{ *cli.CLI }

// Commands returns the commands of this package.
func Commands(shared *cli.CLI) []*cobra.Command {
	c := &commands{shared}
	return []*cobra.Command{c.doctorCommand(), c.readyCommand(), c.hostsCommand(), cli.Ignoring(c.acceptLossCommand(), "token-file")}
}
