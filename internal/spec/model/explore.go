// Package model takes every path of a small model, for the rules that package spec leaves out.
// Its siblings retry, offer, backlog and methods are such models.
package model

import (
	"fmt"
	"slices"
	"strings"
)

// Mutant is a rule that is broken on purpose. The empty one breaks none.
type Mutant string

// Model is a state with its rules and properties.
type Model[S any] interface {
	comparable
	// Steps calls step for each rule that applies, with the state that follows.
	Steps(m Mutant, step func(rule string, next S))
	// Violation returns the property that the state violates, or "".
	Violation() string
	// Done reports whether the work has ended. Any other state without a step is a deadlock.
	Done() bool
}

// Explore visits every state that follows from start, and returns their number. The error shows a
// shortest path to a violation or a deadlock.
func Explore[S Model[S]](start S, m Mutant) (states int, err error) {
	paths := map[S][]string{start: nil}
	for queue := []S{start}; len(queue) > 0; queue = queue[1:] {
		s, stuck := queue[0], !queue[0].Done()
		s.Steps(m, func(rule string, next S) {
			if _, seen := paths[next]; !seen {
				paths[next], queue = append(slices.Clip(paths[s]), rule), append(queue, next)
			}
			stuck = false
		})
		violation := s.Violation()
		if violation == "" && stuck {
			violation = "deadlock"
		}
		if violation != "" {
			return len(paths), fmt.Errorf("%s: %s", violation, strings.Join(paths[s], ", "))
		}
	}
	return len(paths), nil
}

// Rules returns a function that offers a rule: if it applies, its effect changes a copy of s.
func Rules[S any](s S, step func(string, S)) func(rule string, applies bool, effect func(*S)) {
	return func(rule string, applies bool, effect func(*S)) {
		if next := s; applies {
			effect(&next)
			step(rule, next)
		}
	}
}
