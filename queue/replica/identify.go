package replica

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/internal/replica/wire"
	"github.com/pawl-go/pawl/internal/sys/handshake"
)

// errForeign is the error for a host of another queue with the same name and addresses.
var errForeign = fmt.Errorf("%w: its data directory has no history in common with this one, as after hosts have started before their disks were mounted: "+
	"stop the hosts that run on the wrong directories, and start them on the right ones", wire.ErrIdentity)

// identify exchanges the rosters. It takes two rounds: in the second, each host shows what it has recorded in the first.
func (m *meeting) identify(s *handshake.Handshake, dialled bool) error {
	all := m.h.members
	if s.Version() < identifying.Version {
		if m.roster = all.roster(); m.roster.Disks[m.theirs.From-1].New() {
			return fmt.Errorf("%w: it runs without the option Identify, and another data directory has replaced it: switch it off", wire.ErrIdentity)
		}
		return all.learnFormats(m.theirs.From, FormatUnidentified, nil)
	}
	var theirs introduction
	for turn := range 4 {
		var err error
		if (turn%2 == 0) == dialled {
			err = m.sayRoster(s)
		} else if theirs, err = m.hearRoster(s); err == nil {
			err = all.learn(theirs.Roster)
		}
		if err != nil {
			return err
		}
	}
	switch m.roster = all.roster(); {
	case theirs.Replaced():
		return fmt.Errorf("%w: another data directory has replaced that of this peer: switch it off", wire.ErrIdentity)
	case m.roster.Foreign(theirs.Roster):
		return errForeign
	case !m.roster.Agrees(theirs.Roster):
		return errRosterChanged
	}
	return all.learnFormats(theirs.Self, theirs.Formats[theirs.Self-1], theirs.Formats)
}

// sayRoster introduces this host.
func (m *meeting) sayRoster(s *handshake.Handshake) error {
	b, err := json.Marshal(m.h.members.introduction())
	if err != nil {
		return err
	}
	return s.Say(b)
}

func (m *meeting) hearRoster(s *handshake.Handshake) (r introduction, err error) {
	b, err := s.Hear(wire.MaxGreeting)
	if err != nil {
		return r, err
	}
	switch err := json.Unmarshal(b, &r); {
	case err != nil || r.Self != m.theirs.From || len(r.Formats) != len(r.Disks):
		return r, fmt.Errorf("read roster: %w", errors.Join(wire.ErrGreeting, err))
	case len(r.Disks) != len(m.h.cfg.Peers):
		return r, fmt.Errorf("%w: its list has %d hosts, this one %d", wire.ErrIdentity, len(r.Disks), len(m.h.cfg.Peers))
	case r.Provisional() && m.h.links[r.Self].connected():
		return r, fmt.Errorf("%w: it has a new data directory, but host %d is connected with its present one: stop one of the two", wire.ErrIdentity, r.Self)
	}
	return r, nil
}
