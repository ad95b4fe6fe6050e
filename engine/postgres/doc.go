// Package postgres is the engine on PostgreSQL 15 or newer, for applications on many hosts. Importing it registers
// the URL schemes "postgres" and "postgresql":
//
//	postgres://user@host/db?schema=pawl
//
//	schema        the PostgreSQL schema for Pawl's tables (default: pawl). schema=public also selects pawl, unless
//	              Pawl's tables are already in public. Shard K, counting from 1, uses the schema SCHEMA_K
//	answer_timeout   how long Pawl waits for PostgreSQL to answer a statement, before it gives up and sends the
//	              statement again (default: 15s)
//
// Package leader lists the parameters that it reads. The others, several hosts, PGPASSWORD and ~/.pgpass mean the same as
// for psql; postgres.go lists the exceptions.
//
// Two defaults differ from those of package leader: checkpoint_every is 10s, which bounds the age of the view
// pawl.state, and lost is accept, so that the engine continues after a fail-over to a replica that was behind.
//
// # The files
//
//   - The URL: postgres.go.
//   - Connections, temporary errors, and hosts that stop answering: database.go, links.go.
//   - Ending the sessions whose statements timed out: abandoned.go.
//   - Commits that no replica confirmed: commit.go.
//   - The tables and their versions: schema.go, schema1.sql.
//   - The tables that Pawl leaves to an operator, since subscribers need them first: publications.go.
//   - Detecting data that is missing, or only partly restored: gone.go, whole.go.
//   - The tables that are used in rotation and truncated, as internal/ring plans: rings.go, rings.sql.
//   - The snapshots of other sessions, for which a truncation waits: snapshots.go.
//   - Statements with payloads: arguments.go.
//   - The journal, with a row for each frame: tape.go, tape_append.go, tape_trim.go, listen.go.
//   - The messages of the relay, as notifications: bus.go, bus_conn.go.
//   - The order in which processes open the log while there is no leader: turn.go.
//   - The files of the store, and the view of the state: shelf.go, shelf_list.go, shelf_read.go, shelf_places.go, shelf_upkeep.go.
//   - The checks of pawl doctor: examine.go, space.go, rings_finding.go.
package postgres
