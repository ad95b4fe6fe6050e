package engine

import "context"

// Keeper is a process that has an engine open for all others, or can take it over.
type Keeper struct {
	Address string     `json:"address,omitempty"` // at which components reach it; empty: it does not listen yet
	Role    KeeperRole `json:"role"`
	Lag     *uint64    `json:"lag,omitempty"`    // records of the log that it does not have yet; nil: not known
	Losses  []Loss     `json:"losses,omitempty"` // that this process knows of, the oldest first
	Shard   int        `json:"shard,omitempty"`  // that it keeps, or can take over
}

// KeeperRole is the present part of a Keeper.
type KeeperRole string

// The roles.
const (
	RoleKeeper    KeeperRole = "keeper"
	RoleCandidate KeeperRole = "candidate"
	RoleDown      KeeperRole = "down"    // a candidate that the keeper does not reach
	RoleFilling   KeeperRole = "filling" // a host that is getting the data, and cannot take over yet
)

// Kept is implemented by engines that another process can take over.
type Kept interface {
	// Keepers returns the keepers and candidates for which this process speaks. The lists
	// of all processes together name each of them once.
	Keepers(ctx context.Context) []Keeper
}

// Departing is implemented by engines whose keeper can hand over while its process still runs methods.
type Departing interface {
	// Depart says that this process is about to end. It takes no further role that another process can have, and gives up its role as the
	// keeper if that costs it no session. Depart returns at once.
	Depart()
}
