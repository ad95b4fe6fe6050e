package core

import (
	"cmp"
	"slices"
)

// Disk identifies one life of a host's directory, from the creation of its file of promises.
type Disk struct {
	ID uint64 `json:"id"` // random
	// Rank orders the directories of a host: the highest has replaced the others. It is 0
	// until a new directory has met another host.
	Rank uint64 `json:"rank"`
	// Upgraded: the directory is older than its id. Every new directory outranks it.
	Upgraded bool `json:"upgraded,omitempty"`
}

// New reports whether the directory has had an id from its beginning, and has met a host.
func (d Disk) New() bool { return d.Rank != 0 && !d.Upgraded }

func (d Disk) outranks(o Disk) bool {
	if d.New() != o.New() {
		return d.New()
	}
	return cmp.Or(cmp.Compare(d.Rank, o.Rank), cmp.Compare(d.ID, o.ID)) > 0
}

// Roster is a host's knowledge of the directories of all hosts. It keeps a machine that was
// replaced from voting beside its successor. The shell follows three rules:
//
//  1. Two hosts exchange their rosters before a connection stands, and flush the result of Meet.
//  2. A connection stands only if Agrees is true.
//  3. A host whose roster changes ends all its connections.
//
// So connected hosts have the same roster. A new directory is Lost, and counts only after q
// other hosts have confirmed its source (settleConfirm). By then these have recorded it, and
// each majority with the old directory would need one of them.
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

// Meet returns the roster after hearing that of another host, which is of the same length.
// A new directory takes its rank: now, a time, or the next above that of its predecessor.
func (r Roster) Meet(theirs Roster, now uint64) Roster {
	r.Disks = slices.Clone(r.Disks)
	for k, d := range theirs.Disks {
		if d.outranks(r.Disks[k]) {
			r.Disks[k] = d
		}
	}
	if r.Own.Rank == 0 {
		r.Own.Rank = max(now, r.Disks[r.Self-1].Rank+1)
		r.Disks[r.Self-1] = r.Own
	}
	return r
}

// Replaced reports whether another directory has taken the place of this one. That is final.
func (r Roster) Replaced() bool { return r.Own.Rank != 0 && r.Disks[r.Self-1] != r.Own }

// Agrees reports whether two hosts may be connected.
func (r Roster) Agrees(theirs Roster) bool {
	return r.current() && theirs.current() && slices.Equal(r.Disks, theirs.Disks)
}

func (r Roster) current() bool { return r.Own.Rank != 0 && !r.Replaced() }
