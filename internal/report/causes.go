package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Troubles are the statuses that have causes, the most urgent first.
var Troubles = []engine.Status{engine.StatusParked, engine.StatusRetrying, engine.StatusFailed}

// mostUrgent bounds Workflow.Causes, and mostDescribed the examples that are read to find these.
const mostUrgent, mostDescribed = 20, 200

// MostUrgent sorts causes, and returns those for Workflow.Causes.
func MostUrgent(causes []*RunsOfCause) []*RunsOfCause {
	return top(joinOverlapping(causes), mostUrgent, byUrgency)
}

// DescribeUrgent is MostUrgent for causes that get their advice from describe. Frequent refusals do not displace a rare failure.
func DescribeUrgent(causes []*RunsOfCause, describe func(*RunsOfCause)) []*RunsOfCause {
	causes = top(joinOverlapping(causes), mostDescribed, byUrgency)
	n := 0
	for urgent := 0; n < len(causes) && urgent < mostUrgent; n++ {
		if describe(causes[n]); causes[n].rank() < len(Troubles) {
			urgent++
		}
	}
	return top(causes[:n], mostUrgent, byUrgency)
}

func (c *RunsOfCause) rank() int {
	if c.Advice != nil && c.Advice.Act == None {
		return len(Troubles)
	}
	return slices.Index(Troubles, c.Status)
}

func byUrgency(a, b *RunsOfCause) int {
	return cmp.Or(a.rank()-b.rank(), b.Count-a.Count, cmp.Compare(a.Cause, b.Cause), cmp.Compare(a.At, b.At))
}

// joinOverlapping joins the lines of one cause and status into a line without a step, if the filter of one line could select runs of another.
func joinOverlapping(causes []*RunsOfCause) []*RunsOfCause {
	byCause, joined := map[string][]*RunsOfCause{}, []*RunsOfCause{}
	for _, c := range causes {
		key := c.Cause + " " + string(c.Status)
		byCause[key] = append(byCause[key], c)
	}
	for _, lines := range byCause {
		if stepsOverlap(lines) {
			for _, c := range lines[1:] {
				lines[0].add(c)
			}
			lines[0].At, lines = "", lines[:1]
		}
		joined = append(joined, lines...)
	}
	return joined
}

func stepsOverlap(lines []*RunsOfCause) bool {
	return slices.ContainsFunc(lines, func(wide *RunsOfCause) bool {
		prefix, _, isPattern := strings.Cut(wide.At, "*")
		return (isPattern || wide.At == "") && slices.ContainsFunc(lines, func(c *RunsOfCause) bool { return c != wide && strings.HasPrefix(c.At, prefix) })
	})
}
