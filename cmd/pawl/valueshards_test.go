//go:build systems

package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// A body is stored before its route knows the actor, also if the path has only the id of a wait or of an invocation.
func TestALargeValueGoesToTheShardOfItsActor(t *testing.T) {
	u := rig.Postgres(t, "").URL() + "?schema=minutes&shards=3"
	hostMinutes(t, u)
	t.Setenv("PAWL_ENGINE", u)
	for i := range 4 {
		run := fmt.Sprint("minutes/", i)
		spoken, spokenFile := speech(t, fmt.Sprint("hello ", i))
		final, finalFile := speech(t, fmt.Sprint("final ", i))
		prints(t, v1.ExitDone, "the run of", "start", run, spokenFile)
		var question string
		eventually(t, func() error {
			out, exit := command(t, "questions", run, "-o", "id")
			if question = strings.TrimSpace(out); question == "" || exit != v1.ExitDone {
				return fmt.Errorf("%s does not wait: %s", run, out)
			}
			return nil
		})
		if i%2 == 0 {
			prints(t, v1.ExitDone, "", "answer", question, finalFile)
			prints(t, v1.ExitDone, "", "answer", question, finalFile)
		} else {
			prints(t, v1.ExitDone, "", "invocations", "answer", run, "--value", finalFile)
		}
		printsOnly(t, final, "invocations", "wait", run)
		printsOnly(t, spoken, "runs", "value", run, "--input")
	}
}
