package webhook

import (
	"fmt"
	"strings"
)

// Blocked work (report.Problems.Blocked) gets its notice when it has lasted for calmIntervals, since each restart of the workers blocks work briefly.

const eventBlocked = "blocked"

// blockedPrefix begins the name of blocked work among the causes.
const blockedPrefix = "blocked "

func isBlocked(name string) bool { return strings.HasPrefix(name, blockedPrefix) }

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
