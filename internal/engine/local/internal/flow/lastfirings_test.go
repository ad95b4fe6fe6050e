package flow

import (
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// withoutField returns a marker as a build writes it that does not know a field.
func withoutField(marker []byte, unknown protowire.Number) (kept []byte) {
	for len(marker) > 0 {
		field, _, size := protowire.ConsumeField(marker)
		if field != unknown {
			kept = append(kept, marker[:size]...)
		}
		marker = marker[size:]
	}
	return kept
}

// Release 0.9 applies the removal of a reminder, and leaves the row of its last firing as it is.
func TestALastFiringIsForgottenAfterACheckpointOfAnOlderBuild(t *testing.T) {
	reminder := engine.Reminder{Actor: engine.Actor{Type: "meter", ID: "m"}, Name: "tick", Method: "Tick"}
	request := reminder.FiringAt(engine.Derive("firing"), reminder.Due, reminder.Due)
	row := (&Taken{Pending: Pending{Request: &request, Status: InFlow, At: 7, Asked: 7, nth: firstListed, isLastFiring: true}}).Encode()
	restore := func(marker []byte) *Flow {
		f, saved := New(nil), &SavedRequest{}
		if err := f.DecodeMarker(marker); err != nil {
			t.Fatal(err)
		}
		if err := saved.Decode(row, &f.Names); err != nil {
			t.Fatal(err)
		}
		if err := f.AdoptRows([]*SavedRequest{saved}); err != nil {
			t.Fatal(err)
		}
		return f
	}
	f := New(nil)
	f.Last = 9
	if !restore(f.EncodeMarker()).Requests[request.ID].isLastFiring {
		t.Error("a checkpoint of this build has lost the last firing")
	}
	upgraded := restore(withoutField(f.EncodeMarker(), fieldWatchedSince))
	if upgraded.Requests[request.ID].isLastFiring || restore(upgraded.EncodeMarker()).Requests[request.ID].isLastFiring {
		t.Error("the firing still counts as the last one")
	}
}
