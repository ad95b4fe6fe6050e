// Package live lets clients follow logs and watch read-only methods, for the Go SDK, internal/lines and /v1.
// spec/live is its model.
//
//	log.go       the recorded form of a log: a map with numbered keys, and a cell with its bounds
//	feed.go      one goroutine for each subject, which waits for the engine and publishes views
//	follow.go    the feed of a log, and its readers; update.go, their updates and cursors
//	watch.go     the feed of a method, and its readers
//	budget.go    the bytes that readers and feeds may hold; held.go, the bytes that an update counts
//	sse.go       server-sent events; json.go, their data
//
// Readers pull. Each compares its cursor with the newest view, so nothing is queued for it, and all
// readers of a subject in a process cost the engine as much as one. Only a reader that is far behind
// reads entries itself.
package live
