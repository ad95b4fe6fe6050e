package engine

import (
	"fmt"
	"maps"
)

// GroupTally finds a group that has most of some actors, in bounded memory. Its zero value is empty.
type GroupTally struct {
	total  int
	counts map[string]int // each is too low by at most total / tallyGroups (Misra and Gries)
}

const (
	tallyGroups = 100
	// leastTally is the number of actors below which a share says nothing.
	leastTally = 100
)

// Add counts an actor.
func (t *GroupTally) Add(a Actor) {
	if t.total++; t.counts == nil {
		t.counts = map[string]int{}
	}
	if t.counts[a.Group()]++; len(t.counts) < tallyGroups {
		return
	}
	for group := range t.counts {
		t.counts[group]--
	}
	maps.DeleteFunc(t.counts, func(_ string, n int) bool { return n == 0 })
}

// Warning returns a warning if one group has more than half of the actors, which stand for a whole such as "the copy". Else it returns "".
func (t *GroupTally) Warning(whole string) string {
	for group, n := range t.counts {
		if t.total >= leastTally && 2*n > t.total {
			return fmt.Sprintf("the group %q has %d %% of %s. All ids that begin with %q are in one shard: unless that is one tenant, let the ids begin with the tenant, "+
				"or write them without a colon and an at sign", group, 100*n/t.total, whole, group+":")
		}
	}
	return ""
}
