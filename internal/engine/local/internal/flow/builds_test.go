package flow

import (
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// TestBuildsKeepTheirOrder resumes two sessions, of which the later one has the older build.
func TestBuildsKeepTheirOrder(t *testing.T) {
	f, w := New(nil), record.NewEncoder()
	defer w.Free()
	ops := []record.JoinedOp{{Number: 5, Version: "new", Rank: 5}, {Number: 6, Version: "old", Rank: 1}}
	for i := range ops {
		w.Joined(record.OpJoined, &ops[i])
	}
	if err := f.ReplayRecord(w.Buf, 1); err != nil {
		t.Fatal(err)
	}
	for _, op := range []record.JoinedOp{ops[1], ops[0]} {
		f.Placement.Add(&Member{Number: op.Number, Worker: engine.Worker{Version: op.Version, Types: []engine.Type{{Name: "A"}}}}, f.Sessions)
	}
	if b := OldestFor(engine.Actor{Type: "A", ID: "1"}, f.Placement.Hosts["A"], "M", Hosting.has); b == nil || b.version != "new" {
		t.Error("an actor whose past is unknown may run on the old build")
	}
}
