// Package leader runs an engine on systems that the users of Pawl already have: a log (package tape) and a
// place for the state (package shelf). One process at a time, the leader, has the engine open and serves the
// others. When it is gone any other one takes its place in about a second, since neither log nor state is on
// its disk.
//
// Packages kafka and postgres register URL schemes here (scheme.go). Their URLs have these parameters in common:
//
//	keeper        whether this process may become the leader, which writes the journal: yes (default), prefer
//	              (rather this process than others), or no
//	listen        the address on which this process accepts the other processes while it is the leader (default:
//	              any port of the network interface that reaches PostgreSQL or Kafka)
//	advertise     the host or address at which the other processes reach this one while it is the leader. If you
//	              set it, and this process reaches the servers through a local proxy, it listens on all interfaces
//	relay         on PostgreSQL: whether a process that cannot connect to the leader sends its messages through
//	              the database instead: yes (default), or no
//	lost          what to do if PostgreSQL or Kafka lost records that it had acknowledged: stop (default) until an
//	              operator runs pawl accept-loss, or accept each loss and continue at once, although steps are then
//	              lost or run again
//	damaged       the position of a damaged record in the journal. Pawl discards that record and all later ones,
//	              and continues
//	encryption_key_file   the file with the keys that encrypt your data (default: the keys in the environment
//	              variable PAWL_ENCRYPTION_KEY, or else no encryption)
//	lease (700ms)   how long the leader may keep answering after it sent its latest commit. Set it to about three
//	              times your slowest commit. A longer lease slows a failover, because a new leader first waits
//	              10/7 of this time
//	resume_timeout (1s)   how long a new leader waits for the processes of the previous leader to reconnect
//	shards        the number of shards, up to 16, each with its own journal. You cannot change it after the data
//	              is created. shards=1 only enforces that an invocation and all that it calls stay in one group of
//	              actors
//	NAME.K        sets the parameter NAME only for shard K, counting from 0. host.K gives that shard other servers
//	              than those in the URL
//	cache (96MiB), checkpoint (8MiB), checkpoint_every (30s), cycle, in_memory, retain, retain_bytes, keys, forget_ids, audit, history, history_bytes, skip_records, trace
//	              the same as for the embedded engine (package local), except for the defaults in parentheses
//
// # How it works
//
//	Open --> run: watch --> claim --> keep          run.go, watch.go   find the leader, or become it
//	           |                       |
//	           | the leader moves      | package local on the log and the shelf
//	           v                       v
//	worker: package remote ==> door: its server  door.go    how the leader is reached
//
// Only the leader and two standbys watch the log all the time. Every process has a scout, which gets bulletins from the
// leader, and decides by the rules of package duty when its process must open the log.
//
// The door is the server through which workers and clients reach the leader. A process that cannot connect to the door
// sends its messages through the log's servers instead, if they have a message bus (package relay).
//
// When the leader changes, each worker resumes its session at the new leader, as after a restart of pawl serve, and its methods
// continue. So a leader whose process is draining can hand over before its own last methods end.
//
// With shards, a process has one [Engine] for each shard that it has reached, and package shards routes the calls of its workers.
//
// # The files
//
// Leading:
//   - The engine, its URL schemes, and its open log and shelf: leader.go, scheme.go, part.go, journal.go.
//   - Finding the leader or becoming it, and handing over: run.go, watch.go, turn.go, depart.go.
//   - Scouts, and the bulletins that they get: scout.go, steer.go, bulletin.go, publish.go.
//   - The format of the data, and lost records: format.go, loss.go, acceptloss.go.
//
// Reaching the leader:
//   - Its server and its address: door.go, home.go, locate.go.
//   - Connecting directly or through the relay: dial.go, ways.go, network.go.
//
// Storage:
//   - Encryption of the log, the shelf and the history: encryption.go.
//   - The history, and a full shelf: vault.go, room.go.
//   - Backups: archive.go, export.go.
//   - The checks of pawl doctor, and conditions under which no other process could take over: examine.go, faults.go.
//   - The tables that an operator has to create: tables.go.
//
// Shards:
//   - Opening and checking them: shards.go, shardsopen.go, shardcheck.go, shardurl.go, process.go.
//   - The messages (parcels) between their leaders: courier.go, lines.go.
//   - Spreading them over the processes: balance.go.
package leader
