package duty

import "cmp"

const (
	// Standbys is the number of processes that follow the log beside the leader.
	Standbys = 2
	// Heirs is the number of candidates whose addresses all processes know.
	Heirs = 8
	// reserves is the number of ranks whose visits need no turn, and last until a leader works.
	reserves = 2 * Standbys
	// unranked is the rank of a process that no leader has ranked yet.
	unranked = 1 << 30
)

// Fitness says how well a process can succeed the leader. Lower is better.
type Fitness int

// The degrees of fitness.
const (
	Preferred Fitness = iota // keeper=prefer
	Able                     // keeper=yes
	PortTaken                // it may keep, and cannot listen yet
	Unable                   // keeper=no, or an older format; as a standby it finds the next leader and notices losses
	Guest                    // a command, which is never a standby
)

// Applicant is a process that asks the leader for a rank.
type Applicant struct {
	Fitness Fitness `json:"fitness"`
	Shards  int     `json:"shards,omitempty"`  // the number of other shards that it keeps
	Since   int64   `json:"since"`             // when it first applied, in Unix ns; so each leader finds the same order
	Idle    bool    `json:"idle,omitempty"`    // its process hosts no actor and no workflow
	Departs bool    `json:"departs,omitempty"` // its process drains
	Relayed bool    `json:"-"`                 // it reaches the leader through the relay
}

// class orders applicants by their fitness. A candidate that hosts nothing and has only the database in common with the application is
// behind the other candidates. It is often a check in a pipeline or a console on a laptop, and all would depend on its connection.
// So is a candidate that drains, which would cause a second hand-over.
func (a Applicant) class() int {
	if a.Fitness <= Able && !a.Stays() {
		return 2*int(Able) + 1
	}
	return 2 * int(a.Fitness)
}

// Stays reports whether the applicant is a candidate that is likely to keep the engine for long.
func (a Applicant) Stays() bool { return a.Fitness <= Able && !a.Departs && (!a.Idle || !a.Relayed) }

// Compare orders applicants by rank.
func (a Applicant) Compare(b Applicant) int {
	return cmp.Or(cmp.Compare(a.class(), b.class()), cmp.Compare(a.Fitness, b.Fitness), cmp.Compare(a.Shards, b.Shards), cmp.Compare(a.Since, b.Since))
}

// Relieves reports whether a leader should resign one of its shards in favour of the applicant. With a difference of one shard,
// the two would only swap their places. Across the relay a candidate that hosts something goes first.
func (a Applicant) Relieves(leader Applicant) bool {
	if a.Departs {
		return false
	}
	if a.Relayed && a.Idle != leader.Idle {
		return leader.Idle && a.Fitness <= Able
	}
	if a.Relayed && a.Idle && !leader.Relayed {
		return false
	}
	return a.Fitness <= min(leader.Fitness, Able) && leader.Shards >= a.Shards+2
}

// Rank returns the rank of an applicant behind so many others.
func (a Applicant) Rank(ahead int) int {
	if a.Fitness == Guest {
		return max(ahead, reserves)
	}
	return ahead
}
