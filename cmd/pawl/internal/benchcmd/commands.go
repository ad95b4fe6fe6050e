// Package benchcmd is pawl bench: the flags and the output of the benchmarks in package counter.
package benchcmd

import (
	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
)

type commands struct{ *cli.CLI }

// Commands returns the commands of this package.
func Commands(shared *cli.CLI) []*cobra.Command {
	c := &commands{shared}
	return []*cobra.Command{cli.Noun("bench", "Measure Pawl on this machine", c.benchCall(), c.benchServe())}
}
