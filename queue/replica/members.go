package replica

import (
	"cmp"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/sys/handshake"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica/core"
	"github.com/pawl-go/pawl/queue/replica/wire"
)

// ErrReplaced ends a host whose directory has a successor.
var ErrReplaced = errors.New("another data directory has replaced this one")

// errRosterChanged ends a handshake that is repeated.
var errRosterChanged = errors.New("a host has been added to the record of data directories meanwhile")

// membership is stored with the promises of a host that has Config.Identify.
type membership struct {
	Addresses []string    `json:"addresses"` // by host id, from 1
	Roster    core.Roster `json:"roster"`
	Formats   []int       `json:"formats,omitempty"` // Config.Format of each host; 0: not known
}

// introduction is the message of a host in the exchange of rosters.
type introduction struct {
	core.Roster
	Formats []int `json:"formats,omitempty"` // as in membership; nil from a release that states none
}

// members keeps the membership by the rules of core.Roster.
type members struct {
	q       *Queue
	formats atomic.Pointer[[]HostFormat]
	mu      struct {
		sync.Mutex // is taken before that of a link
		membership
	}
}

// loadMembers checks the configured hosts against the stored ones. A directory without an id gets one.
func (q *Queue) loadMembers(hard core.Hard, last queue.Index) error {
	cfg := &q.host.cfg
	m := membership{Addresses: cfg.addresses()}
	stored, voter := q.promises.mu.members, hard.Trust != core.Lost
	if stored != nil {
		if err := stored.admits(m.Addresses); err != nil && voter {
			return err
		}
	}
	if stored != nil && len(stored.Roster.Disks) == len(m.Addresses) {
		m.Roster = stored.Roster
	} else {
		var id [8]byte
		rand.Read(id[:]) // never fails
		own := core.Disk{ID: binary.LittleEndian.Uint64(id[:])}
		if voter { // of two such directories of a host, the one with the longer journal is the successor
			own.Rank, own.Upgraded = uint64(last)+1, true
		}
		m.Roster = core.NewRoster(cfg.Self, len(m.Addresses), own)
	}
	if m.Roster.Replaced() {
		return replaced(cfg.Self)
	}
	m.Formats = make([]int, len(m.Addresses))
	if stored != nil && len(stored.Formats) == len(m.Formats) {
		copy(m.Formats, stored.Formats)
	}
	m.Formats[cfg.Self-1] = cmp.Or(cfg.Format, FormatUnstated)
	q.host.members = &members{q: q}
	q.host.members.mu.membership = m
	q.host.members.publishFormats()
	q.promises.mu.hard = hard
	return q.promises.storeMembers(m)
}

func (c *Config) addresses() (all []string) {
	for _, p := range c.Peers {
		all = append(all, p.Addr)
	}
	return all
}

// admits rejects a list of another length or order. A host may have a new address.
func (m *membership) admits(addresses []string) error {
	moved := false
	for k, a := range addresses {
		moved = moved || k < len(m.Addresses) && m.Addresses[k] != a && slices.Contains(m.Addresses, a)
	}
	if !moved && len(addresses) == len(m.Addresses) {
		return nil
	}
	return fmt.Errorf("the data belong to the hosts %s, not %s: start with the stored list. A new address takes the place of the old one. To change the number of hosts, make a backup and restore it into new directories",
		strings.Join(m.Addresses, ","), strings.Join(addresses, ","))
}

func replaced(self HostID) error {
	return fmt.Errorf("%w as host %d, so it takes no part any more: leave this machine off, or stop its successor and run `pawl hosts replace` here", ErrReplaced, self)
}

func (m *members) roster() core.Roster {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.mu.Roster
}

func (m *members) introduction() introduction {
	m.mu.Lock()
	defer m.mu.Unlock()
	return introduction{m.mu.Roster, m.mu.Formats}
}

// store makes a membership the present one, once it is on the disk. mu is held.
func (m *members) store(next membership) error {
	if err := m.q.promises.storeMembers(next); err != nil {
		m.q.giveUp(err)
		return err
	}
	m.mu.membership = next
	m.publishFormats()
	return nil
}

// learn records the roster of another host.
func (m *members) learn(theirs core.Roster) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	next, h := m.mu.membership, m.q.host
	next.Roster = next.Roster.Meet(theirs, uint64(max(0, time.Now().UnixMilli())))
	if slices.Equal(next.Roster.Disks, m.mu.Roster.Disks) {
		return nil
	}
	before := m.mu.Roster
	if err := m.store(next); err != nil {
		return err
	}
	for k, old := range before.Disks {
		if old.Rank != 0 && old != next.Roster.Disks[k] {
			h.tell.tell(Event{Kind: EventReplaced, Peer: HostID(k + 1), Text: "the host has a new data directory; its old one is refused from now on"})
		}
	}
	h.dropQueue()
	if next.Roster.Replaced() {
		m.q.giveUp(replaced(h.cfg.Self))
	}
	return nil
}

// stand takes a connection into use, unless the roster has changed since its handshake.
func (h *Host) stand(c *conn) error {
	if m := h.members; m != nil {
		m.mu.Lock()
		defer m.mu.Unlock()
		if !slices.Equal(m.mu.Roster.Disks, c.roster.Disks) {
			c.close()
			return errRosterChanged
		}
	}
	h.links[c.peer].stand(c)
	return nil
}

// identify exchanges the rosters. It takes two rounds, since a new directory takes its rank in the first.
func (m *meeting) identify(s *handshake.Handshake, dialled bool) error {
	all := m.h.members
	if s.Version() < identifying.Version {
		if m.roster = all.roster(); m.roster.Disks[m.theirs.From-1].New() {
			return fmt.Errorf("%w: it runs an earlier release, and another data directory has replaced it: switch it off", wire.ErrIdentity)
		}
		return all.learnFormats(m.theirs.From, FormatUnidentified, nil)
	}
	var theirs introduction
	for turn := range 4 {
		var err error
		if (turn%2 == 0) == dialled {
			err = sayRoster(s, all.introduction())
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
	case !m.roster.Agrees(theirs.Roster):
		return errRosterChanged
	case theirs.Formats == nil:
		return all.learnFormats(theirs.Self, FormatUnstated, nil)
	}
	return all.learnFormats(theirs.Self, theirs.Formats[theirs.Self-1], theirs.Formats)
}

func sayRoster(s *handshake.Handshake, r introduction) error {
	b, err := json.Marshal(r)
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
	case err != nil || r.Self != m.theirs.From || r.Formats != nil && len(r.Formats) != len(r.Disks):
		return r, fmt.Errorf("read roster: %w", errors.Join(wire.ErrGreeting, err))
	case len(r.Disks) != len(m.h.cfg.Peers):
		return r, fmt.Errorf("%w: its list has %d hosts, this one %d", wire.ErrIdentity, len(r.Disks), len(m.h.cfg.Peers))
	case r.Own.Rank == 0 && m.h.links[r.Self].connected():
		return r, fmt.Errorf("%w: it has a new data directory, but host %d is connected with its present one: stop one of the two", wire.ErrIdentity, r.Self)
	}
	return r, nil
}

// StoredHosts returns the addresses that are stored with the queue in dir; nil if there are none. Its error
// matches ErrReplaced if the directory has heard of its successor.
func StoredHosts(dir string) ([]string, error) {
	b, err := os.ReadFile(filepath.Join(dir, promisesName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	f, ok := decodePromises(b)
	switch {
	case !ok || f.Members == nil:
		return nil, err
	case f.Members.Roster.Replaced():
		return nil, replaced(f.Host)
	}
	return f.Members.Addresses, nil
}
