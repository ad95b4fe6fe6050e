package main

import (
	"strconv"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/engine/report"
	"github.com/pawl-go/pawl/internal/httpapi/v1/client"
)

func (c *cli) indexesCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "indexes", Short: "List the cells by which actors can be found", Args: args(0, 0)}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return showReport(c, cmd, "/v1/indexes", nil, func(l *list, all *report.Indexes) {
			l.head, l.empty = []string{"TYPE", "CELL", "ACTORS", "STATUS"}, "no cell has an index"
			for _, x := range all.Items {
				status := "ready"
				if x.Building {
					status = "building"
				}
				l.add(x, x.Type+"."+x.Cell, "", x.Type, x.Cell, strconv.Itoa(x.Actors), status)
			}
		})
	}
	return c.watchable(cmd)
}

func (c *cli) actorsCount() *cobra.Command {
	cmd := &cobra.Command{
		Use: "count TYPE CELL[=VALUE]", Short: "Count actors by the values of an indexed cell", Args: args(2, 2), ValidArgsFunction: c.completeType,
		Example: `  pawl actors count Order status
  pawl actors count Order amount=1000..`,
	}
	most := cmd.Flags().Int("limit", 100, "maximum number of rows; 0: all")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.with(cmd, func(cl *client.Client) error {
			return c.watched(cmd.Context(), func() (*list, error) {
				l := &list{head: []string{"VALUE", "ACTORS"}, empty: "there is no such " + args[0]}
				for t, err := range cl.CountActors(cmd.Context(), args[0], args[1], *most) {
					if err != nil {
						return nil, err
					}
					l.add(t, string(t.Value), "", brief(t.Value, 60), strconv.Itoa(t.Count))
				}
				return l.first(*most), nil
			})
		})
	}
	return c.watchable(cmd)
}
