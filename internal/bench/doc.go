// Package bench has the benchmarks for contributors. Those for users are in internal/devtools/counter.
//
// The measurements are:
//
//   - [Size] measures the memory of calls and actors.
//   - [Reopen] measures the time from a restart after kill -9 to the first answer.
//   - [Mesh] measures messages between actors of package mesh, compared with bare TCP
//     and a Go channel (package messages).
//   - [Queue] measures package queue on one host, compared with a bare mapped log
//     (packages journals and rounds); [Replica] does the same on two and three hosts,
//     compared with bare TCP.
//   - [HTTP] measures calls over HTTP to an application behind pawl run, compared with
//     bare HTTP.
//   - [Recovery] measures the time from the failure of a worker, or of the server,
//     to the next answer.
//   - [Kafka] measures calls and failures on Kafka and Redis, compared with bare Kafka
//     and direct HTTP. Its jobs run on any engine of package leader (shared.go).
//   - [Checkpoint] measures the effect of checkpoints on calls.
//   - [Neighbours] measures the effect of other requests on calls to a quiet actor.
//   - [Languages] measures calls from Node, Python and Java.
//   - [Live] measures logs, streams of previews, and many readers.
//   - [Overhead] measures the mesh, the queue, replication and calls, each beside its baseline.
//
// Every job prints a report as text or as JSON. None passes or fails. The command is
// internal/bench/jobs; the directories dbos, protoactor and wals run the jobs with other
// systems for comparison.
package bench
