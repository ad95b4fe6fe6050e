//go:build packages

package endings

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// order is a run of a player's workflow.
type order struct {
	*shop
	t        *testing.T
	name, id string
}

func (s *shop) start(t *testing.T, in Input, script string) order {
	s.orders++
	o := order{shop: s, t: t, name: fmt.Sprint("o", s.orders)}
	s.bank.answer(o.name, strings.Split(script, ", ")...)
	in.First = max(in.First, 1)
	input, err := json.Marshal(in)
	must(t, err)
	started, err := s.app.Tell(t.Context(), client.Target{Type: "order", ID: o.name, Method: engine.WorkflowMethod}, input, "", time.Time{})
	must(t, err)
	o.id = started.ID
	return o
}

func (o order) received(verb string) []string { return o.bank.received(o.name, verb) }

func (o order) await(holds func(v1.Invocation) bool) v1.Invocation {
	o.t.Helper()
	for late := time.After(rig.Patience); ; {
		in, err := o.app.Invocation(o.t.Context(), o.id)
		if must(o.t, err); holds(in) {
			return in
		}
		select {
		case <-time.After(5 * time.Millisecond):
		case <-late:
			o.t.Fatalf("the order stays %s: %s", in.Status, in.LastError)
		}
	}
}

func (o order) finds(f client.Filter) (found []v1.Invocation) {
	for in, err := range o.app.Invocations(o.t.Context(), f, 1000) {
		must(o.t, err)
		found = append(found, in)
	}
	return found
}

// story waits until the order is parked, or has ended with its undos, and describes it.
func (o order) story() string {
	in := o.await(func(in v1.Invocation) bool {
		return slices.Contains([]engine.Status{engine.StatusDone, engine.StatusFailed, engine.StatusCanceled, engine.StatusParked}, in.Status) &&
			o.finds(client.Filter{Status: "scheduled,queued,running,retrying"}) == nil
	})
	o.t.Log(o.name, in.Status, in.LastError)
	effects := slices.DeleteFunc([]string{"release", "refund", "refund of nothing"}, func(verb string) bool { return o.received(verb) == nil })
	if slices.ContainsFunc(o.finds(client.Filter{Only: "reports"}), o.isAboutCharge) {
		effects = append(effects, "reported")
	}
	if in.Status != engine.StatusDone {
		return strings.TrimSuffix(fmt.Sprintf("%s: %s", in.Status, strings.Join(effects, ", ")), ": ")
	}
	result, err := o.app.Wait(o.t.Context(), o.id, rig.Patience)
	must(o.t, err)
	end := fmt.Sprintf("%s with %d keys", strings.Trim(string(result.Value), "\"\n"), distinct(o.received("charge")))
	return strings.Join(append([]string{strings.Replace(end, "1 keys", "1 key", 1)}, effects...), ", ")
}

func (o order) isAboutCharge(report v1.Invocation) bool {
	return slices.ContainsFunc(o.received("charge"), func(key string) bool { return strings.Contains(report.LastError, key) })
}

// resume resumes the order if it is parked, and returns its story.
func (o order) resume() string {
	if o.story() == "parked" {
		_, err := o.app.Resume(o.t.Context(), o.id, v1.Resume{})
		must(o.t, err)
	}
	return o.story()
}

func (o order) cancel() {
	_, err := o.app.Cancel(o.t.Context(), o.id, v1.Cancel{})
	must(o.t, err)
}

func (o order) skip() string {
	o.story()
	_, err := o.app.Skip(o.t.Context(), o.id)
	must(o.t, err)
	return strings.Replace(o.story(), "canceled", "skipped", 1)
}
