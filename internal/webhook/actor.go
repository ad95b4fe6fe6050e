package webhook

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/report"
	"github.com/pawl-go/pawl/internal/dispatch"
	"github.com/pawl-go/pawl/internal/topics"
)

// The actor has one cell, and one method. That returns true if it should be called again.
const (
	causesCell = "causes"
	announce   = "announce"
)

var theActor = engine.Actor{Type: topics.Reserved + "webhook", ID: "all"}

// remembered is the time for which a cause that is gone is not announced again.
const remembered = 10 * time.Minute

// cause is an entry of the cell.
type cause struct {
	Notice string    `json:"notice"` // the id
	Sent   bool      `json:"sent,omitempty"`
	Gone   time.Time `json:"gone,omitzero"`
}

// announcer is the part of a component that its instances share.
type announcer struct {
	*Config
	component *dispatch.Component
	life      context.Context
}

func (a *announcer) actorType() *dispatch.Type {
	return &dispatch.Type{
		Name: theActor.Type, Identity: theActor.Type + "/1", Methods: map[string]*dispatch.Method{announce: {Name: announce}},
		New: func(string) dispatch.Instance { return &instance{announcer: a} },
	}
}

// advance makes one step that has to be recorded before the next one, and reports whether another may follow.
func (a *announcer) advance(causes map[string]*cause, now time.Time) (more bool, err error) {
	problems, err := a.problems(a.life)
	if err != nil {
		return false, err
	}
	if note(causes, &problems, now) {
		return true, nil
	}
	for _, p := range problems.Items {
		if c := causes[p.Cause]; !c.Sent {
			err := a.post(a.noticeOf(c.Notice, p))
			c.Sent = err == nil
			return true, err
		}
	}
	return false, nil
}

// note updates the causes, and reports whether one is new.
func note(causes map[string]*cause, problems *report.Problems, now time.Time) (added bool) {
	for name, c := range causes {
		switch present := slices.ContainsFunc(problems.Items, func(p *report.Problem) bool { return p.Cause == name }); {
		case !c.Gone.IsZero() && now.Sub(c.Gone) > remembered:
			delete(causes, name)
		case present:
			c.Gone = time.Time{}
		case c.Gone.IsZero() && problems.Causes == len(problems.Items): // else it may be among the rarer ones
			c.Gone = now
		}
	}
	for _, p := range problems.Items {
		if causes[p.Cause] == nil {
			causes[p.Cause], added = &cause{Notice: rand.Text()}, true
		}
	}
	return added
}

// instance implements dispatch.Instance.
type instance struct {
	*announcer
	recorded, changed []byte // the cell
}

func (i *instance) Load(cells []engine.Cell) error {
	for _, c := range cells {
		if c.Cell == causesCell {
			i.recorded = c.Value
		}
	}
	return nil
}

func (i *instance) Invoke(*dispatch.Attempt, *dispatch.Method, []byte) dispatch.Result {
	causes := map[string]*cause{}
	if i.recorded != nil && json.Unmarshal(i.recorded, &causes) != nil || causes == nil { // an operator has edited the cell
		causes = map[string]*cause{}
	}
	more, err := i.advance(causes, time.Now())
	if err != nil {
		return dispatch.Result{Failure: &engine.Failure{Message: err.Error()}}
	}
	i.changed, _ = json.Marshal(causes) // it has only strings and times
	return dispatch.Result{Value: fmt.Append(nil, more)}
}

func (i *instance) Writes(dst []engine.Write) ([]engine.Write, error) {
	if i.changed == nil {
		return dst, nil
	}
	return append(dst, engine.Write{Op: engine.Put, Key: engine.Key{Cell: causesCell}, Value: i.changed}), nil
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
