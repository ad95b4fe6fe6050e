package main

import "testing"

func TestRedoOfManyRunsCanBeRepeated(t *testing.T) {
	s := openSubscriptions(t, freshEngine(t), "v1")
	for _, id := range []string{"ann", "bob", "cy"} {
		s.start(id, id)
	}
	const all, waiting = "invocations redo --type subscription --status waiting --from charge", `waiting +3\n`
	s.reaches(waiting, "invocations count --type subscription")
	s.says(`--keep "mail" or --repeat "mail"`, all+" --dry-run")
	s.reaches("is redone", "invocations redo subscription/ann --from charge --keep mail --yes") // a command that was interrupted
	s.reaches(`charge#2(.|\n)*month#2`, "invocations steps subscription/ann")
	s.reaches(waiting, "invocations count --type subscription")
	s.says(`^1 run\(s\), such as subscription/ann, were redone from this step already.*\nsubscription/bob and 1 more: from charge\n.*\n  the action mail keeps its result\n`,
		all+" --keep mail --yes")
	s.reaches(`^3 run\(s\)`, all+" --keep mail --yes")
	s.reaches(`^subscription/ann and 2 more: from charge#2\n`, all+" --again --dry-run")
}
