package doctor

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/replica/control"
	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/queue/replica"
)

// noLeader replaces the error of a command that has waited for the engine in vain.
const noLeader = "no leader answers"

// examinePeers asks the running host of a data directory why there is no leader. It reports nothing if no host
// runs there, or if the host has a leader.
func examinePeers(ctx context.Context, dir string) (out []finding) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	all, err := control.NewClient(filepath.Join(dir, local.HostSocketName)).Overview(ctx, 0)
	if err != nil || len(all.Queues) != 1 {
		return nil
	}
	o := all.Queues[0]
	own := o.Hosts[slices.IndexFunc(o.Hosts, func(h replica.HostOverview) bool { return h.Host == o.Asked })]
	var voters int
	var others []string
	for _, h := range o.Hosts {
		switch {
		case !h.Reached:
			others = append(others, fmt.Sprintf("%s is not connected (%s)", h.Name, h.Why))
		case h.Trust != core.Whole.String():
			others = append(others, h.Name+" has a new data directory or has not caught up, so it cannot vote: if its disk is not mounted, stop it, mount the disk and start it again")
		default:
			voters++
		}
		if h.Host == own.Refused {
			out = append(out, finding{"loss", false, fmt.Sprintf("this host has acknowledged records that %s lacked when it was the leader, so that host "+
				"stopped. Keep the data of this host. Run pawl doctor --data on the other hosts, which says what to do", h.Name)})
		}
	}
	if o.Source == 0 || voters < o.Promises {
		out = append(out, finding{"keeper", false, fmt.Sprintf("there is no leader; %d hosts must vote, and %d can: %s. Run pawl doctor --data on the hosts that are not connected",
			o.Promises, voters, strings.Join(others, "; "))})
	}
	return out
}

// noLeaderAdvice says what to do when no leader answers.
func (c *commands) noLeaderAdvice() string {
	if cli.Shared(c.engineName()) {
		return cli.SharedAdvice
	}
	return "start the server, or more than half of the hosts; pawl doctor --data DIR on each of them names the cause"
}
