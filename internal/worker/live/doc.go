// Package live lets clients follow logs and watch read-only methods, for the Go SDK, internal/server/lines and /v1.
// internal/spec/live is its model.
//
// Readers pull their updates: each compares its cursor with the newest view, so nothing is queued for a reader. All readers of one
// subject in a process therefore cost the engine as much as one reader. Only a reader that is far behind reads entries itself.
//
// # The files
//
//   - The goroutine of each subject, which waits for the engine and publishes views: feed.go.
//   - The feed of a log, its readers, and their updates and cursors: follow.go, update.go.
//   - The end of a run's log: run.go.
//   - The entries that a log has now, in pages: entries.go.
//   - The feed of a method, and its readers: watch.go.
//   - The bytes that readers and feeds may hold, and the size of an update: budget.go, held.go.
//   - Server-sent events, their data, and their end at a shutdown: sse.go, json.go, shutdown.go.
package live
