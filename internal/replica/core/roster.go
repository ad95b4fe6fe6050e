package core

import (
	"cmp"
	"slices"
)

// Disk identifies one life of a host's directory, from the creation of its file of promises.
type Disk struct {
	ID uint64 `json:"id"` // random
	// Rank orders the directories of a host: the highest has replaced the others. It is 0
	// while a new directory is provisional.
	Rank uint64 `json:"rank"`
	// Upgraded: the directory is older than its id. Every new directory outranks it.
	Upgraded bool `json:"upgraded,omitempty"`
}

// New reports whether the directory has had an id from its beginning, and has a rank.
func (d Disk) New() bool { return d.Rank != 0 && !d.Upgraded }

func (d Disk) outranks(o Disk) bool {
	if d.New() != o.New() {
		return d.New()
	}
	return cmp.Or(cmp.Compare(d.Rank, o.Rank), cmp.Compare(d.ID, o.ID)) > 0
}

// Roster is a host's knowledge of the directories of all hosts. It keeps a machine that was
// replaced from voting beside its successor. The shell follows four rules:
//
//  1. Two hosts exchange their rosters before a connection stands, and flush the result of Meet.
//  2. A connection stands only if Agrees is true.
//  3. A host whose roster changes ends all its connections.
//  4. A new directory is provisional: it copies, and nobody records it. It takes its rank (Ranked) at
//     the effect CaughtUp, or before it writes that it is not Lost, at a birth or by force.
//
// So a host that starts on an empty directory by mistake bars its real one only after it has copied
// all that the real one has acknowledged. Connected hosts with ranks have the same roster. A new directory
// is Lost, and counts only after q other hosts have confirmed its source (settleConfirm) since it has its
// rank. By then these have recorded it, and each majority with the old directory would need one of them.
type Roster struct {
	Self  HostID `json:"self"`
	Own   Disk   `json:"own"`
	Disks []Disk `json:"disks"` // by host id, from 1; zero: not known
}

// NewRoster returns the roster of a host that knows only its own directory.
func NewRoster(self HostID, hosts int, own Disk) Roster {
	r := Roster{Self: self, Own: own, Disks: make([]Disk, hosts)}
	if own.Rank != 0 {
		r.Disks[self-1] = own
	}
	return r
}

// Provisional reports whether the directory has no rank yet.
func (r Roster) Provisional() bool { return r.Own.Rank == 0 }

// Meet returns the roster after hearing that of another host, which is of the same length.
func (r Roster) Meet(theirs Roster) Roster {
	if r.Provisional() {
		return r
	}
	return r.merged(theirs)
}

func (r Roster) merged(theirs Roster) Roster {
	if theirs.Provisional() || r.Foreign(theirs) {
		return r
	}
	r.Disks = slices.Clone(r.Disks)
	for k, d := range theirs.Disks {
		if d.outranks(r.Disks[k]) {
			r.Disks[k] = d
		}
	}
	return r
}

// Ranked returns the roster of a provisional directory that takes its rank: now, a time, or the next above
// that of its predecessor. heard has the last roster of each host that it has met, that of its source first.
func (r Roster) Ranked(now uint64, heard ...Roster) Roster {
	r.Disks = make([]Disk, len(r.Disks))
	for _, theirs := range heard {
		r = r.merged(theirs)
	}
	r.Own.Rank = max(now, r.Disks[r.Self-1].Rank+1)
	r.Disks[r.Self-1] = r.Own
	return r
}

// Foreign reports whether two rosters are of different queues, as after all hosts have started on empty
// directories: they differ for some host, and agree for none. Such hosts neither connect nor bar each other.
func (r Roster) Foreign(theirs Roster) bool {
	differ := false
	for k, d := range theirs.Disks {
		if d.Rank == 0 || r.Disks[k].Rank == 0 {
			continue
		}
		if d == r.Disks[k] {
			return false
		}
		differ = true
	}
	return differ && !r.justUpgraded() && !theirs.justUpgraded()
}

// justUpgraded reports whether a directory is older than its id and knows no other, so that nothing shows its queue.
func (r Roster) justUpgraded() bool {
	return r.Own.Upgraded && !slices.ContainsFunc(r.Disks, func(d Disk) bool { return d.Rank != 0 && d != r.Own })
}

// Replaced reports whether another directory has taken the place of this one. That is final.
func (r Roster) Replaced() bool { return !r.Provisional() && r.Disks[r.Self-1] != r.Own }

// Agrees reports whether two hosts may be connected.
func (r Roster) Agrees(theirs Roster) bool {
	if r.Replaced() || theirs.Replaced() {
		return false
	}
	return r.Provisional() || theirs.Provisional() || slices.Equal(r.Disks, theirs.Disks)
}
