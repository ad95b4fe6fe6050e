package fate

import "time"

// Language is that of an action's code, by the name that its SDK states.
type Language string

// The languages of Pawl's own SDKs.
const (
	Go         Language = "go"
	TypeScript Language = "node"
	Python     Language = "python"
	Java       Language = "java"
)

// Policy has all that a program says about the attempts of an action.
type Policy struct {
	Language Language
	Backoff

	Reads, Repeats bool // the action is declared to have no effect, or to be safe to repeat
	Transaction    bool
	AtMostOnce     bool // only NotDone leads to another attempt
	OfTool         bool // the action is the tool of an agent
	HasUndo        bool
	IsLong         bool // the action has saved progress, or waits for another run
}

// longestPatientWait bounds the waits of a patient policy without a Max.
const longestPatientWait = 15 * time.Minute

// waitAfter is Wait for an action. Under a patient policy the longest wait grows to a tenth of the trouble's age, which is the sum of the
// waits since its first failure. So an outage of an hour costs about 40 attempts, and delays an action by at most 7 further minutes.
func (p Policy) waitAfter(n Counts) time.Duration {
	if p.Patient && p.Max <= 0 {
		p.Max = max(LongestWait, p.First)
		for i, age := 1, time.Duration(0); i < n.Streak && p.Max < longestPatientWait; i++ {
			age += p.Wait(i)
			p.Max = min(max(p.Max, age/10), longestPatientWait).Truncate(time.Second)
		}
	}
	return p.Wait(n.Attempts - n.Named)
}
