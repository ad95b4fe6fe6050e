// Package shards combines the sessions that a worker or client has with each shard into one session.
//
// Each shard is reached over a connection, even if this process serves it, so a worker learns only of committed records. One
// dispatcher can therefore work for all shards without comparing their positions. Shard 0 also has the data that belongs to no actor:
// the limits, the list of the workers, and their queries to each other.
//
// # The files
//
//   - Joining all shards, so that all sessions end when one ends: join.go.
//   - Routing each call to the shard of its actor: session.go.
//   - Finding an invocation by its id alone, and the chunks of a large value: attach.go, chunks.go.
//   - Getting permits from shard 0, and telling the other shards which invocations wait for them: permits.go.
//   - An operator's commands: operator.go, operator_ask.go, operator_limits.go, operator_erase.go.
//   - Lists and reports over all shards: operator_invocations.go, operator_pages.go, operator_reports.go, gaps.go.
package shards
