package webhook

import (
	"fmt"
	"strings"
)

// Blocked work (report.Problems.Blocked) gets its notice when it has lasted for calmIntervals, since each restart of the workers blocks work briefly.
// So does an actor that falls behind (report.Problems.Behind), since a longer burst may still pass.

const eventBlocked, eventBehind = "blocked", "behind"

// These begin the names of the two among the causes.
const blockedPrefix, behindPrefix = eventBlocked + " ", eventBehind + " "

func isBlocked(name string) bool { return strings.HasPrefix(name, blockedPrefix) }
func isBehind(name string) bool  { return strings.HasPrefix(name, behindPrefix) }

// mustLast reports whether a cause gets its notice only when it has lasted.
func mustLast(name string) bool { return isBlocked(name) || isBehind(name) || isFault(name) }

// blockedSentence is Notice.sentence for that event. It has only the first command of the advice, which changes nothing.
func (n *Notice) blockedSentence(r room) string {
	where, command := plain(n.Example), n.advice.Commands[0]
	if n.Count > 1 {
		where += fmt.Sprintf(" and %d more", n.Count-1)
	}
	if plain(shortened(command, r.name)) != command {
		command = "pawl problems"
	}
	return fmt.Sprintf("%s: %s is blocked (%s): %s\n%s\n%s", plain(n.App), plain(n.Workflow+n.Method), where, plain(n.Error), plain(shortened(n.advice.Text, r.error)), command)
}

// behindSentence is Notice.sentence for that event.
func (n *Notice) behindSentence(r room) string {
	return fmt.Sprintf("%s: %s\n%s\n%s", plain(n.App), plain(n.Error), plain(shortened(n.advice.Text, r.error)), n.advice.Commands[0])
}
