// Package shards makes one session of a component's sessions with all shards of an application.
//
//	join.go       joins all shards; if one session ends, all end
//	session.go    leads each call to the shard of its actor
//	attach.go     finds an invocation by its id alone
//	permits.go    gets permits from shard 0, and tells the other shards which invocations wait for them
//	operator*.go  the operator's acts, and lists and reports over all shards
//
// Each shard is served by another process, or by this one over a connection, so a component hears only of committed records. That is why
// one dispatcher can work for all shards without comparing their positions. Shard 0 also has what belongs to no actor: the limits, the
// list of the components, and their questions to each other.
package shards
