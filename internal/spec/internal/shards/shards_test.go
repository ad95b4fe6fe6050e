package shards

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/spec/model"
)

// payments has the further receivers of the payments that the tests explore.
var payments = [][]actor{nil, {mate, neighbor, outsider}}

func TestScopesThatKeepTheGuarantees(t *testing.T) {
	for _, m := range []Scope{WholeShards, Receivers, FarReceivers} {
		for _, further := range payments {
			states, err := model.Explore(start(further...), m)
			if t.Logf("%q with tells to %v: %d states", m, further, states); err != nil {
				t.Error(err)
			}
		}
	}
}

// Each counter-example ends with a call that overtakes a tell, although the client knows of the payment.
func TestScopesThatAreTooNarrow(t *testing.T) {
	for _, c := range []struct {
		scope   Scope
		further []actor
		breaks  string
		witness actor // whose answer shows the payment, or for "tells first" the sender
	}{
		{Nothing, nil, "tells first", sender},
		{Answer, nil, "all or none", sender},
		{Sender, []actor{mate}, "all or none", mate},
		{Group, []actor{neighbor}, "all or none", neighbor},
		{HomeShard, []actor{outsider}, "all or none", target},
		{SenderAllLate, []actor{neighbor}, "all or none", neighbor},
	} {
		_, err := model.Explore(start(c.further...), c.scope)
		t.Logf("%s: %v", c.scope, err)
		if err == nil || !strings.HasPrefix(err.Error(), c.breaks) || c.breaks != "tells first" && !strings.Contains(err.Error(), "the "+c.witness.String()+" answers, ") {
			t.Errorf("%s: want a path that breaks %q through the %v", c.scope, c.breaks, c.witness)
		}
	}
}

// The guarantees do not need whole shards to wait. That is the price of hiding records by one position.
func TestWhatALostShardStops(t *testing.T) {
	for _, further := range payments {
		s := start(further...)
		s.lost = true
		for _, m := range []Scope{Receivers, FarReceivers} {
			if _, err := model.Explore(s, m); err != nil {
				t.Errorf("%s, with tells to %v: %v", m, further, err)
			}
		}
		if _, err := model.Explore(s, WholeShards); err == nil || !strings.HasPrefix(err.Error(), "deadlock") {
			t.Errorf("with tells to %v, the engine's rules hold up no other work: %v", further, err)
		}
	}
}
