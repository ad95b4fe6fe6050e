package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

func (c *commands) psCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "ps", Short: "List the workers, the types that they host, and the engine's totals", Args: cli.Args(0, 0),
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return c.With(cmd, func(cl *client.Client) error {
			return c.Watched(cmd.Context(), func() (*cli.List, error) {
				comps, err := cl.Workers(cmd.Context())
				if err != nil {
					return nil, err
				}
				comps.Items = slices.DeleteFunc(comps.Items, func(m v1.Worker) bool { return m.Name == c.Guest })
				l := &cli.List{Head: []string{"WORKER", "SESSION", "UP", "LIVE", "TYPES", "VERSION"}, All: comps, Empty: "no worker has joined"}
				for _, m := range comps.Items {
					l.Add(m, m.Name, "", m.Name, strconv.FormatUint(m.Session, 10), cli.Ago(m.Joined), strconv.Itoa(m.Live),
						strings.Join(m.Types, ", "), m.Version)
				}
				e := comps.Engine
				l.Note = fmt.Sprintf("%d in the flow, %d scheduled, %d parked, %d reminders, %d paused; journal %s, durability %s",
					e.InFlow, e.Scheduled, e.Parked, e.Reminders, e.Paused, cli.BytesText(e.JournalBytes), e.Durability)
				l.Note += leadersText(&comps)
				if relayed := cli.RelayedText(comps.Items); relayed != "" {
					l.Note += "\n" + relayed
				}
				return l, nil
			})
		})
	}
	return c.Watchable(cmd)
}

// leadersText has a line for the leader and for each candidate, below the line of their shard if there are several.
func leadersText(comps *v1.Workers) string {
	var b strings.Builder
	indent := ""
	for shard := range max(len(comps.Shards), 1) {
		if len(comps.Shards) > 0 {
			if s := comps.Shards[shard]; s.Missing {
				fmt.Fprintf(&b, "\nshard %d: does not answer", shard)
			} else {
				fmt.Fprintf(&b, "\nshard %d: %d in the flow, %d parked; journal %s", shard, s.InFlow, s.Parked, cli.BytesText(s.JournalBytes))
			}
			indent = "  "
		}
		for _, k := range v1.OfShard(comps.Leaders, shard) {
			b.WriteString("\n" + indent + cli.LeaderText(k))
		}
	}
	return b.String()
}

func (c *commands) typesCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "types", Short: "List the workflows, and the actor types with their methods", Args: cli.Args(0, 0)}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return c.With(cmd, func(cl *client.Client) error {
			return c.Watched(cmd.Context(), func() (*cli.List, error) {
				types, err := cl.Types(cmd.Context())
				if err != nil {
					return nil, err
				}
				l := &cli.List{Head: []string{"TYPE", "METHODS", "HOSTED BY", "VERSIONS"}, Empty: "there are no types"}
				for _, t := range types {
					var methods []string
					for _, m := range t.Methods {
						if m.ReadOnly {
							m.Name += " (read-only)"
						}
						methods = append(methods, wording.Method(m.Name))
					}
					hosts := strings.Join(t.Hosts, ", ")
					if hosts == "" {
						hosts = "nobody"
					}
					l.Add(t, t.Name, "", t.Name, strings.Join(methods, ", "), hosts, strings.Join(t.Versions, ", "))
				}
				return l, nil
			})
		})
	}
	return c.Watchable(cmd)
}

func (c *commands) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use: "version", Short: "Print Pawl's version, its data format and its protocol versions", Args: cli.Args(0, 0),
		RunE: func(*cobra.Command, []string) error {
			switch c.Format {
			case "json", "jsonl":
				return c.JSON(struct {
					Version string `json:"version"`
					Format  int    `json:"format"`
					Wire    uint16 `json:"wire"`
					Oldest  uint16 `json:"oldest_wire"`
				}{cli.Version(), local.Format, wire.Protocol.Version, wire.Protocol.Oldest}, "")
			}
			fmt.Fprintf(c.Out, "%s\nformat %d, wire %d to %d\n", cli.Version(), local.Format, wire.Protocol.Oldest, wire.Protocol.Version)
			return nil
		},
	}
}
