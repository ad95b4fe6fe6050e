package flow

import "slices"

// A draining worker gets no work that another worker can take, and is asked for its busy actors (AskToMove). It stays a host
// until it leaves: its declarations still count, and the calls of its last methods may have nowhere else to run. See decision 233.

// withoutDraining leaves out the hosts that drain, unless no other host has the method.
func withoutDraining(hosts []Hosting, method string) []Hosting {
	takesWork := func(o Hosting) bool { return !o.Member.Draining }
	if !slices.ContainsFunc(hosts, func(o Hosting) bool { return takesWork(o) && o.has(method) }) {
		return hosts
	}
	return only(hosts, takesWork)
}

// MayLoseActors reports whether the actors on a worker may have to move to another worker.
func (f *Flow) MayLoseActors(m *Member) bool { return m.Draining || f.Releases.MayYield(m.Version) }
