package local

import (
	"hash/fnv"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// build is a version of the components that host actors. Nil stands for components without a
// version, which count as the oldest. See decision 84.
type build struct {
	version string
	rank    uint64 // the first session that had it: a later build has a higher one
	// ran has the bits of the actors that were placed on it; actors may share a bit. If it is nil,
	// any actor may have run there.
	ran *[ranBits / 64]uint64
}

const (
	ranBits    = 1 << 20
	mostBuilds = 64 // that are remembered without a living component
)

// buildOf returns the build of a component that joins or resumes.
func (pl *placement) buildOf(m *member, sessions map[uint64]record.JoinedOp) *build {
	if m.Version == "" || len(m.Types) == 0 {
		return nil
	}
	if i := slices.IndexFunc(pl.builds, func(b *build) bool { return b.version == m.Version }); i >= 0 {
		return pl.builds[i]
	}
	b, living := &build{version: m.Version, rank: m.number}, map[string]bool{}
	for _, s := range sessions {
		if s.Rank == 0 {
			continue
		}
		if living[s.Version] = true; s.Version == b.version {
			b.rank = s.Rank
		}
	}
	if !living[b.version] && len(pl.hosts) > 0 {
		b.ran = new([ranBits / 64]uint64)
	}
	if len(pl.builds) > mostBuilds+len(living) {
		i := slices.IndexFunc(pl.builds, func(b *build) bool { return !living[b.version] })
		pl.builds = slices.Delete(pl.builds, i, i+1)
	}
	pl.builds = append(pl.builds, b)
	return b
}

// before reports whether b is older than other.
func (b *build) before(other *build) bool { return other != nil && (b == nil || b.rank < other.rank) }

// run notes that an actor is placed on the build.
func (b *build) run(a engine.Actor) {
	if b != nil && b.ran != nil {
		n := ranBit(a)
		b.ran[n/64] |= 1 << (n % 64)
	}
}

func (b *build) mayHaveRun(a engine.Actor) bool {
	if b.ran == nil {
		return true
	}
	n := ranBit(a)
	return b.ran[n/64]&(1<<(n%64)) != 0
}

func ranBit(a engine.Actor) uint64 {
	h := fnv.New64a()
	h.Write([]byte(a.Type))
	h.Write([]byte(a.ID))
	return h.Sum64() % ranBits
}

// oldestFor returns the oldest build that may run a method of an actor: of those that have the
// method, the newest on which the actor may have run.
func oldestFor(a engine.Actor, hosts []hosting, method string, has func(hosting, string) bool) (oldest *build) {
	for _, o := range hosts {
		if b := o.m.build; oldest.before(b) && has(o, method) && b.mayHaveRun(a) {
			oldest = b
		}
	}
	return oldest
}
