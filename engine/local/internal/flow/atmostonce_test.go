package flow

import (
	"reflect"
	"testing"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

func TestAnOlderComponentGetsNoTryOfAMarkedStep(t *testing.T) {
	p := &Pending{Request: &engine.Request{}, Keeps: []Kept{
		{ID: engine.ID{Hi: 1}, kind: keptAction, doubt: true, atMostOnce: true},
		{ID: engine.ID{Hi: 2}, kind: keptAction, failing: &setback{tries: 3}},
	}}
	for _, knows := range []bool{false, true} {
		m := &Member{}
		m.Types = []engine.Type{{Edition: engine.Edition2, KnowsAtMostOnce: knows}}
		want := []engine.Made{{ID: engine.ID{Hi: 1}, Unexpected: engine.NoTryLeft}, {ID: engine.ID{Hi: 2}}}
		if knows {
			want = []engine.Made{{ID: engine.ID{Hi: 1}, Doubt: true, AtMostOnce: true}, {ID: engine.ID{Hi: 2}, Tries: 3}}
		}
		if got := p.madeFor(m, atDay2); !reflect.DeepEqual(got, want) {
			t.Errorf("the component gets %+v, want %+v", got, want)
		}
		if got := new(Flow).admits(m.hosting(&m.Types[0]), p); got != knows {
			t.Errorf("a component that knows the mark (%v) gets the run: %v", knows, got)
		}
	}
}

func atDay2() time.Time { return time.Unix(0, 0).Add(24 * time.Hour) }

func TestAnOlderComponentGetsNoTryWithAnOldKey(t *testing.T) {
	m := &Member{}
	m.Types = []engine.Type{{Edition: engine.Edition2}}
	for life, want := range map[time.Duration]uint32{0: 0, -1: engine.HeldForSettle, time.Hour: engine.HeldForSettle, 25 * time.Hour: 0} {
		p := &Pending{Request: &engine.Request{}, Keeps: []Kept{{kind: keptAction, doubt: true, since: 1, keyLife: life}}}
		if got := p.madeFor(m, atDay2)[0]; got.Unexpected != want {
			t.Errorf("with a life of %v the component gets %+v", life, got)
		}
	}
}

func TestAnOlderComponentGetsNoTryAfterAFinding(t *testing.T) {
	m, key := &Member{}, engine.Derive("charge")
	m.Types = []engine.Type{{Edition: engine.Edition2}}
	note := Kept{ID: engine.SettlementOf(key), kind: keptRead, Outcome: &engine.Outcome{Value: (&engine.ActionFinding{Key: key.String()}).Note("")}}
	p := &Pending{Request: &engine.Request{}, Keeps: []Kept{{ID: key, kind: keptAction, doubt: true}, note}}
	if got := p.madeFor(m, atDay2)[0]; got.Unexpected != engine.HeldForSettle {
		t.Errorf("the component gets %+v", got)
	}
}

func TestARowKeepsTheFactsOfATry(t *testing.T) {
	for _, want := range []Kept{{kind: keptAction, doubt: true, atMostOnce: true, unreplied: 7, keyLife: -1}, {kind: keptAction, failing: &setback{tries: 3}}} {
		var w record.Encoder
		want.encode(&w)
		d := record.Decoder{Rest: w.Buf}
		d.Next()
		if got, err := decodeKept(d.Body); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, %v; want %+v", got, err, want)
		}
	}
}
