package webhook

import (
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/internal/report"
)

// A fault of the engine (report.Problems.Faults) gets its notice when it has lasted, as blocked work does: the failover of a server causes a short fault.

const eventFault = "fault"

// faultPrefix begins the name of a fault among the causes.
const faultPrefix = eventFault + " "

func isFault(name string) bool { return strings.HasPrefix(name, faultPrefix) }

// addFaults adds a subject for each cause. It has the text of the oldest fault, and counts those of all shards.
func addFaults(all map[string]*report.Problem, faults []report.Fault) {
	for _, f := range faults {
		name := faultPrefix + f.Cause
		if all[name] == nil {
			all[name] = &report.Problem{Cause: f.Cause, Error: f.Error, Since: f.Since, Advice: &report.Advice{Text: f.Remedy}}
		}
		all[name].Count += max(f.Count, 1)
	}
}

// faultSentence is Notice.sentence for that event.
func (n *Notice) faultSentence(r room) string {
	return fmt.Sprintf("%s: the engine needs an operator: %s\n%s\npawl problems", plain(n.App), plain(n.Error), plain(shortened(n.advice.Text, r.error)))
}
