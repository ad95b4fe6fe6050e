package engine

import "context"

// Leader is a process that has an engine open for all others, or can take it over.
type Leader struct {
	Address string     `json:"address,omitempty"` // at which workers reach it; empty: it does not listen yet
	Role    LeaderRole `json:"role"`
	Lag     *uint64    `json:"lag,omitempty"`    // records of the log that it does not have yet; nil: not known
	Losses  []Loss     `json:"losses,omitempty"` // that this process knows of, the oldest first
	Shard   int        `json:"shard,omitempty"`  // that it keeps, or can take over
}

// LeaderRole is the present part of a Leader.
type LeaderRole string

// The roles.
const (
	RoleLeader    LeaderRole = "keeper"
	RoleCandidate LeaderRole = "candidate"
	RoleDown      LeaderRole = "down"    // a candidate that the leader does not reach
	RoleFilling   LeaderRole = "filling" // a host that is getting the data, and cannot take over yet
)

// Kept is implemented by engines that another process can take over.
type Kept interface {
	// Leaders returns the leaders and candidates for which this process speaks. The lists
	// of all processes together name each of them once.
	Leaders(ctx context.Context) []Leader
}

// Departing is implemented by engines whose leader can hand over while its process still runs methods.
type Departing interface {
	// Depart says that this process is about to end. It takes no further role that another process can have, and gives up its role as the
	// leader if that costs it no session. Depart returns at once.
	Depart()
}
