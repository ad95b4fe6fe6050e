package replica

import "slices"

// The values of HostFormat.Format for hosts that have stated no format.
const (
	FormatUnstated     = -1 // the host has Config.Identify
	FormatUnidentified = -2 // it does not even have that
)

// HostFormat is the last Config.Format that another host has stated.
type HostFormat struct {
	Peer
	Format int
}

// Formats returns the formats of the other hosts, also of those that are down. It is nil without
// Config.Identify. It does not block, and the caller must not change the result.
func (q *Queue) Formats() []HostFormat {
	if m := q.host.members; m != nil {
		return *m.formats.Load()
	}
	return nil
}

// Connected reports whether a connection to another host stands.
func (q *Queue) Connected(id HostID) bool { return q.host.connNow(id) != nil }

// publishFormats sets the result of Formats. mu is held.
func (m *members) publishFormats() {
	var all []HostFormat
	for k, p := range m.q.host.cfg.Peers {
		h := HostFormat{p, m.mu.Formats[k]}
		switch {
		case p.ID == m.q.host.cfg.Self:
			continue
		case h.Format != 0:
		case m.mu.Roster.Disks[k].ID != 0:
			h.Format = FormatUnstated
		default:
			h.Format = FormatUnidentified
		}
		all = append(all, h)
	}
	m.formats.Store(&all)
}

// learnFormats records the format of a host that has connected. That host's knowledge of the
// others, which may be nil, counts only for hosts that this one has never met.
func (m *members) learnFormats(from HostID, format int, others []int) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	next := m.mu.membership
	next.Formats = slices.Clone(next.Formats)
	for k, f := range others {
		if next.Formats[k] == 0 {
			next.Formats[k] = f
		}
	}
	if next.Formats[from-1] = format; slices.Equal(next.Formats, m.mu.Formats) {
		return nil
	}
	return m.store(next)
}
