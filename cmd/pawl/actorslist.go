package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

// actorListing has the flags of pawl actors ls.
type actorListing struct {
	most          int
	prefix, state string
	where, fields []string
	descending    bool
}

func (c *commands) actorsList() *cobra.Command {
	var f actorListing
	ls := &cobra.Command{Use: "ls TYPE", Short: "List the actors of a type that have state or pending requests", Args: cli.Args(1, 1), ValidArgsFunction: c.CompleteType}
	ls.Flags().IntVar(&f.most, "limit", 100, "maximum number of rows; 0: all")
	ls.Flags().StringVar(&f.prefix, "prefix", "", "only actors whose ids start with this text")
	ls.Flags().StringVar(&f.state, "state", "", "only actors in this state: busy, parked or paused")
	ls.Flags().StringArrayVar(&f.where, "where", nil,
		"find by an indexed durable field: FIELD=VALUE, or the range FIELD=FROM..BELOW; a value is JSON, or else a string; repeat it for several fields")
	ls.Flags().StringSliceVar(&f.fields, "fields", nil, "with --where, also show these durable fields, separated by commas")
	ls.Flags().BoolVar(&f.descending, "descending", false, "with --where, begin with the highest value")
	ls.RunE = func(cmd *cobra.Command, args []string) error {
		return c.With(cmd, func(cl *client.Client) error {
			if err := cli.KnownType(cmd.Context(), cl, args[0]); err != nil {
				return err
			}
			return c.Watched(cmd.Context(), func() (*cli.List, error) { return f.list(cmd.Context(), cl, args[0]) })
		})
	}
	return c.Watchable(ls)
}

func (f *actorListing) list(ctx context.Context, cl *client.Client, typ string) (*cli.List, error) {
	l := &cli.List{Head: []string{"ACTOR", "STATUS"}, Empty: "there is no " + typ}
	if where := strings.Join(f.where, " and "); where != "" {
		l.Head, l.Empty = append(l.Head, "VALUE"), l.Empty+" with "+where
	}
	for _, name := range f.fields {
		l.Head = append(l.Head, strings.ToUpper(name))
	}
	query := parameters{"type": typ, "prefix": f.prefix, "state": f.state, "fields": strings.Join(f.fields, ",")}
	if f.descending {
		query["descending"] = "true"
	}
	for a, err := range cl.FindActors(ctx, query, f.most, f.where...) {
		if err != nil {
			return nil, err
		}
		row := f.row(&a)
		l.Add(a, row[0], cli.Yellow, row[:len(l.Head)]...)
	}
	return l.First(f.most), nil
}

func (f *actorListing) row(a *v1.Actor) []string {
	row := []string{a.Type + "/" + a.ID, "", cli.Brief(a.Value, 60)}
	if a.Paused {
		row[1] = "paused"
	}
	for _, name := range f.fields {
		text := cli.Brief(a.Fields[name], 60)
		if long := a.FieldsLarge[name]; long != nil {
			text = fmt.Sprintf("(%d bytes)", long.Size)
		}
		row = append(row, text)
	}
	return row
}
