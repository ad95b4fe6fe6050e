// Package hosts runs a crash run on three hosts: three child processes on loopback that
// have copies of one journal, with the durability "replicated". One of them, the
// source, does the work; the other two are standbys that apply the journal as it
// arrives.
//
//	run: kill -9 -> one (source)     two (standby)       three (standby)
//	                 X                 | <- take over      | promises
//	                 |                 v                   |
//	                 | started       source, from the lowest unit without answer
//	                 v anew            |                   |
//	               standby <-----------+-----------------> standby
//
// The parent requests the take-over like an operator, through the host's control
// socket, which `pawl queue replication` uses too. The killed host returns as a
// standby. The host that has been a standby for longest takes over next, so each host
// is the source in turn, and must have all committed data.
package hosts
