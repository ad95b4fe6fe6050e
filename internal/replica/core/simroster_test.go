package core

import (
	"fmt"
	"slices"
	"testing"
)

// simDisk is a machine that is switched off.
type simDisk struct {
	base   Base
	log    []Entry
	hard   Hard
	have   bool
	roster Roster
	barred bool // a successor has taken a rank
}

// newRoster gives a host a directory that has met nobody.
func (h *simHost) newRoster() {
	if h.sim.opts.replaces {
		h.roster = NewRoster(h.id, h.sim.opts.hosts, Disk{ID: h.sim.rand.Uint64()})
	}
}

// meet is the exchange of rosters, which may break off at any point.
func (s *sim) meet(a, b *simHost) bool {
	if !s.opts.replaces {
		return true
	}
	for range 4 {
		if s.crashing && s.rand.IntN(30) == 0 {
			return false
		}
		b.heard[a.id] = a.roster
		next := b.roster.Meet(a.roster)
		changed := !slices.Equal(next.Disks, b.roster.Disks)
		if b.roster = next; changed {
			b.hangUp()
		}
		a, b = b, a
	}
	return a.r != nil && b.r != nil && a.roster.Agrees(b.roster)
}

func (h *simHost) provisional() bool { return h.sim.opts.replaces && h.roster.Provisional() }

// rank gives a provisional directory its rank. The directory bars its predecessor from then on, so it
// must have on its disk all committed entries that the predecessor has.
func (h *simHost) rank(source HostID) {
	if !h.provisional() {
		return
	}
	s := h.sim
	if old := h.other; old != nil && !h.old && !s.forced {
		has := int(h.base.Count) + h.flushed
		for k, e := range old.log {
			if k += int(old.base.Count); k >= has && k < len(s.truth) && same(s.truth[k], e) {
				s.fail("the new directory of host %d bars the old one, which has the committed entry %v that the new one lacks", h.id, e.Index)
			}
		}
	}
	var heard []Roster
	for _, id := range append([]HostID{source}, h.cfg.Hosts...) {
		if theirs, ok := h.heard[id]; ok {
			heard = append(heard, theirs)
		}
	}
	if s.serial++; h.other != nil {
		h.other.barred = true
	}
	h.roster = h.roster.Ranked(s.serial, heard...)
	h.hangUp()
}

// checkRecorded sees that a new directory gets its vote only when the old one can be in no majority any more.
func (h *simHost) checkRecorded() {
	if h.other == nil || h.old || h.haveHard && h.hard.Trust != Lost || len(h.sim.truth) == 0 {
		return
	}
	withOld := 1
	for _, x := range h.sim.hosts {
		if x != h && x.trusted() && x.roster.Disks[h.id-1] != h.roster.Own {
			withOld++
		}
	}
	if withOld >= h.cfg.promising() {
		h.sim.fail("the new directory of host %d may vote, and the old one could still be among %d hosts that vote", h.id, withOld)
	}
}

// remount starts a host on its real directory again, after it has run on an empty one that has no rank yet.
// The host is then as good as before.
func (s *sim) remount() {
	h := s.any()
	if h.other == nil || h.old || h.other.barred {
		return
	}
	h.swap()
	h.other, h.old = nil, false
	h.start()
}

// hangUp ends all connections of a host, which takes nothing more from them.
func (h *simHost) hangUp() {
	for _, c := range h.sim.conns {
		if c.has(h.id) {
			c.cut()
			c.queue[c.end(h.id)] = nil
			h.sim.carry(c, c.end(h.id))
		}
	}
}

// swap switches the machine of a host off, and puts the other one in its place.
func (h *simHost) swap() {
	h.power()
	d := h.other
	h.other = &simDisk{h.base, h.log, h.hard, h.haveHard, h.roster, d.barred}
	h.base, h.log, h.flushed, h.hard, h.haveHard, h.roster = d.base, d.log, len(d.log), d.hard, d.have, d.roster
	h.old = !h.old
}

// replace gives a host a new machine, and keeps the old one.
func (s *sim) replace() {
	h := s.any()
	if h.other != nil || !h.trusted() || !s.mayLose(h) {
		return
	}
	h.power()
	h.other = &simDisk{h.base, h.log, h.hard, h.haveHard, h.roster, false}
	h.wipe()
	h.start()
}

// revive boots a replaced machine while its successor and the source are away, or undoes that.
func (s *sim) revive() {
	h := s.any()
	if h.other == nil || !s.mayLose(h) {
		return
	}
	src := s.source()
	if h.swap(); !h.old {
		return
	}
	if src != nil {
		src.kill()
	}
	h.start()
	for _, x := range s.hosts {
		if x != h {
			s.dial(h, x)
		}
	}
	s.command(h, func(id uint64) Event { return TakeOver{ID: id} })
}

// calm lets the hosts work undisturbed, so that a new machine catches up.
func (s *sim) calm() {
	clear(s.blocked)
	for _, h := range s.hosts {
		h.paused = false
		h.start()
	}
	for range 4 {
		for _, a := range s.hosts {
			for _, b := range s.hosts[:a.id-1] {
				s.dial(a, b)
			}
		}
		for k := 0; k < 300 && s.work(); k++ {
			s.sweep()
		}
		s.tick()
	}
}

// Machines are replaced, and the old ones boot again at bad times.
func TestReplacedMachines(t *testing.T) {
	first, seeds := simSeeds(t)
	for _, n := range []int{3, 5} {
		t.Run(fmt.Sprintf("hosts=%d", n), func(t *testing.T) {
			t.Parallel()
			for k := range seeds {
				newSim(t, first+k, simOptions{hosts: n, strategy: Majority(), flush: true, steps: 3000, replaces: true}).run()
			}
		})
	}
}

func TestRosterOrder(t *testing.T) {
	upgraded := NewRoster(3, 3, Disk{ID: 9, Rank: 1 << 60, Upgraded: true})
	witness := NewRoster(1, 3, Disk{ID: 1, Rank: 1})
	successor := NewRoster(3, 3, Disk{ID: 2}).Ranked(100, witness)
	if witness = witness.Meet(successor); !upgraded.Meet(witness).Replaced() {
		t.Error("a directory that got its id at the upgrade outranks a new one")
	}
	if next := NewRoster(3, 3, Disk{ID: 1}).Ranked(5, witness); !successor.Meet(next).Replaced() {
		t.Error("a directory whose clock is behind does not replace its predecessor")
	}
}

// All hosts start on empty directories, and begin a second queue. Then the real directories come back one by one.
func TestRostersOfTwoQueues(t *testing.T) {
	born := func(now uint64) (all []Roster) {
		for id := range HostID(3) {
			all = append(all, NewRoster(id+1, 3, Disk{ID: now + uint64(id)}).Ranked(now, all...))
		}
		return []Roster{all[0].Meet(all[2]), all[1].Meet(all[2]), all[2]}
	}
	first, second := born(100), born(200)
	for _, a := range first {
		for _, b := range second {
			if !a.Foreign(b) || a.Meet(b).Replaced() || b.Meet(a).Replaced() || a.Meet(b).Agrees(b.Meet(a)) {
				t.Errorf("%+v and %+v bar each other, or connect", a, b)
			}
		}
	}
	if filled := NewRoster(1, 3, Disk{ID: 7}).Ranked(300, second[1], first[2]); !filled.Foreign(first[0]) {
		t.Errorf("a directory that the second queue has filled bars one of the first: %+v", filled)
	}
}
