package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

func (c *commands) convertCommand() *cobra.Command {
	return &cobra.Command{
		Use: "convert TYPE", Short: "Convert the stored state of all actors of a type to its newest version", Args: cli.Args(1, 1),
		ValidArgsFunction: c.CompleteType,
		RunE: func(cmd *cobra.Command, args []string) error {
			return c.With(cmd, func(cl *client.Client) error {
				if err := cli.KnownType(cmd.Context(), cl, args[0]); err != nil {
					return err
				}
				all := conversion{Type: args[0]}
				if err := c.convertAll(cmd.Context(), cl, &all); err != nil {
					return err
				}
				return c.showConversion(&all)
			})
		},
	}
}

// conversion sums up the pages of pawl actors convert.
type conversion struct {
	Type         string   `json:"type"`
	Version      int      `json:"version"`
	Examined     int      `json:"examined"`
	Converted    int      `json:"converted"`
	Failed       int      `json:"failed"`
	OlderWorkers []string `json:"older_workers,omitempty"`
}

const (
	mostRefusalsShown = 20
	progressEvery     = 10 * time.Second // without a terminal
)

func (c *commands) convertAll(ctx context.Context, cl *client.Client, all *conversion) error {
	bar, told := c.Bar(), time.Now()
	defer bar.End()
	for in := (v1.Convert{Type: all.Type}); ; {
		page, err := cl.Convert(ctx, in)
		if err != nil {
			return err
		}
		if all.Version != 0 && page.Version != all.Version { // the pages so far say nothing about that version
			*all, in.Cursor = conversion{Type: all.Type}, ""
			continue
		}
		all.Version, all.Examined, all.Converted = page.Version, all.Examined+page.Examined, all.Converted+page.Converted
		all.OlderWorkers = slices.Compact(slices.Sorted(slices.Values(append(all.OlderWorkers, page.OlderWorkers...))))
		for _, id := range slices.Sorted(maps.Keys(page.Refused)) {
			if all.Failed++; all.Failed <= mostRefusalsShown {
				bar.End()
				fmt.Fprintln(c.Errs, cli.VisibleLines(fmt.Sprintf("%s/%s: %s", all.Type, id, page.Refused[id].Detail)))
			}
		}
		if in.Cursor = page.Next; in.Cursor == "" {
			return nil
		}
		bar.Count(fmt.Sprintf("converted %d of", all.Converted), int64(all.Examined))
		if bar.Out == nil && time.Since(told) >= progressEvery {
			fmt.Fprintf(c.Errs, "converted %d of %d so far\n", all.Converted, all.Examined)
			told = time.Now()
		}
	}
}

// showConversion fails unless the conversions can be deleted, so that a pipeline can rely on the exit code.
func (c *commands) showConversion(all *conversion) error {
	if c.Format == "" {
		fmt.Fprintf(c.Out, "converted %d of %d actors of %s to version %d\n", all.Converted, all.Examined, cli.Visible(all.Type), all.Version)
	} else if err := c.Show(&cli.List{All: all}); err != nil {
		return err
	}
	again := shell.Command("pawl actors convert", "", all.Type)
	switch {
	case all.Failed > 0:
		return &cli.Failure{
			Exit: v1.ExitFound,
			Text: fmt.Sprintf("%d actor(s) could not be converted, and are unchanged", all.Failed),
			Next: "Keep the conversions. Remove the causes above, and then run: " + again,
		}
	case len(all.OlderWorkers) > 0:
		return &cli.Failure{
			Exit: v1.ExitFound,
			Text: "workers with an older version may store further actors in that version: " + strings.Join(all.OlderWorkers, ", "),
			Next: "Keep the conversions. Stop those workers, and then run: " + again,
		}
	case c.Format == "":
		fmt.Fprintf(c.Out, "No actor has an older version. You can delete the conversions, if the type then declares version %d of its state.\n", all.Version)
	}
	return nil
}
