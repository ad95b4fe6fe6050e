// Package backlog is a model of the tells of one actor that wait on disk. The engine may set any
// tell aside that it has not delivered, and reads the disk without its mutex. Still the requests
// must run in their order, each once, and none may be left behind.
//
// A gate holds back the requests in memory that have a stored one before them. It is not recorded:
// a new leader knows only that the actor may have stored tells.
package backlog

import (
	"slices"

	"github.com/pawl-go/pawl/internal/spec/model"
)

// The mutants.
const (
	GateWhenStored model.Mutant = "the gate closes only when a tell is stored"
	OpenAtStart    model.Mutant = "an actor without a gate has no stored tells"
	ReadIsFinal    model.Mutant = "a page ignores the tells that were set aside while it was read"
	ReadEarly      model.Mutant = "a page is read while tells are not stored yet"
	StalePage      model.Mutant = "a page counts although an operator has fetched one of its tells"
)

// where says where a request is.
type where uint8

const (
	unsent  where = iota
	waiting       // in memory, and not delivered
	leaving       // set aside, and not stored yet
	stored
	delivered
	ended
)

const (
	requests = 4 // the number of a request is its place
	none     = requests
	unknown  = -1
)

// Line is the state of the model. The zero value is its start.
type Line struct {
	at      [requests]where
	gated   bool
	floor   int8 // of the gate: no request before it is on disk
	added   int8 // the first that was set aside since the read began
	reading uint8
	page    [2]int8 // the row that was read, and the place of the next one
	fetched bool
	fails   uint8
	wrong   string
}

// The stages of a read.
const (
	idle = iota
	begun
	read
)

func (s Line) first(from int8, is ...where) int8 {
	for i := from; i < requests; i++ {
		if slices.Contains(is, s.at[i]) {
			return i
		}
	}
	return none
}

// gate makes the gate if the actor has none.
func (s *Line) gate(m model.Mutant) {
	if s.gated {
		return
	}
	if s.gated, s.floor = true, none; s.first(0, stored) != none && m != OpenAtStart {
		s.floor = unknown
	}
}

func (s *Line) close(i int8) { s.floor, s.added = min(s.floor, i), min(s.added, i) }

// Steps implements model.Model.
func (s Line) Steps(m model.Mutant, step func(string, Line)) {
	rule := model.Rules(s, step)
	next, head := s.first(0, waiting), s.first(0, delivered)
	rule("send", s.first(0, unsent) != none, func(s *Line) { s.at[s.first(0, unsent)] = waiting })
	rule("make the gate", !s.gated, func(s *Line) { s.gate(m) })
	rule("deliver", next != none && s.gated && next < s.floor, func(s *Line) { s.at[next] = delivered })
	rule("run", head != none, func(s *Line) {
		if s.at[head] = ended; s.first(0, waiting, leaving, stored) < head {
			s.wrong = "a request overtakes"
		}
	})
	for i := range int8(requests) {
		rule("set aside", s.at[i] == waiting && s.gated, func(s *Line) {
			if s.at[i] = leaving; m != GateWhenStored {
				s.close(i)
			}
		})
		rule("store", s.at[i] == leaving, func(s *Line) {
			if s.at[i] = stored; m == GateWhenStored {
				s.close(i)
			}
		})
		rule("an operator cancels", s.at[i] == stored, func(s *Line) { s.at[i], s.fetched = ended, true })
	}
	s.reads(m, rule)
	rule("the component fails", s.fails < 2, func(s *Line) { s.fail(delivered) })
	rule("the keeper fails", s.fails < 2, func(s *Line) {
		*s = Line{at: s.at, fails: s.fails}
		s.fail(delivered, leaving)
	})
}

func (s Line) reads(m model.Mutant, rule func(string, bool, func(*Line))) {
	rule("begin a read", s.reading == idle && s.gated && s.floor != none && (s.first(0, leaving) == none || m == ReadEarly), func(s *Line) {
		s.reading, s.added, s.fetched, s.page[0] = begun, none, false, max(0, s.floor)
	})
	rule("read", s.reading == begun, func(s *Line) {
		row := s.first(s.page[0], stored)
		s.reading, s.page = read, [2]int8{row, s.first(row+1, stored)}
	})
	rule("load", s.reading == read, func(s *Line) {
		if s.reading = idle; s.fetched && m != StalePage {
			return
		}
		if row := s.page[0]; row != none {
			if s.at[row] != stored {
				s.wrong = "a request comes back"
			}
			s.at[row] = waiting
		}
		if s.floor = s.page[1]; m != ReadIsFinal {
			s.floor = min(s.floor, s.added)
		}
	})
}

// fail takes back the requests that are at these places.
func (s *Line) fail(from ...where) {
	for s.fails++; s.first(0, from...) != none; {
		s.at[s.first(0, from...)] = waiting
	}
}

// Violation implements model.Model.
func (s Line) Violation() string {
	if s.wrong == "" && s.gated && s.first(0, stored) < s.floor {
		return "a stored tell is left behind"
	}
	return s.wrong
}

// Done implements model.Model.
func (s Line) Done() bool { return s.first(0, unsent, waiting, leaving, stored, delivered) == none }
