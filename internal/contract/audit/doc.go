// Package audit is the audit trail: the acts of operators, each with its person, its time, its objects and its outcome.
//
// The trail is the state of one reserved actor in each shard. So it needs no kind of record of its own, a leader of any
// release stores it, and checkpoints, copies on other hosts and backups have it. The actor has two maps:
//
//	acts     ID             the [Act] as JSON. IDs sort the newest first
//	actors   digest + ID    an index: the act names the actor with that digest
//
// An act is written twice under its ID: with the status unknown before it happens, and then with its outcome. It goes to any
// shard that answers, so two shards may have it. A reader merges the shards, and prefers the copy that has ended.
//
// Nothing but age removes an act: the leader of each shard applies [Expire]. An erasure only replaces the id of its actor by
// the digest ([Forget]).
//
// Package v1 decides which requests are acts. docs/operate/audit.md is the guide.
package audit
