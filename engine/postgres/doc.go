// Package postgres is the engine on PostgreSQL 15 or newer, for applications on many hosts. Importing it registers
// the URL schemes "postgres" and "postgresql":
//
//	postgres://user@host/db?schema=pawl
//
//	schema           the place of the application's tables; default: pawl. schema=public means pawl, unless Pawl's tables are already in public
//	                 Shard K, from 1, is in the schema SCHEMA_K
//	answer_timeout   the time after which a statement is given up and tried again; default: 15s
//
// Package keeper lists the parameters that it reads. The others, several hosts, PGPASSWORD and ~/.pgpass mean the same as
// for psql; postgres.go lists the exceptions.
//
// Two defaults differ from those of package keeper: checkpoint_every is 10s, which bounds the age of the view
// pawl.state, and lost is accept, so that the engine continues after a fail-over to a replica that was behind.
//
// # Files
//
//	postgres.go             the URL
//	database.go             connections, and the errors that pass
//	links.go                new connections, and hosts that fall silent
//	abandoned.go            the end of sessions whose statements were given up
//	commit.go               commits that no replica has confirmed
//	schema.go, schema1.sql  the tables, and their versions
//	rings.go, rings.sql     the tables that take turns, and are truncated; internal/ring plans that
//	arguments.go            statements with payloads
//	tape.go, listen.go      the journal: a row for each frame. tape_append.go writes, and tape_trim.go frees
//	bus.go, bus_conn.go     the messages of the relay, as notifications
//	turn.go                 the order in which processes without a keeper open the log
//	shelf.go                the files of the store, and the view of the state. shelf_places.go knows their tables, and shelf_upkeep.go frees
//	examine.go, space.go    the checks of pawl doctor, with rings_finding.go
package postgres
