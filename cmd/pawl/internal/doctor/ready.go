package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

// mostLag is the number of records that a candidate may lack: under load some are always on their way.
const mostLag = 5000

// SteadyFor is how long several hosts must look well: one that ends at each start is up for a moment.
const SteadyFor = 2 * time.Second

func (c *commands) readyCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "ready", Short: "Wait until the engine and all its hosts are up", Args: cli.Args(0, 0),
		Long: `Wait until the engine accepts writes, and all its hosts are up and have caught up.

Run it between the restarts of a rolling upgrade. With several hosts, all must stay ready for two
seconds. If the wait times out, the command says what is missing.`,
		Example: `  systemctl restart pawl@h1 && pawl ready
  systemctl restart pawl-app@1 && pawl ready --replicas Order=3,Stock=3`,
	}
	wait := cmd.Flags().Duration("wait", 2*time.Minute, "how long to wait; 0: check once")
	replicas := cmd.Flags().StringToInt("replicas", nil, "TYPE=N: also wait until N workers host the type")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		var since time.Time // of the good looks in a row
		for end := time.Now().Add(*wait); ; time.Sleep(200 * time.Millisecond) {
			several := false
			err := c.With(cmd, func(cl *client.Client) (err error) {
				several, err = checkReady(cmd.Context(), cl, *replicas)
				return err
			})
			if err == nil {
				if since.IsZero() {
					since = time.Now()
				}
				if *wait == 0 || !several || time.Since(since) >= SteadyFor {
					return nil
				}
				continue
			}
			since = time.Time{}
			if errors.Is(err, context.DeadlineExceeded) {
				err = &cli.Failure{Exit: v1.ExitNobody, Text: noLeader, Next: c.noLeaderAdvice()}
			}
			if !c.mayPass(err) || cmd.Context().Err() != nil || time.Now().After(end) {
				return err
			}
		}
	}
	return cmd
}

// mayPass reports whether waiting can help against an error.
func (c *commands) mayPass(err error) bool {
	exit, _ := c.Meaning(err)
	p, answered := errors.AsType[*v1.Problem](err)
	return exit != v1.ExitUsage && (!answered || p.Code != v1.CodeUnauthorized)
}

// checkReady looks once. It also reports whether the engine has several hosts.
func checkReady(ctx context.Context, cl *client.Client, replicas map[string]int) (several bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	if err := cl.Ready(ctx, 5*time.Second); err != nil {
		return false, err
	}
	all, err := cl.Workers(ctx)
	if err != nil {
		return false, err
	}
	for _, f := range examineShards(all.Engine.Durability, all.Leaders, len(all.Shards)) {
		if !f.OK {
			return false, &cli.Failure{Exit: v1.ExitFound, Text: f.Says}
		}
	}
	for typ, want := range replicas {
		have := 0
		for _, m := range all.Items {
			if slices.Contains(m.Types, typ) {
				have++
			}
		}
		if have < want {
			return false, &cli.Failure{Exit: v1.ExitFound, Text: fmt.Sprintf("%d of %d workers host %s", have, want, typ), Next: "pawl ps lists them"}
		}
	}
	return len(all.Leaders) > max(len(all.Shards), 1), nil
}

// examineShards is examineHosts for each of several shards, or for the one log.
func examineShards(durability string, hosts []v1.Leader, shards int) (out []finding) {
	if shards == 0 {
		return []finding{examineHosts(durability, hosts)}
	}
	for shard := range shards {
		own := v1.OfShard(hosts, shard)
		f := examineHosts(durability, own)
		if leader := slices.IndexFunc(own, func(k v1.Leader) bool { return engine.LeaderRole(k.Role) == engine.RoleLeader }); f.OK && leader >= 0 {
			f.Says += "; the leader is " + cmp.Or(own[leader].Worker, own[leader].Address)
		}
		f.Says = fmt.Sprintf("shard %d: %s", shard, f.Says)
		out = append(out, f)
	}
	return out
}

// examineHosts checks that each host of a replicated engine could take over.
func examineHosts(durability string, hosts []v1.Leader) finding {
	if durability != "replicated" {
		return finding{"hosts", true, "one"}
	}
	kept := false
	for _, h := range hosts {
		switch role := engine.LeaderRole(h.Role); {
		case role == engine.RoleLeader:
			kept = true
		case role == engine.RoleDown:
			return finding{"hosts", false, cmp.Or(h.Address, h.Worker) + " is down: start it, or read its log"}
		case role == engine.RoleFilling:
			return finding{"hosts", false, h.Address + " is still copying the data, and cannot take over yet: wait, or read its log"}
		case h.Lag != nil && *h.Lag > mostLag:
			return finding{"hosts", false, fmt.Sprintf("%s: if it does not catch up, check its disk and its network", cli.LeaderText(h))}
		}
	}
	if !kept {
		return finding{"hosts", false, "the leader does not answer: try again, or read its log"}
	}
	return finding{"hosts", true, fmt.Sprintf("%d, all up to date", len(hosts))}
}

// examineStandbys reports the processes that should follow the log of a shared engine, and cannot read it.
func examineStandbys(durability string, processes []v1.Leader) []finding {
	var down []string
	for _, p := range processes {
		if engine.LeaderRole(p.Role) == engine.RoleDown {
			down = append(down, p.Worker)
		}
	}
	if len(down) == 0 || durability == "replicated" { // examineHosts reports those
		return nil
	}
	return []finding{{"standbys", false, "the log does not answer the processes of " + strings.Join(down, ", ") +
		", so they cannot take over: read their logs, and check their connection to the servers"}}
}
