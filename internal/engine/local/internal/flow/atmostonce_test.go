package flow

import (
	"reflect"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

func TestADeliveryHasTheMarkOfAStep(t *testing.T) {
	p := &Pending{Request: &engine.Request{}, Keeps: []Kept{
		{ID: engine.ID{Hi: 1}, kind: keptAction, doubt: true, atMostOnce: true},
		{ID: engine.ID{Hi: 2}, kind: keptAction, failing: &setback{attempts: 3}},
	}}
	facts := &engine.StepFacts{}
	want := []engine.Made{{ID: engine.ID{Hi: 1}, Doubt: true, AtMostOnce: true, Facts: facts}, {ID: engine.ID{Hi: 2}, Attempts: 3, Facts: facts}}
	if got := p.made(); !reflect.DeepEqual(got, want) {
		t.Errorf("the component gets %+v, want %+v", got, want)
	}
}

func atDay2() time.Time { return time.Unix(0, 0).Add(24 * time.Hour) }

// Format 47 marked an action without an effect with the fields 10 and 64, and stored an edition in the field 65.
func TestAnEntryOfFormat47IsRead(t *testing.T) {
	var w record.Encoder
	w.Flag(10, true)
	w.Uint(9, uint64(keptAction))
	w.Flag(64, true)
	w.Uint(65, 3)
	want := Kept{kind: keptAction, lasts: true}
	if got, err := decodeKept(w.Buf); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
}

func TestARowKeepsTheFactsOfATry(t *testing.T) {
	for _, want := range []Kept{{kind: keptAction, doubt: true, atMostOnce: true, lasts: true, unreplied: 7, keyLife: -1}, {kind: keptAction, failing: &setback{attempts: 3}}} {
		var w record.Encoder
		want.encode(&w)
		d := record.Decoder{Rest: w.Buf}
		d.Next()
		if got, err := decodeKept(d.Body); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, %v; want %+v", got, err, want)
		}
	}
}
