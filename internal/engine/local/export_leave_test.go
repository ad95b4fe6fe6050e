package local

import (
	"slices"

	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// BeginLeave records that a worker of the engine in a directory leaves. Its actors are placed anew by finish, as after a slow commit.
func BeginLeave(dir, worker string) (finish func() error, _ error) {
	running.Lock()
	e := running.engines[dir].e
	running.Unlock()
	e.mu.Lock()
	m := e.mu.members[slices.IndexFunc(e.mu.members, func(m *flow.Member) bool { return m.Name == worker })]
	e.mu.Unlock()
	gone, _, err := e.recordEnd(m, true)
	return func() error { return e.moveOn(m, gone) }, err
}
