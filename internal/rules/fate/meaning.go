package fate

import "github.com/pawl-go/pawl/internal/rules/sqlstate"

// meaning is what an ending says about its action.
type meaning uint8

const (
	happened     meaning = iota
	refused              // the attempt has had no effect
	rejected             // likewise, but the application has not declared the error
	notDone              // likewise, and the trouble is known to pass
	unanswered           // the trouble is known to pass
	unexpected           // nothing is known
	catchable            // as unexpected, but the error reaches the code, which may have a handler for it
	mistaken             // no further attempt would differ
	unrepeatable         // a further attempt would repeat the effect, and meet the same bug
	passedOn             // the code gets the error, and the action stays in doubt
	spent                // the key is of no further use
)

// meaningOf is the table of endings. The first row that fits counts.
func meaningOf(e Ending, p Policy) meaning {
	class := sqlstate.Classify(e.SQLState)
	switch {
	case e.Kind == Value:
		return happened
	case e.Kind == Abandoned:
		return passedOn
	case e.KeyClosed:
		return spent
	case e.Kind == NotDone:
		return notDone
	case e.Kind == Network, e.Kind == Retry, e.Selected:
		return unanswered
	case e.Kind == Signal:
		return refused
	case class == sqlstate.Conflict, class == sqlstate.Outage, class == sqlstate.Overload && e.Place == Transaction:
		return unanswered
	case e.Kind == Refusal:
		return refused
	}
	return meaningOfUndeclared(e, p)
}

// meaningOfUndeclared continues that table.
func meaningOfUndeclared(e Ending, p Policy) meaning {
	isFinalSQL := e.SQLState != "" && sqlstate.Classify(e.SQLState) == sqlstate.Final
	switch {
	case e.Kind == Misuse && p.Language == Python && !p.Patient:
		return passedOn
	case e.Kind == Misuse:
		return mistaken
	case e.RolledBack && !sqlstate.BlamesSetup(e.SQLState):
		if e.Kind != Listed {
			return rejected
		}
		return refused
	case !p.Patient && (e.RolledBack || e.Place.OfAgent()), isVerdictForAgent(e):
		return catchable
	case e.Bug && e.KeyUnread && e.Kind == Unknown && !p.needsNoMemory():
		return unrepeatable
	case e.Kind == Aborted, e.RetryAfter != nil:
		return unanswered
	case isFinalSQL && e.Place == Transaction: // such as a refused password
		return unexpected
	case e.Kind == Listed && !isServerTrouble(e.Status):
		return refused
	case isFinalSQL && !p.Patient && (p.Language == Go || p.Language == Python):
		return catchable
	}
	return unexpected
}

// isVerdictForAgent reports whether a model has rejected its prompt, or a framework has raised an error, which no further attempt would
// change. The statuses 401 to 403 pass when the account is in order again.
func isVerdictForAgent(e Ending) bool {
	passes := isServerTrouble(e.Status) || e.Status >= 401 && e.Status <= 403
	return !passes && (e.Framework || e.Place == Model && e.Status >= 400)
}

// isServerTrouble reports whether a server has failed or is overloaded, so that its answer says nothing about the request.
func isServerTrouble(status int) bool { return status == 408 || status == 429 || status >= 500 }
