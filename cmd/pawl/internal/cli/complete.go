package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// CompleteTarget completes TYPE/ and METHOD from the running application.
func (c *CLI) CompleteTarget(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	var words []string
	for _, t := range c.typesNow(cmd.Context()) {
		if len(args) == 0 {
			words = append(words, t.Name+"/")
			continue
		}
		if a, err := ActorArg(args[0]); len(args) == 1 && err == nil && a.Type == t.Name {
			for _, m := range t.Methods {
				words = append(words, m.Name)
			}
		}
	}
	return words, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
}

// CompleteFlagActor completes the TYPE/ of a flag.
func (c *CLI) CompleteFlagActor(cmd *cobra.Command, _ []string, word string) ([]string, cobra.ShellCompDirective) {
	return c.CompleteTarget(cmd, nil, word)
}

// CompleteType completes the name of a type.
func (c *CLI) CompleteType(cmd *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
	var words []string
	for _, t := range c.typesNow(cmd.Context()) {
		words = append(words, t.Name)
	}
	return words, cobra.ShellCompDirectiveNoFileComp
}

// typesNow are the types of the running application; none if it cannot be asked.
func (c *CLI) typesNow(ctx context.Context) []v1.Type {
	cl, err := c.Connect(ctx)
	if err != nil {
		return nil
	}
	defer cl.Close()
	types, err := cl.Types(ctx)
	if err != nil {
		return nil
	}
	return types
}
