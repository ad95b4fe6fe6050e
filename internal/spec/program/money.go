package program

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/spec"
)

// chargedOnce checks that at most one key may have been charged, and is refunded after an error.
func chargedOnce(f Final) string {
	if seen := f.World.History.Outside; len(seen) > 1 && seen["A1/!card"] != spec.Refused {
		return fmt.Sprintf("the outside may have charged two keys: %v", seen)
	}
	return refunded(f)
}

// payments returns the programs in which a charge is in doubt, comes again, or meets a fault or a
// time-out.
func payments() []*Program {
	order := Request{Actor: "a", Method: "main", Key: "k"}
	return []*Program{
		flow(&Program{
			Name: "doubt", About: "a refusal after a time-out or a failure keeps the undo, and a retry keeps the key", Failures: 2,
			Check: chargedOnce, Detects: spec.DoubtDropsUndo | spec.DoubtChangesKey | spec.CutLeavesNoDoubt,
		}, undo("card"), timesOut("card"), act("card"), result("card", "ok", "no"), retryAt("no", 2), failAt("no", "no"), write(val("shipped"))),
		flow(&Program{
			Name: "generations", About: "a key that comes again after its run is forgotten has actions of its own", Failures: 2,
			Clients: []Client{{Name: "A", Calls: []Request{order, order}}}, Check: keys(2), Detects: spec.KeyWithoutGeneration,
		}, act("card"), result("card", "ok"), end(X)),
		flow(&Program{
			Name: "saga-fault", About: "a fault of the code parks an invocation, and only a skip refunds its charge", Failures: 2,
			Operator: []Act{{spec.RuleSkip, "A1"}, {spec.RuleResume, "A1"}}, Check: refunded, Detects: spec.FaultSendsUndos,
		}, undo("card"), act("card"), result("card", "ok"), faultOnce(), write(val("shipped"))),
		flow(&Program{
			Name: "time-out", About: "a time-out does not fire after the payment that has removed it", Failures: 2,
			Clients: clients(Request{Actor: "a", Method: "main"}, Request{Actor: "a", Method: "add", Arg: "t", Tell: true}),
			Check:   looksLike("a", "p|tp"), Detects: spec.FiringStays,
		}, unschedule("B1"), read(intoX), write(join(X, val("p")))),
	}
}
