package meshcmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/mesh"
)

// meshCommand looks into the nodes of a mesh (package mesh). It needs no engine:
// it joins as an observer, and asks over the control stream.
func (c *commands) meshCommand() *cobra.Command {
	m := &meshCLI{commands: c}
	cmd := cli.Noun("mesh", "Inspect the nodes of a mesh, and end actors",
		m.lsCommand(), m.statusCommand(), m.pingCommand(), m.shutdownCommand(), m.topCommand())
	cmd.Long = `Inspect the nodes of a mesh, and end actors.

--node says which node to ask first; the others are found through it. Its secret
comes from --secret-file or PAWL_MESH_SECRET, or there is TLS: a certificate of
one's own, signed as those of the nodes are.`
	cmd.Example = `  pawl mesh ls --node ann=127.0.0.1:7400
  pawl mesh status bob --node ann=127.0.0.1:7400
  pawl mesh ping ear@bob
  pawl mesh top --count 10 -o jsonl`
	f := cmd.PersistentFlags()
	f.StringVar(&m.node, "node", "", "the node to ask first, NAME=HOST:PORT; default $PAWL_MESH")
	f.StringVar(&m.secretFile, "secret-file", "", "a file with the secret of the mesh; default $PAWL_MESH_SECRET")
	f.StringVar(&m.cert, "tls-cert", "", "with TLS: the file of this observer's certificate")
	f.StringVar(&m.key, "tls-key", "", "with TLS: the file of its key")
	f.StringVar(&m.ca, "tls-ca", "", "with TLS: the file of the certificate that signs the nodes'")
	f.DurationVar(&m.timeout, "timeout", 3*time.Second, "how long to wait for an answer")
	return cmd
}

func (m *meshCLI) lsCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "ls [NODE]", Short: "List the nodes of the mesh, as one node sees them", Args: cli.Args(0, 1),
		Example: "  pawl mesh ls --node ann=127.0.0.1:7400",
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return m.with(cmd.Context(), func(n *mesh.Node) error {
			return m.Watched(cmd.Context(), func() (*cli.List, error) {
				info, err := m.inspect(cmd.Context(), n, first(args), "")
				if err != nil {
					return nil, err
				}
				return memberList(info), nil
			})
		})
	}
	return m.Watchable(cmd)
}

func memberList(info mesh.NodeInfo) *cli.List {
	links := map[string]mesh.LinkInfo{}
	for _, l := range info.Links {
		links[l.Peer] = l
	}
	l := &cli.List{Head: []string{"NODE", "ADDRESS", "STATUS", "SENT", "RECEIVED", "LOST", "QUEUED"}}
	for _, member := range info.Members {
		link, linked := links[member.ID]
		status, with := "linked", cli.Green
		switch {
		case member.ID == info.ID:
			status, with = string(info.State), ""
		case !member.Reachable:
			status, with = "unreachable", cli.Red
		case !linked:
			status, with = "reconnecting", cli.Yellow
		}
		cells := []string{member.ID, member.Addr, status, "", "", "", ""}
		if linked {
			cells = append(cells[:3], number(link.Sent), number(link.Received), number(link.Lost), cli.BytesText(int64(link.Queued)))
		}
		l.Add(member, member.ID, with, cells...)
	}
	l.Note = fmt.Sprintf("%d members, as %s sees them", len(info.Members), info.ID)
	return l
}

func (m *meshCLI) statusCommand() *cobra.Command {
	var prefix string
	cmd := &cobra.Command{
		Use: "status [NODE]", Short: "Show the links, counters and actors of a node", Args: cli.Args(0, 1),
		Example: "  pawl mesh status bob --node ann=127.0.0.1:7400",
	}
	cmd.Flags().StringVar(&prefix, "actors", "", "only actors with this name prefix")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return m.with(cmd.Context(), func(n *mesh.Node) error {
			info, err := m.inspect(cmd.Context(), n, first(args), prefix)
			if err != nil {
				return err
			}
			switch m.Format {
			case "json":
				return m.JSON(info, "  ")
			case "jsonl":
				return m.JSON(info, "")
			case "":
				m.printStatus(info)
				return nil
			}
			return m.Show(actorList(info, nil, 0))
		})
	}
	return cmd
}

// printStatus shows a node to people.
func (m *meshCLI) printStatus(info mesh.NodeInfo) {
	k := info.Counters
	fmt.Fprintf(m.Out, "%s is %s at %s, incarnation %d\n\n", info.ID, info.State, info.Addr, info.Incarnation)
	for _, l := range []*cli.List{memberList(info), actorList(info, nil, 0)} {
		m.Table(l)
		fmt.Fprintln(m.Out)
	}
	fmt.Fprintf(m.Out, "messages: %d sent, %d handled, %d calls pending\n", k.Sent, k.Handled, k.Pending)
	for _, reasons := range []struct {
		name string
		by   map[mesh.Reason]uint64
	}{{"refused", k.Refused}, {"dropped", k.Dropped}, {"refused elsewhere", k.RefusedElsewhere}} {
		fmt.Fprintf(m.Out, "%s: %s\n", reasons.name, counted(reasons.by))
	}
	fmt.Fprintf(m.Out, "replies: %d sent, %d received, %d stale, %d undeliverable\n",
		k.RepliesSent, k.RepliesReceived, k.RepliesStale, k.RepliesUndeliverable)
	fmt.Fprintf(m.Out, "strangers: %d handshakes refused, %d frames malformed\n", k.HandshakesRefused, k.Malformed)
}

// counted says how many there are of each reason.
func counted(by map[mesh.Reason]uint64) string {
	var parts []string
	for reason, n := range by {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, reason))
		}
	}
	slices.Sort(parts)
	return cmp.Or(strings.Join(parts, ", "), "none")
}

// actorList lists actors. Given their earlier message counts it also shows their rates, the
// busiest first.
func actorList(info mesh.NodeInfo, before map[string]uint64, since time.Duration) *cli.List {
	l := &cli.List{
		Head:  []string{"ACTOR", "STATUS", "WAITING", "BYTES", "TAKEN", "RESTARTS", "WATCHERS"},
		Empty: "no actor has such a name",
	}
	if before != nil {
		l.Head = append(l.Head, "PER SECOND")
	}
	for _, a := range info.Actors {
		cells := []string{
			a.Name, string(a.Status), strconv.Itoa(a.Waiting), cli.BytesText(a.Bytes), number(a.Taken),
			strconv.Itoa(a.Restarts), strconv.Itoa(a.Watchers),
		}
		if before != nil {
			cells = append(cells, fmt.Sprintf("%.0f", perSecond(before, a, since)))
		}
		with := cli.Green
		if a.Status != mesh.Running {
			with = cli.Yellow
		}
		l.Add(a, a.Name, with, cells...)
	}
	l.Note = fmt.Sprintf("%d actors", info.Matching)
	if info.Matching > len(info.Actors) {
		l.Note = fmt.Sprintf("%d of %d actors, the first by name; --actors PREFIX shows others", len(info.Actors), info.Matching)
	}
	return l
}

func perSecond(before map[string]uint64, a mesh.ActorInfo, since time.Duration) float64 {
	had, known := before[a.Name]
	if !known || had > a.Taken || since <= 0 { // it is new, or another by that name
		return 0
	}
	return float64(a.Taken-had) / since.Seconds()
}

func (m *meshCLI) pingCommand() *cobra.Command {
	var count int
	cmd := &cobra.Command{
		Use: "ping [[ACTOR@]NODE]", Short: "Measure the round trip to a node, and check that an actor exists", Args: cli.Args(0, 1),
		Example: "  pawl mesh ping ear@bob --node ann=127.0.0.1:7400",
	}
	cmd.Flags().IntVar(&count, "count", 3, "number of pings")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if count < 1 {
			return cli.Usagef("--count is at least 1")
		}
		return m.with(cmd.Context(), func(n *mesh.Node) error {
			to, err := m.find(cmd.Context(), n, first(args))
			if err != nil {
				return err
			}
			l := &cli.List{Head: []string{"NODE", "ACTOR", "TOOK"}}
			for range count {
				ctx, cancel := context.WithTimeout(cmd.Context(), m.timeout)
				took, err := n.Ping(ctx, to)
				cancel()
				if err != nil {
					return explainMesh(err)
				}
				l.Add(pinged{to.Node, to.Name, took.Microseconds()}, to.Node, "", to.Node, to.Name, took.Round(time.Microsecond).String())
			}
			return m.Show(l)
		})
	}
	return cmd
}

type pinged struct {
	Node  string `json:"node"`
	Actor string `json:"actor,omitempty"`
	Took  int64  `json:"took_us"`
}

func (m *meshCLI) shutdownCommand() *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use: "shutdown ACTOR@NODE", Short: "Shut an actor down: it rejects new messages and handles the waiting ones", Args: cli.Args(1, 1),
		Example: "  pawl mesh shutdown ear@bob --node ann=127.0.0.1:7400",
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if name, _, ok := cutAddress(args[0]); !ok || name == "" {
			return cli.Usagef("which actor? write ACTOR@NODE, not %s", args[0])
		}
		return m.with(cmd.Context(), func(n *mesh.Node) error {
			to, err := m.find(cmd.Context(), n, args[0])
			if err != nil {
				return err
			}
			if !yes {
				if err := m.Confirm(fmt.Sprintf("Shut %s down?", to)); err != nil {
					return err
				}
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), m.timeout)
			defer cancel()
			if err := n.ShutdownActor(ctx, to); err != nil {
				return explainMesh(err)
			}
			fmt.Fprintf(m.Errs, "%s has been told; pawl mesh status shows when it has ended\n", to)
			return nil
		})
	}
	return cmd
}

func number(n uint64) string { return strconv.FormatUint(n, 10) }

func first(args []string) string {
	if len(args) == 0 {
		return ""
	}
	return args[0]
}

// cutAddress cuts ACTOR@NODE. The name of an actor may have an @ too.
func cutAddress(s string) (actor, node string, ok bool) {
	if actor, node, ok = strings.CutLast(s, "@"); !ok {
		return "", s, false
	}
	return actor, node, true
}
