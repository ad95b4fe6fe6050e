package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

// effectsOfRemoval says in lines what a purge or an erasure of an actor does to its open invocations, its events and its reports; "" if it has none.
func effectsOfRemoval(ctx context.Context, cl *client.Client, a engine.Actor) (string, error) {
	if a.Type == "" || a.ID == "" { // no filter selects only such an actor
		return "", nil
	}
	open, err := cl.Many(ctx, "cancel", v1.Many{Filter: client.Filter{Type: a.Type, ID: a.ID}.Fields(), DryRun: true})
	if err != nil {
		return "", err
	}
	timeline := &report.Timeline{}
	if len(open.Items) > 0 {
		timeline = timelineOf(ctx, cl, a.String())
	}
	events, err := droppedEvents(ctx, cl, a, timeline)
	if len(open.Items) == 0 || err != nil {
		return events, err
	}
	var sent, dropped []report.Owed
	for _, u := range slices.Concat(slices.Collect(maps.Values(open.Undos))...) {
		if u.Type == a.Type && u.Actor == a.ID {
			dropped = append(dropped, u)
		} else {
			sent = append(sent, u)
		}
	}
	text := fmt.Sprintf("this cancels %d invocation(s) of %s\n", len(open.Items), cli.Visible(a.String())) + reachNote(open.Reach)
	if sent != nil {
		text += "it runs these undos: " + countUndos(sent) + "\n"
	}
	if dropped != nil {
		text += "unless you cancel first, it drops these undos: " + countUndos(dropped) + "\n"
	}
	if names := effectsThatStay(timeline, sent); names != nil {
		text += "it does not undo these steps: " + strings.Join(names, ", ") + "\n"
	}
	var reports strings.Builder
	for _, one := range open.Items {
		if in := one.Invocation; in != nil && in.Undoes != "" && in.Method == engine.WorkflowMethod && in.Attempts == 0 && in.Status == engine.StatusParked {
			reports.WriteString("it drops this report: " + cli.Visible(in.Why) + "\n")
		}
	}
	return text + reports.String() + events, nil
}

// mostEventsNamed bounds the offers that droppedEvents names.
const mostEventsNamed = 20

// droppedEvents returns the line that names the unused offers of an actor and the unreceived answers of its run; "" if there are none.
func droppedEvents(ctx context.Context, cl *client.Client, a engine.Actor, t *report.Timeline) (string, error) {
	names := slices.Clone(t.Unreceived)
	for o, err := range cl.Offers(ctx, a, "", mostEventsNamed+1) {
		if err != nil {
			return "", err
		}
		if o.Key != "" {
			o.Name += " (key " + o.Key + ")"
		}
		names = append(names, o.Name)
	}
	if len(names) > mostEventsNamed {
		names = append(names[:mostEventsNamed], "and more")
	}
	if len(names) == 0 {
		return "", nil
	}
	return fmt.Sprintf("it drops these unused events of %s: %s\n", cli.Visible(a.String()), cli.Visible(strings.Join(names, ", "))), nil
}

// effectsThatStay names the steps of a run that may have happened, and that none of some undos takes back.
func effectsThatStay(t *report.Timeline, undos []report.Owed) (names []string) {
	undone := map[string]bool{}
	for i := range undos {
		undone[undos[i].Of] = true
	}
	for _, s := range t.Steps {
		if s.ID != "" && !undone[s.ID] && (s.Status == engine.StatusDone || s.Doubt || s.Tries > 0 && !s.Status.Over()) {
			names = append(names, cli.Visible(s.Name))
		}
	}
	return names
}

// sayEffectsOfRemoval prints effectsOfRemoval for each actor.
func (c *commands) sayEffectsOfRemoval(ctx context.Context, cl *client.Client, actors ...engine.Actor) error {
	for _, a := range actors {
		text, err := effectsOfRemoval(ctx, cl, a)
		if err != nil {
			return err
		}
		fmt.Fprint(c.Errs, text)
	}
	return nil
}
