package main

import (
	"strconv"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

func (c *commands) indexesCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "indexes", Short: "List the indexes by which you can find actors", Args: cli.Args(0, 0)}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return showReport(c, cmd, "/v1/indexes", nil, func(l *cli.List, all *report.Indexes) {
			l.Head, l.Empty = []string{"TYPE", "FIELDS", "ACTORS", "STATUS"}, "no durable field has an index"
			for _, x := range all.Items {
				status := "ready"
				if x.Building {
					status = "building"
				}
				l.Add(x, x.Type+"."+x.Name, "", x.Type, x.Name, strconv.Itoa(x.Actors), status)
			}
		})
	}
	return c.Watchable(cmd)
}

func (c *commands) actorsCount() *cobra.Command {
	cmd := &cobra.Command{
		Use: "count TYPE FIELD[=VALUE]", Short: "Count actors by the values of an indexed field", Args: cli.Args(2, 2), ValidArgsFunction: c.CompleteType,
	}
	most := cmd.Flags().Int("limit", 100, "maximum number of rows; 0: all")
	where := cmd.Flags().StringArray("where", nil, "FIELD=VALUE, once for each condition of the index and each of its earlier fields")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.With(cmd, func(cl *client.Client) error {
			return c.Watched(cmd.Context(), func() (*cli.List, error) {
				l := &cli.List{Head: []string{"VALUE", "ACTORS"}, Empty: "there is no such " + args[0]}
				for t, err := range cl.CountActors(cmd.Context(), args[0], args[1], *most, *where...) {
					if err != nil {
						return nil, err
					}
					l.Add(t, string(t.Value), "", cli.Brief(t.Value, 60), strconv.Itoa(t.Count))
				}
				return l.First(*most), nil
			})
		})
	}
	return c.Watchable(cmd)
}
