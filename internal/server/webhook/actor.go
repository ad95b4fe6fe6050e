package webhook

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/topics"
)

// The actor has one durable field, and one method.
const (
	causesField = "causes"
	announce    = "announce"
)

// The method returns when it should be called again with the same causes. Processes of other releases know true and false.
const atOnce, later, never = "true", `"later"`, "false"

var theActor = engine.Actor{Type: topics.Reserved + "webhook", ID: "all"}

// remembered is the time for which a cause that is gone is not announced again.
const remembered = 10 * time.Minute

// cause is an entry of the durable field.
type cause struct {
	Notice string    `json:"notice"` // the id
	Sent   bool      `json:"sent,omitempty"`
	Began  time.Time `json:"began,omitzero"`
	Gone   time.Time `json:"gone,omitzero"`
	// Trouble is the notice that has announced a trouble, or the unsent notice of its end.
	Trouble *Notice `json:"trouble,omitempty"`
	Action  action  `json:"action,omitzero"` // of a trouble
	Told    extent  `json:"told,omitzero"`

	// Each notice has its own retries, so that one which the receiver refuses holds no other back.
	Pause time.Duration `json:"pause_ns,omitempty"` // after the last attempt
	Retry time.Time     `json:"retry,omitzero"`
	Short bool          `json:"short,omitempty"` // the receiver has answered 413
}

// announcer is the part of a worker that its instances share.
type announcer struct {
	*Config
	worker *dispatch.Worker
	life   context.Context
}

func (a *announcer) actorType() *dispatch.Type {
	return &dispatch.Type{
		Name: theActor.Type, Identity: theActor.Type + "/1", Opaque: true, Methods: map[string]*dispatch.Method{announce: {Name: announce}},
		New: func(string) dispatch.Instance { return &instance{announcer: a} },
	}
}

// advance makes one step that has to be recorded before the next one, and says when another may follow.
func (a *announcer) advance(causes map[string]*cause, now time.Time) (next string, err error) {
	problems, err := a.problems(a.life)
	if err != nil {
		return "", err
	}
	present, added := subjects(&problems), a.note(causes, &problems, now)
	renewed, spreads := noteSpread(causes, present, now)
	if ended, err := a.noteEnds(causes, now); added || renewed || ended || err != nil {
		return atOnce, err
	}
	unsent := slices.DeleteFunc(slices.Sorted(maps.Keys(causes)), func(name string) bool {
		return causes[name].Sent || present[name] == nil && !causes[name].isEnd()
	})
	if len(unsent) == 0 && (spreads || slices.ContainsFunc(slices.Collect(maps.Values(causes)), (*cause).awaitsEnd)) {
		return later, nil
	} else if len(unsent) == 0 {
		return never, nil
	}
	name := slices.MinFunc(unsent, func(x, y string) int { return causes[x].Retry.Compare(causes[y].Retry) }) // a new one first
	if wait := causes[name].Retry.Sub(now); wait > 0 && wait <= max(longestPause, a.calm()) {                 // else a clock was ahead
		return later, nil
	}
	return atOnce, a.send(name, causes[name], &problems, now)
}

// send tries to send a notice, and notes the result in its cause. It returns an error only if the webhook is being stopped.
func (a *announcer) send(name string, c *cause, problems *report.Problems, now time.Time) error {
	p, told := a.news(name, c.Told, problems, now) // p is nil for the end of a trouble
	n, r := c.Trouble, usualRoom
	if p != nil {
		n = a.noticeOf(c.Notice, name, p)
	}
	if c.Short {
		r = leastRoom
	}
	n.fit(r)
	err := a.post(n)
	if err == nil {
		if *c = (cause{Notice: c.Notice, Sent: true, Began: c.Began, Told: told}); n.Event == eventFailing {
			c.Trouble, c.Action = n, actionOf(p)
		}
		return nil
	}
	if a.life.Err() != nil {
		return err
	}
	c.Pause = min(2*max(c.Pause, a.Interval), longestPause)
	c.Retry, c.Short = time.Now().Add(c.Pause), c.Short || errors.Is(err, errTooLarge)
	a.Logger.Warn("the webhook failed, and will be retried", "cause", n.Cause, "in", c.Pause, "error", err)
	return nil
}

// note updates the causes, and reports whether one is new.
func (a *announcer) note(causes map[string]*cause, problems *report.Problems, now time.Time) (added bool) {
	present := subjects(problems)
	for name, c := range causes {
		switch {
		case !c.Gone.IsZero() && !c.awaitsEnd() && now.Sub(c.Gone) > remembered:
			delete(causes, name)
		case present[name] != nil:
			c.Gone = time.Time{}
		case mustLast(name) && !c.Sent: // it has not lasted
			delete(causes, name)
		case c.Gone.IsZero() && isComplete(problems, name):
			c.Gone = now
		}
	}
	for name := range present {
		if causes[name] != nil {
			continue
		}
		if causes[name], added = (&cause{Notice: rand.Text(), Began: now}), true; mustLast(name) {
			causes[name].Retry = now.Add(a.calm())
		}
	}
	return added
}

// instance implements dispatch.Instance.
type instance struct {
	*announcer
	recorded, changed []byte // the durable field
}

func (i *instance) Load(fields []engine.Field) error {
	for _, c := range fields {
		if c.Field == causesField {
			i.recorded = c.Value
		}
	}
	return nil
}

func (i *instance) Invoke(*dispatch.Attempt, *dispatch.Method, []byte) dispatch.Result {
	causes := map[string]*cause{}
	if i.recorded != nil && json.Unmarshal(i.recorded, &causes) != nil || causes == nil { // an operator has edited the durable field
		causes = map[string]*cause{}
	}
	next, err := i.advance(causes, time.Now())
	if err != nil {
		return dispatch.Result{Failure: &engine.Failure{Message: err.Error()}}
	}
	i.changed, _ = json.Marshal(causes) // it has only plain values
	return dispatch.Result{Value: []byte(next)}
}

func (i *instance) Writes(dst []engine.Write) ([]engine.Write, error) {
	if i.changed == nil {
		return dst, nil
	}
	return append(dst, engine.Write{Op: engine.Put, Key: engine.Key{Field: causesField}, Value: i.changed}), nil
}

func (i *instance) Recorded() {
	if i.changed != nil {
		i.recorded, i.changed = i.changed, nil
	}
}

func (i *instance) Discard()                       { i.changed = nil }
func (*instance) Activate(*dispatch.Attempt) error { return nil }
func (*instance) Settle()                          {}
func (*instance) Deactivate()                      {}
