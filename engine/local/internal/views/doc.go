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
// An excerpt keeps the ops about invocations at their positions, without the values of cells. So the code that reads the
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
//	invocations, census          lists, counts, waits and problems
//	outcomes                     an ended invocation, from its records
//	count, stored, endedruns     the parts of these that read the ledger
//	runtable, runselect          the open runs and reports of the ledger, in memory while operators ask for them
//	runfollow, runsnapshot       keeping the index in memory up to date, and reading it at one moment
//	cursors                      the cursors of a list
//	runbuckets                   the ended runs, from their index in the store
//	workflows, workflowsteps     the runs of each workflow by status, release, cause and step
//	timeline                     the steps of a run
//	events                       records as events
//	history, story, tree         one invocation or actor over time; reading caches these
//	uses                         the names that recorded data need, for the check of a release
//	search                       the search box of the console
//	records, scan, split         reading the journal and the history; catalog and excerpt make their filters
package views
