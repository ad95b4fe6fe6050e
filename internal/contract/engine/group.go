package engine

import (
	"errors"
	"fmt"
	"strings"
)

// An application with shards has several logs. Its actors form groups, each group lives in one shard, and a tree of
// invocations stays in its group. docs/decisions/0190-a-tree-stays-in-its-shard.md has the rules.

// MostShards bounds the number of an application's logs.
const MostShards = 16

// Group returns the actor's id up to its first colon or at sign, or else the whole id. Pawl appends to ids with an at sign,
// such as for an undo function, and that must not change the group.
func (a Actor) Group() string {
	if end := strings.IndexAny(a.ID, ":@"); end >= 0 {
		return a.ID[:end]
	}
	return a.ID
}

// Shard returns the shard of the actor's group, from 0, among so many. The function is part of the stored format. With a
// multiple of that number, the result has the same remainder.
func (a Actor) Shard(among int) int {
	if among <= 1 {
		return 0
	}
	group, hash := a.Group(), uint64(14695981039346656037) // FNV-1a
	for i := range len(group) {
		hash = (hash ^ uint64(group[i])) * 1099511628211
	}
	hash = (hash ^ hash>>30) * 0xbf58476d1ce4e5b9 // the low bits of FNV depend only on the low bits of the bytes
	hash = (hash ^ hash>>27) * 0x94d049bb133111eb
	return int((hash ^ hash>>31) % uint64(among))
}

// Shard names one log of an application.
type Shard struct {
	Index int // from 0
	Count int // of all shards; 0 for an application without groups
	// Origin is the same in all shards. For an opening it is zero if no other shard is open.
	Origin Origin
	// Exists says that an opening must find data, and must not create any.
	Exists bool
	// IDs has the ids of the data of this shard, and of the shards that it has met. An opening ignores them.
	IDs [MostShards]uint64
}

// Fits returns an error unless data that are the shard s can be opened as the shard that a URL names. It ignores the origins.
func (s Shard) Fits(named Shard) error {
	switch has, wants := max(s.Count, 1), max(named.Count, 1); {
	case has == 1 && wants > 1:
		return errors.New("the data has no shards: leave the parameter shards out, or restore a backup of it into new shards")
	case has != wants:
		return fmt.Errorf("the data has %d shards: add shards=%[1]d to the URL, with a release of Pawl that has shards", has)
	case s.Index != named.Index:
		return fmt.Errorf("the location of shard %d has the data of shard %d: correct the URL", named.Index, s.Index)
	}
	return nil
}

// Grouped is an optional interface of a Session.
type Grouped interface {
	// HasGroups reports whether the engine has the parameter shards, so that a tree of invocations must stay in its group.
	HasGroups() bool
}

// Sharded is implemented by the Session of an application with several logs. That session leads each call to its shard, and
// its Operator covers all shards. Its positions say nothing, and all are committed. The calls for an [Attempt] have to go to
// the session of the attempt's shard.
type Sharded interface {
	// Shards returns the session with each shard. The slice is shared and must not be changed.
	Shards() []Session
}

// SessionOf returns the session with the log of an actor: s itself, unless that is Sharded.
func SessionOf(s Session, a Actor) Session {
	if sharded, ok := s.(Sharded); ok {
		all := sharded.Shards()
		return all[a.Shard(len(all))]
	}
	return s
}
