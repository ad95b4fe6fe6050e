package flow

import (
	"hash/fnv"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Build is a version of the workers that host actors. Nil stands for workers without a
// version, which count as the oldest. See decision 84.
type Build struct {
	version string
	Rank    uint64 // the first session that had it: a later build has a higher one
	// ran has the bits of the actors that were placed on it; actors may share a bit. If it is nil,
	// any actor may have run there.
	ran *[ranBits / 64]uint64
	// begun is the fence token of the last run that was placed on the build to begin there.
	begun uint64
}

const (
	ranBits    = 1 << 20
	mostBuilds = 64 // that are remembered without a living worker
)

// BuildOf returns the build of a worker that joins or resumes.
func (pl *Placement) BuildOf(m *Member, sessions map[uint64]record.JoinedOp) *Build {
	if m.Version == "" || len(m.Types) == 0 {
		return nil
	}
	if i := slices.IndexFunc(pl.builds, func(b *Build) bool { return b.version == m.Version }); i >= 0 {
		return pl.builds[i]
	}
	b, living := &Build{version: m.Version, Rank: m.Number}, map[string]bool{}
	if known := pl.releases.Find(b.version); known != nil {
		b.Rank = known.Rank
	}
	for _, s := range sessions {
		if s.Rank == 0 {
			continue
		}
		living[s.Version] = true
		if s.Version == b.version {
			b.Rank = s.Rank
		}
	}
	if !living[b.version] && len(pl.Hosts) > 0 {
		b.ran = new([ranBits / 64]uint64)
	}
	if len(pl.builds) > mostBuilds+len(living) {
		i := slices.IndexFunc(pl.builds, func(b *Build) bool { return !living[b.version] })
		pl.builds = slices.Delete(pl.builds, i, i+1)
	}
	pl.builds = append(pl.builds, b)
	return b
}

// Before reports whether b is older than other.
func (b *Build) Before(other *Build) bool { return other != nil && (b == nil || b.Rank < other.Rank) }

// hasTurnBefore reports whether b has waited longer than other for a run to begin.
func (b *Build) hasTurnBefore(other *Build) bool {
	return b != nil && other != nil && b.begun < other.begun
}

// run notes that an actor is placed on the build.
func (b *Build) run(a engine.Actor) {
	if b != nil && b.ran != nil {
		n := ranBit(a)
		b.ran[n/64] |= 1 << (n % 64)
	}
}

func (b *Build) mayHaveRun(a engine.Actor) bool {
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

// isUnbegunRun reports whether p is a run of which no code has run.
func (p *Pending) isUnbegunRun() bool {
	return p.Request.IsRun() && p.Request.Step == 1 && p.Attempts == 0 && len(p.Keeps) == 0
}

// mayHaveHad is mayHaveRun for the actor of p. Where the bits are lost, the record of a run names its releases, except those of lost attempts.
func (b *Build) mayHaveHad(p *Pending) bool {
	if _, begunBy := p.labelsAndRelease(); b.ran == nil && begunBy != "" && p.Lost == 0 {
		return begunBy == b.version || slices.ContainsFunc(p.TriedReleases(), func(t TriedRelease) bool { return t.Version == b.version })
	}
	return !p.isUnbegunRun() && b.mayHaveRun(p.Request.Actor)
}

// OldestFor returns the oldest build that may run a method of an actor: of those that have the
// method, the newest on which the actor may have run.
func OldestFor(a engine.Actor, hosts []Hosting, method string, has func(Hosting, string) bool) *Build {
	return newestBuild(hosts, func(o Hosting) bool { return has(o, method) && o.Member.Build.mayHaveRun(a) })
}

// newestBuild returns the newest build of the hosts that match, or nil. It calls matches only for hosts with a build.
func newestBuild(hosts []Hosting, matches func(Hosting) bool) (newest *Build) {
	for _, o := range hosts {
		if b := o.Member.Build; newest.Before(b) && matches(o) {
			newest = b
		}
	}
	return newest
}
