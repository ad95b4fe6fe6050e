package v1

import (
	"net/http"
	"strings"
)

// actRule says when a request of a route is an act, which the audit trail keeps. A dry run and the call of a read-only method never are.
type actRule uint8

const (
	always     actRule = iota
	byOperator         // applications use the route for their work: an act only from a named person, the command line or the console
	evenUnkept         // like always, and it continues if the trail cannot be written: it needs no record, and may be the repair
	never
)

// action describes the acts of a route.
type action struct {
	name string
	rule actRule
}

const (
	actorRoute      = " /v1/actors/{type}/{id}"
	invocationRoute = " /v1/invocations/{inv}"
	runRoute        = " /v1/workflows/{type}/{id}"
)

// actions has each route that is not a plain GET, by method and path.
var actions = map[string]action{
	"POST" + actorRoute + "/call/{method}":          {"call", byOperator},
	"POST" + actorRoute + "/tell/{method}":          {"tell", byOperator},
	"POST /v1/invocations":                          {"call", byOperator}, // or the verb in its body
	"POST" + runRoute:                               {"start", byOperator},
	"POST" + runRoute + "/runs":                     {"start-new-run", byOperator},
	"POST" + actorRoute + "/offers/{name}":          {"offer", byOperator},
	"POST" + runRoute + "/offers/{name}":            {"start-and-offer", byOperator},
	"POST" + actorRoute + "/requests/{name}":        {"request", byOperator},
	"POST" + runRoute + "/requests/{name}":          {"start-and-request", byOperator},
	"POST /v1/questions/{question}/answer":          {"answer-question", byOperator},
	"POST" + actorRoute + "/answers/{name}":         {"answer-question", byOperator},
	"POST /v1/topics/{topic}/publish":               {"publish", byOperator},
	"PUT" + actorRoute + "/subscriptions/{name}":    {"subscribe", byOperator},
	"DELETE" + actorRoute + "/subscriptions/{name}": {"unsubscribe", byOperator},
	"GET /v1/lines":                                 {"connect", byOperator},

	"POST /v1/invocations:cancel":        {"cancel", always},
	"POST" + invocationRoute + "/cancel": {"cancel", always},
	"POST" + actorRoute + "/cancel":      {"cancel", always},
	"POST /v1/invocations:resume":        {"resume", always},
	"POST" + invocationRoute + "/resume": {"resume", always},
	"POST /v1/invocations:retry":         {"retry", always},
	"POST" + invocationRoute + "/retry":  {"retry", always},
	"POST /v1/invocations:settle":        {"settle", always},
	"POST" + invocationRoute + "/settle": {"settle", always},
	"POST /v1/invocations:skip":          {"skip", always},
	"POST" + invocationRoute + "/skip":   {"skip", always},
	"POST /v1/invocations:answer":        {"answer", always},
	"POST" + invocationRoute + "/answer": {"answer", always},
	"POST /v1/invocations:redo":          {"redo", always},

	"POST /v1/actors:erase":                        {actionErase, always},
	"POST /v1/actors:purge":                        {"purge", always},
	"POST /v1/actors:convert":                      {"convert", always},
	"DELETE" + actorRoute:                          {"purge", always},
	"POST" + actorRoute + "/erase":                 {actionErase, always},
	"POST" + actorRoute + "/pause":                 {"pause", always},
	"POST" + actorRoute + "/unpause":               {"unpause", always},
	"POST" + actorRoute + "/deactivate":            {"deactivate", always},
	"PATCH" + actorRoute + "/state":                {"set-state", always},
	"PUT" + actorRoute + "/state/{key}":            {"set-state", always},
	"PATCH" + actorRoute + "/state/{key}":          {"set-state", always},
	"PUT" + actorRoute + "/state/{key}/{entry}":    {"set-state", always},
	"DELETE" + actorRoute + "/state/{key}":         {"remove-state", always},
	"DELETE" + actorRoute + "/state/{key}/{entry}": {"remove-state", always},

	"PUT" + actorRoute + "/reminders/{name}":           {"set-schedule", always},
	"DELETE" + actorRoute + "/reminders/{name}":        {"remove-schedule", always},
	"POST" + actorRoute + "/reminders/{name}/run":      {"run-schedule", always},
	"POST" + actorRoute + "/reminders/{name}/backfill": {"backfill", always},
	"POST" + actorRoute + "/reminders/{name}/pause":    {"pause-schedule", always},
	"POST" + actorRoute + "/reminders/{name}/unpause":  {"unpause-schedule", always},

	"PUT /v1/limits/{name}":             {"set-limit", always},
	"DELETE /v1/limits/{name}":          {"reset-limit", always},
	"POST /v1/releases/{version}/use":   {"use-release", always},
	"POST /v1/releases/{version}/bar":   {"bar-release", always},
	"POST /v1/releases/{version}/unbar": {"unbar-release", always},
	"POST /v1/components/{name}/drain":  {"drain", evenUnkept},

	"POST /v1/session":   {rule: never}, // a login changes no data
	"DELETE /v1/session": {rule: never},
	"POST /v1/audit":     {rule: never}, // it records the act of its sender
}

const actionErase = "erase"

// actsInAllShards has the actions that may write to each shard. The subscriptions of an actor, and the records of messages to it, may be in any shard.
var actsInAllShards = []string{actionErase, "purge", "convert", "use-release", "bar-release", "unbar-release"}

// actionOf returns the action of a route. A changing route that the table lacks is always recorded, under its path.
func actionOf(d *described) action {
	if a, ok := actions[d.method+" "+d.path]; ok {
		return a
	}
	if d.method == http.MethodGet {
		return action{rule: never}
	}
	return action{d.method + " " + d.path, always}
}

// The trail has only these parameters of a request. So a new parameter, which may be a payload, stays out until it is named here.
var (
	keptOfPath  = strings.Fields("method name key entry version topic")
	keptOfQuery = strings.Fields("delay at within next_run unless_ended or_wait")
	keptOfBody  = strings.Fields(`reason force soft accept keep repeat clear_progress from until step new_key again older grace
		method delay at within every cron zone misfire overlap topic at_once rate per_ns each paused`)
	keptOfFilter = strings.Fields("type prefix method status form root cause since until by at release only") // of others only the name
)
