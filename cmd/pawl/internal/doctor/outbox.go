package doctor

import (
	"slices"

	"github.com/pawl-go/pawl/cmd/pawl/internal/databasecmd"
	"github.com/pawl-go/pawl/internal/report"
)

// examineOutbox reports the relay of the outbox, whose invocation keeps failing while rows cannot be sent.
func examineOutbox(problems *report.Problems, hosted bool) []finding {
	for _, p := range slices.Concat(problems.Failing, problems.Items) {
		if p.Type == databasecmd.RelayType {
			return []finding{{"outbox", false, p.Error}}
		}
	}
	if !hosted {
		return nil
	}
	return []finding{{"outbox", true, "a relay runs, and reports no problem"}}
}
