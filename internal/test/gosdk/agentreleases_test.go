package gosdk

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/pawltest"
)

// Each release runs for a day, and puts its word in the place of the script's X.
func TestAContinuationBelongsToTheRunOfItsAgent(t *testing.T) {
	t.Parallel()
	for script, answers := range map[string]string{
		"X:p model wait X:p mail model wait":                 "12", // an adapter that marks no continuation
		"X:p model wait +X2:p mail model wait":               "12", // the context has changed
		"a:X model wait +a2:X mail model wait":               "12",
		"X:p model X:q model wait +X:q mail +X:p model wait": "123",
		"X:p model wait +X2:p mail model +X3:p model wait":   "123",
		"X:p model wait +X:p mail model +X2:p wait model":    "123",
		"X:p model X2:p model wait +X:p mail model wait":     "", // two agents have one prompt
	} {
		for _, releases := range []string{"a a b", "a b b", "a b a", "a b c"} {
			t.Run(script+"/"+releases, func(t *testing.T) {
				pawltest.Run(t, func(w *pawltest.World) {
					a := &scriptedAgents{}
					for i, word := range strings.Fields(releases) {
						host := a.deploy(w, fmt.Sprint("v", i), strings.ReplaceAll(script, "X", word))
						run := aFlow.Start(w.Context(), "a", 0)
						switch w.Advance(day - time.Hour); {
						case answers == "" && word == "b":
							wantParked(w, run, "another run could own")
							return
						case i == 2:
							wantResult(w, run, 1, answers)
							a.want(w, "mail")
						}
						host.Drain()
					}
				})
			})
		}
	}
}
