//go:build packages

package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/browser"
)

// queriesFor has, for a page or a section in docs, the queries that must find it among their first three results.
var queriesFor = map[string][]string{
	"guides/upgrades.html#rolling-back":               {"rollback", "roll-back", "rollb"},
	"operate/many-hosts.html#when-the-leader-changes": {"failover", "leader election", "high availability"},
	"guides/upgrades.html":                            {"versioning", "worker versioning"},
	"guides/cancel.html":                              {"cancellation", "cancelation", "deadline", "terminate", "how to cancel a workflow"},
	"guides/workflows.html#nondeterministic-replay":   {"nondeterminism", "non-determinism error"},
	"guides/workflows.html#events":                    {"signal", "signals", "human in the loop"},
	"guides/workflows.html#long-loops":                {"continue-as-new", "ContinueAsNew", "continue as new"},
	"guides/workflows.html#children":                  {"child workflow", "Delegate"},
	"guides/workflows.html#cleaning-up":               {"cleanup"},
	"guides/workflows.html#changing-the-code":         {"Patched", "GetVersion"},
	"guides/flows.html":                               {"activity", "activities", "saga", "compensation", "non-retryable error", "ActOn", "act_on", "idempotency key"},
	"guides/retries.html":                             {"timeout", "activity timeout", "heartbeat", "SaveProgress"},
	"guides/events.html":                              {"update"},
	"guides/schedules.html":                           {"cron"},
	"guides/limits.html":                              {"rate limit"},
	"guides/runs.html":                                {"search attributes"},
	"operate/bad-release.html":                        {"reset", "fork"},
	"operate/encryption.html":                         {"encryption", "encrpytion", "PAWL_ENCRYPTION_KEY"},
	"api/go.html#registerundo":                        {"RegisterUndo", "pawl.RegisterUndo"},
	"api/commands.html#pawl-runs-resume":              {"pawl runs resume"},
}

func TestSearchFindsTheGuide(t *testing.T) {
	dir := t.TempDir()
	if err := ours(t).write(dir); err != nil {
		t.Fatal(err)
	}
	p := browser.Open(t)
	p.Go("file://" + dir + "/index.html")
	p.Fill("input", "workflow")
	p.Shows("output a", "") // the index is loaded, so each further search ends within its input event
	for want, queries := range queriesFor {
		for _, query := range queries {
			var found []string
			p.Fill("input", query)
			p.Eval(`[...document.querySelectorAll("output a")].slice(0, 3).map(a => a.href.split("/docs/").pop())`, &found)
			if !slices.ContainsFunc(found, func(url string) bool { return strings.HasPrefix(url, want) }) {
				t.Errorf("%q finds %v, want %s", query, found, want)
			}
		}
	}
}
