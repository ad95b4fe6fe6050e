// Package bench measures Pawl on the current machine, through its public SDK.
//
// The measurements are:
//
//   - [Call] measures the durable counter: "add to a durable counter by its key and
//     return the new value", compared with a bare probe of the same job.
//   - [Size] measures the memory of calls and actors.
//   - [Reopen] measures the time from a restart after kill -9 to the first answer.
//   - [Mesh] measures messages between actors of package mesh, compared with bare TCP
//     and a Go channel (package messages).
//   - [Queue] measures package queue on one host, compared with a bare mapped log
//     (packages journals and rounds); [Replica] does the same on two and three hosts,
//     compared with bare TCP.
//   - [HTTP] measures calls over HTTP to an application behind pawl run, compared with
//     bare HTTP.
//   - [Serve] measures the durable counter in a worker behind pawl serve, compared
//     with one process.
//   - [Recovery] measures the time from the failure of a worker, or of the server,
//     to the next answer.
//   - [Kafka] measures calls and failures on Kafka and Redis, compared with bare Kafka
//     and direct HTTP. Its jobs run on any engine of package leader (shared.go).
//   - [Checkpoint] measures the effect of checkpoints on calls.
//   - [Neighbours] measures the effect of other requests on calls to a quiet actor.
//
// Every job prints a report as text or as JSON. None passes or fails. The command is
// pawl bench; the directories dbos, protoactor and wals run the jobs with other systems
// for comparison.
package bench
