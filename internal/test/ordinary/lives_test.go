//go:build packages

package ordinary_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/test/ordinary/lives"
)

// typedVerbs has the verbs of each player whose types a release can change. In Java the name of an undo function is a constant, so
// its type cannot differ from life to life. The values in TypeScript have no types.
var typedVerbs = map[string][]lives.Verb{
	"go":     {lives.Deposit, lives.Quote, lives.Sell},
	"python": {lives.Deposit, lives.Quote, lives.Sell},
	"java":   {lives.Deposit, lives.Quote},
}

// TestLives leads random workflows through their releases, and judges them by their worlds.
func TestLives(t *testing.T) {
	eachLanguage(t, lifePlayers, func(t *testing.T, language string, player []string) {
		for round := range *rounds {
			for i, r := range rollouts {
				names := lives.Names(*seed+(round*len(rollouts)+i)**each, *each)
				if *only != "" {
					names = strings.Split(*only, ",")
				}
				t.Run(r.name, func(t *testing.T) {
					r.play(t, player, names, lives.Setting{RollsBack: r.versions == rollBack, Typed: typedVerbs[language]})
				})
			}
		}
	})
}

func (r rollout) play(t *testing.T, player, names []string, setting lives.Setting) {
	var all []*lives.Life
	for _, name := range names {
		l, err := lives.Generate(name, setting)
		succeeds(t, err)
		all = append(all, l)
	}
	o := &operator{site: newSite(t, r, newOutside(t, all, map[string]*lives.World{}), t.TempDir(), player)}
	for release := range lives.Tour {
		o.live(release)
	}
	o.judge()
	if r.kills && o.killed == 0 && *only == "" {
		t.Error("no player was killed")
	}
}

func (o *operator) outcome(ctx context.Context, l *lives.Life) lives.Outcome {
	inv, err := o.api.Invocation(ctx, runOf(l).String())
	succeeds(o.t, err)
	outcome := lives.Outcome{Status: string(inv.Status), Why: inv.Why}
	if inv.Status == engine.StatusDone {
		succeeds(o.t, json.Unmarshal(inv.Value, &outcome.Books))
	}
	return outcome
}

// verdicts returns the verdict on each life, with its first reasons.
func (o *operator) verdicts(ctx context.Context) (verdicts []lives.Verdict, reasons []string) {
	reports := map[string]string{}
	for inv, err := range o.api.Invocations(ctx, client.Filter{Status: "parked"}, 0) {
		succeeds(o.t, err)
		if inv.Error == nil || inv.Error.Code != "unused_event" { // such a report says nothing about the world
			reports[lives.NameOf(inv.Actor)] = inv.Why
		}
	}
	for _, l := range o.lives {
		outcome := o.outcome(ctx, l)
		report, reported := reports[l.Name]
		outcome.Reported = reported
		o.with(l.Name, func(w *lives.World) {
			verdict, faults := lives.Judge(l, w, outcome)
			if faults = faults[:min(3, len(faults))]; verdict == lives.Reported {
				faults = append(faults, "the report: "+report)
			}
			verdicts, reasons = append(verdicts, verdict), append(reasons, strings.Join(faults, "; "))
		})
	}
	return verdicts, reasons
}

// judge fails the test for each life that is not right, and logs the counts by kind.
func (o *operator) judge() {
	var verdicts []lives.Verdict
	var reasons []string
	o.settle(func(ctx context.Context) bool { // Pawl may still try a parked run on the release that has joined last
		verdicts, reasons = o.verdicts(ctx)
		return !slices.Contains(verdicts, lives.Stopped)
	})
	if verdicts == nil {
		verdicts, reasons = o.verdicts(o.t.Context()) // something never comes to rest
	}
	total, byKind := map[lives.Verdict]int{}, map[string]map[lives.Verdict]int{}
	for i, l := range o.lives {
		kind, _, _ := strings.Cut(l.Name, "-")
		if total[verdicts[i]]++; verdicts[i] != lives.Right {
			if byKind[kind] == nil {
				byKind[kind] = map[lives.Verdict]int{}
			}
			byKind[kind][verdicts[i]]++
		}
		if verdicts[i] != lives.Right {
			o.t.Errorf("%s %v, %s, is %s: %s\n%s", l.Name, l.Kinds, l.Style, verdicts[i], reasons[i], o.worldLog(l))
		}
		if l.Style == lives.Taught && verdicts[i] == lives.Right {
			o.checkReplies(l)
		}
		if *only != "" {
			o.t.Logf("%s is %s: %s\n%s", l.Name, verdicts[i], reasons[i], o.story(l))
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(byKind)) {
		o.t.Logf("not right: %s %v", kind, byKind[kind])
	}
	o.t.Logf("%d lives, %d requests, %d kills, %d accepted plans: %v", len(o.lives), o.requestCount(), o.killed, o.accepted, total)
}

// story returns the code of a life in each release, and the log of its world.
func (o *operator) story(l *lives.Life) string {
	var text strings.Builder
	for release, code := range l.Code {
		if same := slices.IndexFunc(l.Code[:release], func(c lives.Code) bool { return c.String() == code.String() }); same >= 0 {
			fmt.Fprintf(&text, "release %d is release %d\n", release, same)
		} else {
			fmt.Fprintf(&text, "release %d:%s\n", release, code)
		}
	}
	return text.String() + o.worldLog(l)
}

// worldLog returns the effects and the operator's acts of a life. A failing test prints this log, since a second run may have another timing.
func (o *operator) worldLog(l *lives.Life) (text string) {
	o.with(l.Name, func(w *lives.World) { text = strings.Join(w.Log, "\n") })
	return text
}
