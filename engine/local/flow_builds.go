package local

import (
	"hash/fnv"
	"slices"

	"github.com/pawl-go/pawl/engine"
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
func (f *flow) buildOf(m *member) *build {
	if m.Version == "" || len(m.Types) == 0 {
		return nil
	}
	if i := slices.IndexFunc(f.builds, func(b *build) bool { return b.version == m.Version }); i >= 0 {
		return f.builds[i]
	}
	b, living := &build{version: m.Version, rank: m.number}, map[string]bool{}
	for _, s := range f.sessions {
		if s.Rank == 0 {
			continue
		}
		if living[s.Version] = true; s.Version == b.version {
			b.rank = s.Rank
		}
	}
	if !living[b.version] && len(f.hosts) > 0 {
		b.ran = new([ranBits / 64]uint64)
	}
	if len(f.builds) > mostBuilds+len(living) {
		i := slices.IndexFunc(f.builds, func(b *build) bool { return !living[b.version] })
		f.builds = slices.Delete(f.builds, i, i+1)
	}
	f.builds = append(f.builds, b)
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
func oldestFor(a engine.Actor, hosts []offer, method string, has func(offer, string) bool) (oldest *build) {
	for _, o := range hosts {
		if b := o.m.build; oldest.before(b) && has(o, method) && b.mayHaveRun(a) {
			oldest = b
		}
	}
	return oldest
}
