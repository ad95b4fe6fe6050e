package v1

import (
	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/pawltype"
)

// described is a row of the table of routes, with its description for /v1/openapi.json.
type described struct {
	method, path string
	serve        serve
	summary      string
	query        string // the names of the query's parameters (or anyQuery), and headers as "Name:"
	in, out      any    // zero values of the bodies; nil: none, anyJSON: the application's
	status       int    // of success, if it is not 200
}

// anyJSON stands for a body that is the application's. As an answer it is 204 if it
// is empty.
type anyJSON struct{}

// result stands for the anyJSON that a method returns; 202 before it does.
type result struct{}

// acted stands for an Invocation after an operator's act: 202 if it has not ended,
// 204 if nothing is kept of it.
type acted struct{}

// records stands for a binary body: the records of a backup, or a profile.
type records struct{}

// plainText stands for a body that is text.
type plainText struct{}

// table is the one table of routes.
func (h *Handler) table() []described {
	const actor = "/v1/actors/{type}/{id}"
	const inv = "/v1/invocations/{inv}"
	return []described{
		{"POST", actor + "/call/{method}", h.call, "Call a method and wait for its result", "within Idempotency-Key: Prefer:", anyJSON{}, result{}, 0},
		{"POST", actor + "/tell/{method}", h.tell, "Send a request without waiting for its result; it is stored durably when the response arrives", "delay at within Idempotency-Key:", anyJSON{}, Accepted{}, 202},
		{"GET", "/v1/workflows", h.report(engine.SubjectWorkflows), "The runs of each workflow by status, release and cause; with a type, also by step", "type window", nil, report.Workflows{}, 0},
		{"POST", "/v1/workflows/{type}/{id}", h.start, "Start a run of a workflow, unless it exists; it is stored durably when the response arrives", "delay at within", anyJSON{}, Accepted{}, 202},
		{"POST", "/v1/workflows/{type}/{id}/runs", h.startNewRun, "Start a new run of a workflow, unless the last run is open; the key names the start", "delay at within Idempotency-Key: Prefer:", anyJSON{}, Accepted{}, 202},
		{"POST", "/v1/invocations", h.invoke, "Call or tell, with the target in the body", "Idempotency-Key: Prefer:", Request{}, result{}, 0},
		{"GET", "/v1/invocations", h.listInvocations, "List invocations, newest first", filter + " order limit cursor values", nil, Page[Invocation]{}, 0},
		{"GET", "/v1/invocations:count", h.report(engine.SubjectCounts), "Count invocations by status and type", filter, nil, report.Counts{}, 0},
		{"GET", inv + "/history", h.report(engine.SubjectHistory), "All steps from the outermost caller on, with attempts and times", "", nil, report.History{}, 0},
		{"POST", "/v1/invocations:cancel", h.many("cancel"), "Cancel invocations by ids or by a filter, or list which would be canceled", "", Many{}, Acted{}, 0},
		{"POST", "/v1/invocations:resume", h.many("resume"), "Resume many parked invocations", "", Many{}, Acted{}, 0},
		{"GET", "/v1/workflows/{type}/{id}/follow", h.followRun, "The entries and previews of a run's log, as Server-Sent Events, up to its end; resumable", "after follow Last-Event-ID:", nil, updateStream{}, 0},
		{"POST", "/v1/invocations:redo", h.redo, "Rewind runs to a step and run them again from there, or return the plan for that", "", Redo{}, Redone{}, 0},
		{"POST", "/v1/invocations:retry", h.many("retry"), "Retry many failing invocations now", "", Many{}, Acted{}, 0},
		{"POST", "/v1/invocations:settle", h.settleMany, "List the keys of many actions in doubt, or settle them by a filter or from a CSV file", "", SettleMany{}, SettledMany{}, 0},
		{"POST", "/v1/invocations:skip", h.many("skip"), "Give up many parked invocations, and free their actors", "", Many{}, Acted{}, 0},
		{"POST", "/v1/invocations:answer", h.many("answer"), "End many invocations with a result or an error that you supply", "", Many{}, Acted{}, 0},
		{"GET", inv, h.getInvocation, "One invocation", "", nil, Invocation{}, 0},
		{"GET", inv + "/tree", h.tree, "Who waits for whom, from the outermost caller", "", nil, Tree{}, 0},
		{"GET", inv + "/steps", h.report(engine.SubjectSteps), "The steps of a workflow's run, with their inputs, results, attempts and times", "", nil, report.Timeline{}, 0},
		{"GET", inv + "/steps/{name}", h.stepValue, "The whole result of a step or an action, or the input of its undo", "kind part", nil, anyJSON{}, 0},
		{"GET", inv + "/input", h.input, "The whole input", "step", nil, anyJSON{}, 0},
		{"GET", inv + "/outcome", h.outcome, "The outcome; a long poll", "wait run_token", nil, result{}, 0},
		{"POST", inv + "/cancel", h.cancel, "End an invocation with the error canceled", "", Cancel{}, acted{}, 0},
		{"GET", inv + "/saved", h.savedRun, "An open or parked run of a workflow, as a file for a replay in a test", "", nil, map[string]any{}, 0},
		{"POST", inv + "/answer", h.answer, "End an invocation with a result or an error that you supply", "", Answer{}, acted{}, 0},
		{"POST", inv + "/resume", h.resume, "Resume a parked invocation", "", Resume{}, acted{}, 0},
		{"POST", inv + "/settle", h.settleStep, "Settle an action in doubt: say whether it took effect. An empty body stops its retries", "", Settlement{}, acted{}, 0},
		{"POST", inv + "/retry", h.tryNow, "Retry a failing invocation now, or wake a sleeping workflow", "", Retry{}, acted{}, 0},
		{"POST", inv + "/skip", h.skip, "Give up a parked invocation, and free its actor", "", nil, acted{}, 0},
		{"GET", "/v1/questions", h.listQuestions, "List the open waits for events, by actor and name", "type id name limit cursor", nil, Page[Question]{}, 0},
		{"GET", "/v1/questions/{question}", h.getQuestion, "One open wait for an event", "", nil, Question{}, 0},
		{"POST", "/v1/questions/{question}/answer", h.replyToQuestion, "Send the event for a wait; the first event counts, and repeating it is safe", "", anyJSON{}, nil, 204},
		{"GET", actor + "/questions/{name}/subject", h.subject, "The whole subject of an open wait for an event", "invocation", nil, anyJSON{}, 0},
		{"POST", actor + "/answers/{name}", h.replyToQuestion, "Send the event with this name, for which the actor is waiting", "", anyJSON{}, nil, 204},
		{"GET", "/v1/actors", h.listActors, "List the actors of a type, or find them by indexed fields", "type prefix state where descending fields indexed limit cursor", nil, Page[Actor]{}, 0},
		{"POST", actor + "/offers/{name}", h.offer(engine.OfferEvent), "Send an event that is stored until it is received; of the events with one key, the first counts", "unless_ended Idempotency-Key:", anyJSON{}, nil, 204},
		{"POST", "/v1/workflows/{type}/{id}/offers/{name}", h.startAndOffer(engine.OfferEvent), "Start a run of a workflow, unless it exists, and send it an event, in one commit", "unless_ended next_run Idempotency-Key:", StartingOffer{}, nil, 204},
		{"POST", actor + "/requests/{name}", h.offer(engine.OfferRequest), "Send an event to a run of a workflow, and wait for its reply", "Idempotency-Key: Prefer:", anyJSON{}, result{}, 0},
		{"POST", "/v1/workflows/{type}/{id}/requests/{name}", h.startAndOffer(engine.OfferRequest), "Start a run of a workflow, unless it exists, send it an event, and wait for its reply", "next_run Idempotency-Key: Prefer:", StartingOffer{}, result{}, 0},
		{"GET", "/v1/offers", h.listOffers, "List the stored events that were not received yet", "type id name limit cursor", nil, Page[Offer]{}, 0},
		{"GET", actor + "/offers/{name}/value", h.offerValue, "The whole value of the oldest such stored event", "key made size", nil, anyJSON{}, 0},
		{"GET", "/v1/actors:count", h.countActors, "Count the actors of a type by the values of an indexed field", "type by where descending limit cursor", nil, Page[Tally]{}, 0},
		{"GET", "/v1/history", h.report(engine.SubjectRetention), "How far back ended invocations are kept", "", nil, report.Retention{}, 0},
		{"GET", "/v1/indexes", h.report(engine.SubjectIndexes), "The indexes, with their fields and conditions", "", nil, report.Indexes{}, 0},
		{"GET", actor + "/history", h.report(engine.SubjectActor), "The actor's queue, its last steps, and the writer of each value", "all", nil, report.ActorHistory{}, 0},
		{"GET", actor, h.getActor, "One actor that has state or requests, or is paused", "", nil, Actor{}, 0},
		{"POST", "/v1/actors:erase", h.eraseMany, "Erase the runs with some labels and a list of actors, or list which runs would be erased", "", pawltype.Erasure{}, pawltype.Erased{}, 0},
		{"POST", "/v1/actors:purge", h.purgeMany, "Purge actors by ids or by idle time, or list which would be purged", "", PurgeMany{}, Acted{}, 0},
		{"POST", "/v1/actors:convert", h.convertMany, "Convert the state of a page of actors to the newest version of their type", "", Convert{}, Converted{}, 0},
		{"DELETE", actor, h.purge, "Purge: cancel pending invocations, drop state, reminders and subscriptions", "", nil, nil, 204},
		{"POST", actor + "/erase", h.erase, "Purge, and remove the actor's invocations from lists, history, later backups and the files", "", nil, pawltype.Erased{}, 0},
		{"POST", actor + "/cancel", h.cancelHolders, "Cancel softly the invocations that hold the actor or wait there for answers", "or_wait", Reason{}, Acted{}, 0},
		{"POST", actor + "/pause", h.pause, "Pause the actor: start no method on it", "", nil, nil, 204},
		{"POST", actor + "/unpause", h.unpause, "Let a paused actor continue", "", nil, nil, 204},
		{"POST", actor + "/deactivate", h.deactivate, "Drop the instance in memory", "", nil, nil, 204},
		{"GET", actor + "/state", h.state, "The recorded state", "", nil, Page[Field]{}, 0},
		{"PATCH", actor + "/state", h.patchState, "Change several single-value fields at once; null removes a value", "", map[string]anyJSON{}, nil, 204},
		{"GET", actor + "/state/{key}", h.field, "A durable field, or the entries of a map", "from limit", nil, anyJSON{}, 0},
		{"PUT", actor + "/state/{key}", h.putField, "Set a durable field", "If-Match: If-None-Match:", anyJSON{}, nil, 204},
		{"PATCH", actor + "/state/{key}", h.patchState, "Change entries of a map, all at once; null removes", "", map[string]anyJSON{}, nil, 204},
		{"DELETE", actor + "/state/{key}", h.dropField, "Remove a durable field, or a whole map", "If-Match:", nil, nil, 204},
		{"GET", actor + "/state/{key}/{entry}", h.entry, "An entry of a map", "", nil, anyJSON{}, 0},
		{"PUT", actor + "/state/{key}/{entry}", h.putField, "Set an entry of a map", "If-Match: If-None-Match:", anyJSON{}, nil, 204},
		{"DELETE", actor + "/state/{key}/{entry}", h.dropField, "Remove an entry of a map", "If-Match:", nil, nil, 204},
		{"GET", actor + "/follow/{log}", h.follow, "The entries and previews of a log, as Server-Sent Events; resumable", "after follow Last-Event-ID:", nil, updateStream{}, 0},
		{"GET", actor + "/watch/{method}", h.watch, "The results of a read-only method as they change, as Server-Sent Events", "input", nil, resultStream{}, 0},
		{"GET", actor + "/reminders", h.reminders, "List reminders", "", nil, Page[Reminder]{}, 0},
		{"GET", actor + "/reminders/{name}", h.reminder, "One reminder", "", nil, Reminder{}, 0},
		{"GET", actor + "/reminders/{name}/input", h.reminderInput, "The whole input of a reminder", "", nil, anyJSON{}, 0},
		{"PUT", actor + "/reminders/{name}", h.remind, "Set a reminder", "", SetReminder{}, nil, 204},
		{"DELETE", actor + "/reminders/{name}", h.unremind, "Remove a reminder", "", nil, nil, 204},
		{"POST", actor + "/reminders/{name}/run", h.runReminder, "Fire a reminder now, in addition to its schedule", "Idempotency-Key:", nil, Accepted{}, 202},
		{"POST", actor + "/reminders/{name}/backfill", h.backfill, "Start the runs that a schedule missed in a range of time", "", Backfill{}, Backfilled{}, 0},
		{"POST", actor + "/reminders/{name}/pause", h.pauseReminder(true), "Stop the firings of a reminder", "", nil, nil, 204},
		{"POST", actor + "/reminders/{name}/unpause", h.pauseReminder(false), "Let a paused reminder continue", "", nil, nil, 204},
		{"GET", actor + "/subscriptions", h.subscriptions, "List subscriptions", "", nil, Page[Subscription]{}, 0},
		{"PUT", actor + "/subscriptions/{name}", h.subscribe, "Subscribe to a topic", "", Subscription{}, nil, 204},
		{"DELETE", actor + "/subscriptions/{name}", h.unsubscribe, "Give up a subscription", "", nil, nil, 204},
		{"GET", "/v1/topics/{topic}", h.topic, "Who has subscribed to a topic", "", nil, Page[Subscription]{}, 0},
		{"POST", "/v1/topics/{topic}/publish", h.publish, "Publish an event; durable when answered", "delay at Idempotency-Key:", anyJSON{}, Accepted{}, 202},
		{"GET", "/v1/components", h.workers, "The connected processes, and the engine's totals", "", nil, Workers{}, 0},
		{"POST", "/v1/components/{name}/drain", h.drain, "Drain a worker: finish its running methods, return its other requests, and end it", "", Drain{}, nil, 202},
		{"GET", "/v1/types", h.types, "Actor types that are hosted, stored or waited for", "all", nil, Page[Type]{}, 0},
		{"GET", "/v1/lines", h.lines, "Become the connection of an application in another language (docs/reference/protocol.md)", "Upgrade:", nil, nil, 101},
		{"GET", "/v1/events", h.events, "What the application does, as Server-Sent Events; resumable", "type id method invocation event after follow all values Last-Event-ID:", nil, eventStream{}, 0},
		{"GET", "/v1/events:latest", h.latestEvents, "The newest events, the newest first", "type id method invocation event values limit deep", nil, Page[Event]{}, 0},
		{"GET", "/v1/components:history", h.comings, "The last workers that have joined, have left or were lost", "", nil, Page[report.Change]{}, 0},
		{"GET", "/v1/types/{type}", h.getType, "One hosted type, with the schemas of its methods", "", nil, Type{}, 0},
		{"GET", inv + "/story", h.report(engine.SubjectStory), "The history, with the tells, undos and firings that it has caused", "", nil, report.History{}, 0},
		{"GET", actor + "/story", h.report(engine.SubjectStory), "The histories of the actor's newest invocations", "", nil, report.History{}, 0},
		{"GET", "/v1/search", h.report(engine.SubjectSearch), "Find actors and invocations by an id, an idempotency key or an indexed value", "q", nil, report.Matches{}, 0},
		{"GET", "/v1/waits", h.report(engine.SubjectWaits), "All waiting calls, behind the actors that hold them up", "at", nil, report.Waits{}, 0},
		{"GET", "/v1/problems", h.report(engine.SubjectProblems), "Parked and failing invocations by their cause", "", nil, report.Problems{}, 0},
		{"GET", "/v1/stats", h.report(engine.SubjectStats), "Rates, errors and times by method", "window type", nil, report.Stats{}, 0},
		{"GET", "/v1/schedules", h.report(engine.SubjectSchedules), "Reminders and delayed tells, the next first", "type id prefix limit", nil, report.Schedules{}, 0},
		{"GET", "/v1/reminders", h.allReminders, "All reminders, by type, id and name", "type cursor limit", nil, Page[ListedReminder]{}, 0},
		{"GET", "/v1/limits", h.report(engine.SubjectLimits), "Limits, and the invocations that wait for them", "", nil, report.Limits{}, 0},
		{"PUT", "/v1/limits/{name}", h.setLimit, "Override or pause a limit", "", engine.Override{}, nil, 204},
		{"DELETE", "/v1/limits/{name}", h.setLimit, "Restore the limit of the code", "", nil, nil, 204},
		{"GET", "/v1/releases", h.report(engine.SubjectReleases), "The versions of the application, and the open runs that still need them", "", nil, report.Releases{}, 0},
		{"POST", "/v1/releases/{version}/use", h.onRelease(engine.Operator.UseRelease), "Make a release current: other releases get only the work that needs them", "", nil, nil, 204},
		{"POST", "/v1/releases/{version}/bar", h.bar(true), "Give no more work to a release", "", nil, nil, 204},
		{"POST", "/v1/releases/{version}/unbar", h.bar(false), "Let a barred release get work again", "", nil, nil, 204},
		{"GET", "/v1/audit", h.listActs, "The audit trail: the commands of operators, newest first", "type id person action status since until limit cursor", nil, Page[audit.Act]{}, 0},
		{"POST", "/v1/audit", h.reportAct, "Record a change that the sender makes itself: its action before, and its status afterwards", "", DirectAct{}, audit.Act{}, 0},
		{"GET", "/v1/session", h.session, "The name and role of the sender, and the application", "", nil, Session{}, 0},
		{"POST", "/v1/session", h.login, "Log in: exchange a token for a cookie", "", Login{}, Session{}, 0},
		{"DELETE", "/v1/session", h.logout, "Log out", "", nil, nil, 204},
		{"GET", "/v1/backup", h.backup, "A copy of all that the engine keeps, for pawl backup", "", nil, records{}, 0},
		{"GET", "/v1/profiles/{name}", h.profile, "A profile of this process for go tool pprof: cpu, heap, allocs or goroutine", "seconds", nil, records{}, 0},
		{"GET", "/v1/health/live", h.live, "Liveness: the process answers", anyQuery, nil, map[string]string{}, 0},
		{"GET", "/v1/health/ready", h.ready, "Readiness: the process is connected, and its engine accepts writes", anyQuery, nil, map[string]string{}, 0},
		{"GET", "/v1/openapi.json", h.openAPI, "This description", "", nil, object{}, 0},
		{"GET", "/metrics", h.metrics, "Counts, for Prometheus", anyQuery, nil, plainText{}, 0},
	}
}
