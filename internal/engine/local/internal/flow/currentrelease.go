package flow

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// An operator makes a release current. The other releases of its service then retire: they get only the work that needs them. A release
// that first joins later ends the precedence of the current release, and the retiring releases stay so. See decision 207.

// Standing is the operator's choice for a release. The numbers are part of the stored format.
type Standing uint32

// The standings besides zero, which is that of a release without a choice.
const (
	Current Standing = iota + 1
	Retiring
)

func (rs Releases) standing(version string) Standing {
	for i := range rs {
		if rs[i].Standing != 0 && rs[i].Version == version {
			return rs[i].Standing
		}
	}
	return 0
}

// CompetesWith reports whether two releases have a type of the application in common. The services of one application may have versions of their own.
func (r Release) CompetesWith(other Release) bool {
	return r.Version != other.Version && slices.ContainsFunc(r.Types, func(typ string) bool { return !isBuiltIn(typ) && other.hosts(typ) })
}

// Using returns the releases that change when a release becomes current.
func (rs Releases) Using(chosen Release) Releases {
	chosen.Standing, chosen.Barred = Current, false
	changed := Releases{chosen}
	for _, r := range rs {
		if r.Standing != Retiring && r.CompetesWith(chosen) {
			r.Standing = Retiring
			changed = append(changed, r)
		}
	}
	return changed
}

// endPrecedence is called when a release joins for the first time, so that a correction gets work without a command.
func (rs Releases) endPrecedence(joined Release) {
	for i := range rs {
		if rs[i].Standing == Current && rs[i].CompetesWith(joined) {
			rs[i].Standing = 0
		}
	}
}

// supersedes is IsNewer, except that a retiring release counts as older than each known release that does not retire.
func (rs Releases) supersedes(version, other string) bool {
	rank := func(version string) int {
		i := rs.Position(version)
		if i >= 0 && rs[i].Standing != Retiring {
			return i + len(rs)
		}
		return i
	}
	return rank(version) > rank(other)
}

// Preferred returns those of some hosts that have the best standing among the hosts with a method.
func (rs Releases) Preferred(hosts []Hosting, method string, has func(Hosting, string) bool) []Hosting {
	if len(hosts) < 2 || isBuiltIn(hosts[0].Name) {
		return hosts
	}
	for _, standing := range []Standing{Current, 0} {
		stands := func(o Hosting) bool { return rs.standing(o.Member.Version) == standing }
		if slices.ContainsFunc(hosts, func(o Hosting) bool { return stands(o) && has(o, method) }) {
			return only(hosts, stands)
		}
	}
	return hosts
}

// AskToMove asks the worker of a busy actor to give the actor back, if the actor belongs elsewhere.
func (f *Flow) AskToMove(a *ActorEntry) {
	if f.belongsElsewhere(a) {
		a.Worker.Handler.Move(a.Actor())
	}
}

// belongsElsewhere reports whether the requests of a busy actor would now be placed on another release, or away from a draining worker.
// Placement follows the same rule, so an actor that needs its worker is not asked for again.
func (f *Flow) belongsElsewhere(a *ActorEntry) bool {
	m := a.Worker
	if m == nil || m.Gone || a.holder != nil || a.Line.Len() == 0 {
		return false
	}
	root, _ := a.Line.Root()
	return (f.MayLoseActors(m) || root.links().wasHeld && !root.Begun) && !f.mayGet(m, root) && !f.mayGet(m, a.Next())
}

// MayYield reports whether the actors on a release may have to move to another release.
func (rs Releases) MayYield(version string) bool {
	return slices.ContainsFunc(rs, func(r Release) bool {
		return (r.Barred || r.Standing == Retiring) && r.Version == version || r.Standing == Current && version == ""
	})
}

// isRolledBack reports whether a host retires in favour of an older release that may get its type.
func (rs Releases) isRolledBack(o Hosting) bool {
	return rs.standing(o.Member.Version) == Retiring && slices.ContainsFunc(rs[:rs.Position(o.Member.Version)], func(r Release) bool {
		return r.Standing != Retiring && !r.Barred && r.hosts(o.Name)
	})
}

// IsRolledBack is isRolledBack for any type of a release.
func (rs Releases) IsRolledBack(version string) bool {
	i := rs.Position(version)
	return i >= 0 && rs[i].Standing == Retiring && slices.ContainsFunc(rs[:i], func(r Release) bool {
		return r.Standing != Retiring && !r.Barred && r.CompetesWith(rs[i])
	})
}

// withoutRolledBack leaves out the hosts that are rolled back, unless the run p has shown a need for them. So a restart of the current release
// only delays runs.
func (f *Flow) withoutRolledBack(hosts []Hosting, p *Pending) []Hosting {
	others := only(hosts, func(o Hosting) bool { return !f.Releases.isRolledBack(o) })
	if len(others) == 0 && p.hasDifferedAnywhere() {
		return hosts
	}
	return others
}

// OccupiedRelease returns the release that has p, or for an open undo function the release that has recorded it; otherwise "".
func (p *Pending) OccupiedRelease() string {
	switch {
	case p.Status == Failed || p.Status == Ended || isBuiltIn(p.Request.Actor.Type):
	case p.Status == InFlow && p.Hosted():
		return p.Worker.Version
	case p.Request.Method == engine.UndoMethod:
		return p.Request.Release
	}
	return ""
}
