// Package lines hosts actors whose code runs in another process, for the SDKs of other
// languages. That process, the application, opens one connection, and each message on it is
// one line of JSON. docs/reference/protocol.md describes the messages.
//
// Each connection is one worker or client. [Serve] joins the engine when the application sends its hello. If the
// connection ends without the message leave, the worker counts as failed.
//
// The goroutine that reads the connection never waits for a method, and a sender never waits for the connection, so neither side can
// block the other.
//
// # The files
//
// The connection:
//   - The messages, and the fields of each op: message.go, ops.go. The bounds on their size: sizes.go.
//   - Reading and writing messages, and the goroutines that handle them: conn.go, workers.go, unanswered.go.
//   - One connection, and the types that it hosts: link.go, hello.go.
//   - The rows of the outbox in a test: outbox.go.
//   - Errors, and the engine's warnings for the application's logger: problem.go, enginelog.go.
//
// Actors:
//   - Requests from outside of methods: outside.go.
//   - An actor in the application's memory, and its unrecorded writes: instance.go, maps.go, numbers.go, logs.go.
//   - The conversions between the versions of state: conversions.go.
//   - One attempt, the effects that are recorded with its outcome, and the bound on concurrent attempts: run.go, effects.go, slots.go.
//   - Nested calls, and calls back to the same actor: turn.go.
//   - The clock and the random values of a method: clock.go.
//   - Searches by index, live readers, and the reads of actions: search.go, readers.go, actionreads.go.
//
// Actions and workflows:
//   - Actions and waits for events: flow.go.
//   - How an attempt of an action ends, retry policies and settlements: endings.go, finishing.go, retries.go, findings.go.
//   - Undos, cancellations and deadlines: undo.go, stop.go.
//   - The order of a workflow's messages, and its steps: workflow.go, workflowsteps.go, ahead.go.
//   - Starts, schedules, events and children: starts.go, schedules.go, events.go, joins.go.
//   - Recorded values that the application decodes, and fields that its types lack: decode.go, lost.go.
//
// Operators:
//   - Commands, lists of runs, and the bounds within which a query fails alone: operate.go, runlist.go, queries.go.
//   - Erasures, and their statement for the application's databases: erase.go.
//   - The check before a deployment, and its replays of open runs: check.go, rehearse.go.
package lines
