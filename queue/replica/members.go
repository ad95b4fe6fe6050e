package replica

import (
	"cmp"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/queue"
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
	Formats []int `json:"formats,omitempty"` // as in membership
}

// members keeps the membership by the rules of core.Roster.
type members struct {
	q       *Queue
	formats atomic.Pointer[[]HostFormat]
	mu      struct {
		sync.Mutex // is taken before that of a link
		membership
		heard map[HostID]core.Roster // while the directory is provisional: the last roster of each host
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
	if voter && m.Roster.Provisional() { // of a release that took its rank from other hosts, and has met none
		m.Roster = m.Roster.Ranked(rankNow())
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
	q.host.members.mu.membership, q.host.members.mu.heard = m, map[HostID]core.Roster{}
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
	return fmt.Errorf("the data belongs to the hosts %s, not %s: start with the stored list. A new address takes the place of the old one. "+
		"To change the number of hosts, make a backup and restore it into new directories",
		strings.Join(m.Addresses, ","), strings.Join(addresses, ","))
}

func replaced(self HostID) error {
	return fmt.Errorf("%w as host %d, so it takes no part any more: leave this machine off, or stop its successor and run `pawl hosts replace` here, which asks if the other hosts lack records of this directory", ErrReplaced, self)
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
	if m.mu.Roster.Provisional() {
		m.mu.heard[theirs.Self] = theirs
	}
	return m.change(m.mu.Roster.Meet(theirs))
}

// rank ends the time in which the directory is provisional. source is the host that has filled it, or 0.
func (m *members) rank(source HostID) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.mu.Roster.Provisional() {
		return nil
	}
	var heard []core.Roster
	for _, id := range append([]HostID{source}, slices.Sorted(maps.Keys(m.mu.heard))...) {
		if theirs, ok := m.mu.heard[id]; ok {
			heard = append(heard, theirs)
		}
	}
	return m.change(m.mu.Roster.Ranked(rankNow(), heard...))
}

func rankNow() uint64 { return uint64(max(0, time.Now().UnixMilli())) }

// change stores a roster, and ends all connections if it is new. mu is held.
func (m *members) change(r core.Roster) error {
	next, h := m.mu.membership, m.q.host
	if next.Roster = r; slices.Equal(r.Disks, m.mu.Roster.Disks) {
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
		return f.Members.Addresses, replaced(f.Host)
	}
	return f.Members.Addresses, nil
}
