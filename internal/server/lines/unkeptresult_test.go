package lines

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// The SDKs of all other languages report a result that cannot be encoded with this message.
func TestResultThatCannotBeKeptWarnsOfTheNextRelease(t *testing.T) {
	inWorld(t, func(w *world) {
		a := w.connect(0, `{"op":"hello","v":2,"types":{"A":{"methods":["@workflow"]}}}`)
		synctest.Wait()
		call, err := w.client.Start(t.Context(), dispatch.Call{To: engine.Actor{Type: "A", ID: "a"}, Method: engine.WorkflowMethod})
		if err != nil {
			t.Fatal(err)
		}
		run := a.gets("run").Run
		fmt.Fprintf(a, `{"op":"act","n":1,"run":%d,"name":"insert"}`+"\n", run)
		key := a.getsTurn().Key
		fmt.Fprintf(a, `{"op":"acted","n":2,"run":%d,"name":"insert","key":%q,"happened":true,"error":{"kind":"pawl","code":"bad_payload","message":"a Decimal"}}`+"\n", run, key)
		a.getsTurn()
		a.ends(&Message{Run: run})
		synctest.Wait()
		in, err := w.client.Session().Operator().Invocation(t.Context(), call.ID)
		if err != nil || in.Status != engine.StatusParked || !strings.Contains(in.Outcome.Failure.Message, "the next release runs the action again") {
			t.Errorf("the run is %+v, %v", in, err)
		}
	})
}
