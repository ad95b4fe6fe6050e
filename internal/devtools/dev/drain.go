package dev

import (
	"context"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// DrainJava asks the workers in Java to end, with the question of that name, and reports whether
// one has agreed. On Windows no signal does that: at Ctrl-Break a JVM prints its threads and continues.
func DrainJava(ctx context.Context, s engine.Session, question string) (asked bool) {
	ctx, cancel := context.WithTimeout(ctx, stopWait)
	defer cancel()
	for _, m := range s.Members().All() {
		if strings.HasPrefix(m.Name, "java-") {
			_, err := s.Ask(ctx, &engine.Question{Worker: m.Name, Name: question, Body: []byte(stopWait.String())})
			asked = asked || err == nil
		}
	}
	return asked
}
