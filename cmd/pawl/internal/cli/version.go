package cli

import (
	"fmt"
	"runtime/debug"
	"strings"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// Version names this build, and the version of Go that made it.
func Version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "pawl (unknown build)"
	}
	v := info.Main.Version
	if v == "" {
		v = "(devel)"
	}
	return "pawl " + v + " " + info.GoVersion
}

// LeaderText is the line of pawl ps for the leader or a candidate.
func LeaderText(k v1.Leader) string {
	text := fmt.Sprintf("%-9s  %s", k.Role, strings.TrimSpace(k.Worker+"  "+k.Address))
	if k.Lag != nil {
		text += fmt.Sprintf("  lag %d", *k.Lag)
	}
	return text
}

// RelayedText names the workers that reach the leader through the database; "" if there are none.
func RelayedText(workers []v1.Worker) string {
	var names []string
	for _, c := range workers {
		if c.Relayed {
			names = append(names, c.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "relayed through the database, for lack of a direct connection to the leader: " + strings.Join(names, ", ") +
		". That is slower, and takes one more connection for each process"
}
