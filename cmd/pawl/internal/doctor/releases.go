package doctor

import (
	"maps"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// examineReleases names the hosts by their releases while an upgrade is unfinished, also if their formats are the same.
func examineReleases(workers []v1.Worker) []finding {
	hosts := map[string][]string{}
	for _, c := range workers {
		if c.Release != "" && c.Release != "(devel)" { // an unstamped build may be of any release
			hosts[c.Release] = append(hosts[c.Release], c.Name)
		}
	}
	if len(hosts) < 2 {
		return nil
	}
	var groups []string
	for _, release := range slices.Sorted(maps.Keys(hosts)) {
		groups = append(groups, release+" on "+strings.Join(hosts[release], ", "))
	}
	return []finding{{"releases", false, "upgrade the hosts that run an older release, because its bugs return whenever such a host is the leader: " + strings.Join(groups, "; ")}}
}
