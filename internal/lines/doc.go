// Package lines hosts actors whose code runs in another process, for the SDKs of other
// languages. That process, the application, opens one connection, and each message on it is
// one line of JSON. docs/reference/protocol.md describes the messages.
//
// A connection is one life of a component: [Serve] joins the engine at the application's
// hello, and the component fails if the connection ends without a leave.
//
//	message.go, ops.go    the messages, and the members of each op; quick.go decodes the frequent messages
//	conn.go               reading and writing them
//	link.go, hello.go     one connection, and the types that it hosts
//	outside.go            requests from outside of methods
//	instance.go, maps.go  an actor in the application's memory, and its unrecorded writes
//	run.go, effects.go    one attempt, and all that leaves with its outcome
//	slots.go              the bound on the attempts that run at once
//	turn.go               its nested calls, and calls that come back to its actor
//	flow.go               actions and questions
//	workflow.go           the order of the messages of a workflow; workflowsteps.go has its steps
//	check.go, rehearse.go the check before a deployment, and its replays of open runs
//	operate.go            the functions of operators; runlist.go has the lists of runs
//	queries.go            the bounds within which a query fails alone
//	unanswered.go         the records for which the application does not wait
//	workers.go            the goroutines of requests
//	problem.go            errors
//	enginelog.go          the warnings and errors of the engine, for the application's logger
//
// The goroutine that reads the connection never waits for a method, and a sender never waits
// for the connection, so neither side can block the other.
package lines
