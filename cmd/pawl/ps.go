package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/engine/local"
	"github.com/pawl-go/pawl/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/httpapi/v1"
	"github.com/pawl-go/pawl/internal/httpapi/v1/client"
)

func (c *cli) psCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "ps", Short: "List the components, their types, and the counts of the engine", Args: args(0, 0),
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return c.with(cmd, func(cl *client.Client) error {
			return c.watched(cmd.Context(), func() (*list, error) {
				comps, err := cl.Components(cmd.Context())
				if err != nil {
					return nil, err
				}
				comps.Items = slices.DeleteFunc(comps.Items, func(m v1.Component) bool { return m.Name == c.guest })
				l := &list{head: []string{"COMPONENT", "SESSION", "UP", "LIVE", "TYPES", "VERSION"}, all: comps, empty: "no component has joined"}
				for _, m := range comps.Items {
					l.add(m, m.Name, "", m.Name, strconv.FormatUint(m.Session, 10), ago(m.Joined), strconv.Itoa(m.Live),
						strings.Join(m.Types, ", "), m.Version)
				}
				e := comps.Engine
				l.note = fmt.Sprintf("%d in the flow, %d scheduled, %d parked, %d reminders, %d paused; journal %s, durability %s",
					e.InFlow, e.Scheduled, e.Parked, e.Reminders, e.Paused, bytesText(e.JournalBytes), e.Durability)
				for _, k := range comps.Keepers {
					l.note += "\n" + keeperText(k)
				}
				return l, nil
			})
		})
	}
	return c.watchable(cmd)
}

func (c *cli) typesCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "types", Short: "List the actor types and their methods", Args: args(0, 0)}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return c.with(cmd, func(cl *client.Client) error {
			return c.watched(cmd.Context(), func() (*list, error) {
				types, err := cl.Types(cmd.Context())
				if err != nil {
					return nil, err
				}
				l := &list{head: []string{"TYPE", "METHODS", "HOSTED BY", "VERSIONS"}, empty: "there are no types"}
				for _, t := range types {
					var methods []string
					for _, m := range t.Methods {
						if m.ReadOnly {
							m.Name += " (read-only)"
						}
						methods = append(methods, m.Name)
					}
					hosts := strings.Join(t.Hosts, ", ")
					if hosts == "" {
						hosts = "nobody"
					}
					l.add(t, t.Name, "", t.Name, strings.Join(methods, ", "), hosts, strings.Join(t.Versions, ", "))
				}
				return l, nil
			})
		})
	}
	return c.watchable(cmd)
}

func (c *cli) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use: "version", Short: "Print the version, the format of its data, and the protocols that it speaks", Args: args(0, 0),
		RunE: func(*cobra.Command, []string) error {
			switch c.format {
			case "json", "jsonl":
				return c.json(struct {
					Version string `json:"version"`
					Format  int    `json:"format"`
					Wire    uint16 `json:"wire"`
					Oldest  uint16 `json:"oldest_wire"`
				}{version(), local.Format, wire.Protocol.Version, wire.Protocol.Oldest}, "")
			}
			fmt.Fprintf(c.out, "%s\nformat %d, wire %d to %d\n", version(), local.Format, wire.Protocol.Oldest, wire.Protocol.Version)
			return nil
		},
	}
}
