package main

import (
	"context"
	"errors"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/backup"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

func (c *commands) auditCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "audit [TYPE[/ID]]", Short: "List the commands that operators gave, newest first", Args: cli.Args(0, 1), ValidArgsFunction: c.CompleteTarget,
	}
	var since, until string
	person := cmd.Flags().String("person", "", "only commands of this person: a name, or USER@HOST")
	action := cmd.Flags().String("action", "", "only commands of this kind, such as cancel or set-state")
	status := cmd.Flags().String("status", "", "only commands with these statuses, separated by commas: done, accepted, partial, failed, unknown")
	cli.MomentFlag(cmd, &since, "since", "only commands since this time, or since this long ago, such as 7d")
	cli.MomentFlag(cmd, &until, "until", "only commands before this time")
	most := cmd.Flags().Int("limit", 100, "maximum number of rows; 0: all")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		of, err := typeOrActorArg(args)
		if err != nil {
			return err
		}
		filter := map[string]string{"type": of.Type, "id": of.ID, "person": *person, "action": *action, "status": *status, "since": since, "until": until}
		maps.DeleteFunc(filter, func(_, value string) bool { return value == "" })
		return c.With(cmd, func(cl *client.Client) error {
			err := c.Watched(cmd.Context(), func() (*cli.List, error) { return actList(cl.Acts(cmd.Context(), filter, *most), *most) })
			if err == nil && c.HadGaps() { // a script that copies the trail must notice
				return &cli.Failure{Exit: v1.ExitNobody, Text: "the list may be incomplete", Next: "repeat the command when all shards answer"}
			}
			return err
		})
	}
	return c.Watchable(cmd)
}

var actColours = map[audit.Status]cli.Colour{audit.Partial: cli.Yellow, audit.Failed: cli.Red, audit.Unknown: cli.Yellow}

func actList(acts iter.Seq2[audit.Act, error], most int) (*cli.List, error) {
	l := &cli.List{Head: []string{"TIME", "PERSON", "ACTION", "OBJECT", "STATUS", "DETAILS"}, Empty: "no commands are recorded"}
	for a, err := range acts {
		if errors.Is(err, engine.ErrNotFound) {
			return nil, &cli.Failure{Exit: v1.ExitNotFound, Text: "the release of this server has no audit trail", Next: "upgrade it, or ask a server that is upgraded"}
		}
		if err != nil {
			return nil, err
		}
		l.Add(a, a.ID, actColours[a.Status], a.Time.Local().Format(time.DateTime), personText(&a), a.Action, a.Summary(), string(a.Status), detailsText(&a))
	}
	return l.First(most), nil
}

func personText(a *audit.Act) string {
	switch {
	case a.Verified:
		return a.Person
	case a.Person == "":
		return "(no name, " + a.Via + ")"
	}
	return a.Person + " (unverified)"
}

func detailsText(a *audit.Act) string {
	var parts []string
	if a.Code != "" {
		parts = append(parts, "error="+a.Code)
	}
	for _, name := range slices.Sorted(maps.Keys(a.Details)) {
		value := a.Details[name]
		if strings.ContainsAny(value, ` "`) {
			value = strconv.Quote(value)
		}
		parts = append(parts, name+"="+value)
	}
	return strings.Join(parts, " ")
}

// restoring returns the context for the import of a copy, which adds the restore to the audit trail of the new data.
func (c *commands) restoring(ctx context.Context, b *backup.Copy) context.Context {
	act := c.DirectAct("restore", map[string]string{"copy": b.Name})
	act.End(audit.Done, "", act.Time)
	return audit.WithImport(ctx, act)
}
