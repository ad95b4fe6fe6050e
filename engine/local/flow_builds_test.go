package local

import (
	"testing"

	"github.com/pawl-go/pawl/engine"
)

// TestBuildsKeepTheirOrder resumes two sessions, of which the later one has the older build.
func TestBuildsKeepTheirOrder(t *testing.T) {
	f, w := newFlow(nil), newEncoder()
	defer w.free()
	ops := []joinedOp{{number: 5, version: "new", rank: 5}, {number: 6, version: "old", rank: 1}}
	for i := range ops {
		w.joined(opJoined, &ops[i])
	}
	if err := f.replayRecord(w.b, 1); err != nil {
		t.Fatal(err)
	}
	for _, op := range []joinedOp{ops[1], ops[0]} {
		f.offer(&member{number: op.number, Component: engine.Component{Version: op.version, Types: []engine.Type{{Name: "A"}}}})
	}
	if b := oldestFor(engine.Actor{Type: "A", ID: "1"}, f.hosts["A"], "M", offer.has); b == nil || b.version != "new" {
		t.Error("an actor whose past is unknown may run on the old build")
	}
}
