// Package views answers the questions of operators: lists, counts, events, histories, stories and searches.
//
// # The idea
//
// The engine writes no extra record for views. The journal already has every event, so a view decodes the journal's
// records when an operator requests that view. Each view merges three sources:
//
//   - Pending requests are in the flow and the ledger, which [Source] reads.
//   - Requests that have just ended are in the journal and its index of outcomes, which [Source] and [Ended] read.
//   - Older requests are in [History], which holds excerpts of the deleted parts of the journal.
//
// An excerpt keeps the ops about invocations at their positions, without the values of durable fields. So the code that reads the
// journal reads the history too. Both are divided into blocks, each with a filter of the ids and names in it, so that
// the story of one order reads a few blocks and not the whole week.
//
// # Invariants
//
//	V1 A view changes nothing. This package gets the engine only as interfaces that read, and never sees a flow.Flow.
//	V2 A view never delays calls: it holds the engine's mutex only inside a method of Source, in short holds. The
//	   mutexes of this package are taken before the engine's mutex, and no call of the application takes them.
//	V3 All that this package keeps is a cache, which may be dropped at any time. The exceptions are the pictures of the
//	   last ten minutes' waits, and the marks in [Erased]. Each cache is bounded, except for the index of the open runs.
//	V4 Every record is read through [Erased.Strip], so no view shows erased data.
//	V5 A list or a count reads one [Snapshot], so it has each invocation once, whether that is in memory or on disk.
//
// # The files
//
//   - The entry point, its read-only view of the engine, and hiding erased data: views.go, source.go, erased.go.
//   - The runs, children, calls and undos that an erasure removes: remains.go, remains_lives.go, remains_follow.go.
//   - Lists, counts, waits and problems: invocations.go, census.go, cursors.go.
//   - The parts of those views that read the ledger: count.go, stored.go, endedruns.go.
//   - An ended invocation, described from its records: outcomes.go.
//   - The index of open runs and reports, which is in memory while operators use it: runtable.go, runselect.go, runfollow.go,
//     runsnapshot.go.
//   - The index of ended runs in the store: runbuckets.go.
//   - The runs of each workflow by status, release, cause and step: workflows.go, workflowsteps.go.
//   - The steps of a run, and the whole of a value that other views abbreviate: timeline.go, values.go.
//   - Records as events: events.go.
//   - One invocation or actor over time, and the cache for that: history.go, story.go, tree.go, reading.go.
//   - The names that recorded data needs, for the check of a release: uses.go.
//   - The search box of the console: search.go.
//   - Reading the journal and the history, with filters that skip blocks: records.go, scan.go, split.go, catalog.go.
//   - Copying records into the history: excerpt.go, pastresults.go, paststored.go.
package views
