package offer

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/spec/model"
)

// The mutants of Offers.
const (
	CountedLate     model.Mutant = "an offer counts as present only when the worker has seen it"
	WaitsUnseen     model.Mutant = "a new wait adds no item"
	DeletedLater    model.Mutant = "the answer and the removal of its offer are two records"
	KeyGoesWithUse  model.Mutant = "the key of an offer is forgotten when the offer is used"
	MatchesAhead    model.Mutant = "the worker uses offers whose items it has not reached"
	OpenTakes       model.Mutant = "a question takes an offer before its step waits"
	ReadIsTrusted   model.Mutant = "the worker does not look at the question again when it records"
	AnyKeepsAsking  model.Mutant = "the first answer of OnAny leaves the other question open"
	ExpiryOvertakes model.Mutant = "a question expires before earlier items are done"
)

type stage uint8

const (
	unasked stage = iota
	open
	waiting
	closed
)

// Offers is the model of offers to one actor and name. The offers 0 and 1 have the same key.
type Offers struct {
	Any bool // both questions belong to one OnAny

	sent    int
	stored  [3]bool
	checked int  // the worker has looked at the keys of the offers below this one
	keySeen bool // by the worker
	queue   string

	question [2]stage
	overdue  [2]bool
	ahead    [2]int  // items that were in the queue when the time of the question passed
	entitled [2]bool // at that time it was the only one to wait, and an offer was there

	read    bool // the worker has chosen pair, and not recorded it
	pair    [2]int
	remove  int // plus one: an offer that the worker has still to remove
	crashes int

	used   [3]int
	broken string
}

// Steps implements model.Model.
func (s Offers) Steps(m model.Mutant, step func(string, Offers)) {
	rule := model.Rules(s, step)
	rule("offer", s.sent < len(s.stored), func(s *Offers) {
		s.stored[s.sent], s.queue = true, s.queue+"o"
		s.sent++
	})
	for q, at := range s.question {
		rule(fmt.Sprint("ask ", q), at == unasked, func(s *Offers) { s.question[q] = open })
		rule(fmt.Sprint("wait ", q), at == open && !s.Any, func(s *Offers) { s.wait(m, q) })
		rule(fmt.Sprint("withdraw ", q), at == open || at == waiting, func(s *Offers) { s.question[q], s.entitled[q] = closed, false })
		rule(fmt.Sprint("time of ", q), at == waiting && !s.overdue[q], func(s *Offers) {
			s.overdue[q], s.ahead[q] = true, len(s.queue)
			s.entitled[q] = s.question[1-q] == closed && (s.stored[0] || s.stored[2])
		})
		rule(fmt.Sprint("expire ", q), at == waiting && s.overdue[q] && !s.read && (s.ahead[q] == 0 || m == ExpiryOvertakes), func(s *Offers) {
			s.question[q] = closed
			s.check(!s.entitled[q], "a question expires although its offer came in time")
		})
	}
	rule("wait for any", s.Any && s.question == [2]stage{open, open}, func(s *Offers) { s.wait(m, 0); s.wait(m, 1) })
	idle := !s.read && s.remove == 0
	rule("read", idle && s.queue != "", func(s *Offers) { s.choose(m) })
	rule("record", s.read, func(s *Offers) { s.record(m) })
	rule("remove", s.remove > 0, func(s *Offers) { s.stored[s.remove-1], s.remove = false, 0 })
	rule("crash", !idle && s.crashes < mostCrashes, func(s *Offers) { s.read, s.remove, s.crashes = false, 0, s.crashes+1 })
}

func (s *Offers) wait(m model.Mutant, q int) {
	present := s.stored[:]
	if m == CountedLate {
		present = present[:s.checked]
		if s.read && s.queue[0] == 'O' {
			present = present[:s.checked-1]
		}
	}
	if s.question[q] = waiting; slices.Contains(present, true) && m != WaitsUnseen {
		s.queue += "w"
	}
}

// choose checks the key of a new offer, or picks the oldest offer and the oldest question; -1 for none.
func (s *Offers) choose(m model.Mutant) {
	if s.queue[0] == 'o' {
		if s.checked < 2 {
			s.stored[s.checked], s.keySeen = s.stored[s.checked] && !s.keySeen, true
		}
		s.checked, s.queue = s.checked+1, "O"+s.queue[1:]
		return
	}
	usable := s.stored[:s.checked]
	if m == MatchesAhead {
		usable = s.stored[:]
	}
	s.read, s.pair = true, [2]int{
		slices.Index(usable, true),
		slices.IndexFunc(s.question[:], func(at stage) bool { return at == waiting || at == open && m == OpenTakes }),
	}
}

// record answers the chosen question. Without a pair, the item is done.
func (s *Offers) record(m model.Mutant) {
	o, q := s.pair[0], s.pair[1]
	if s.read, s.pair = false, [2]int{}; o < 0 || q < 0 {
		s.queue, s.ahead = s.queue[1:], [2]int{max(s.ahead[0]-1, 0), max(s.ahead[1]-1, 0)}
		return
	}
	if s.question[q] == closed && m != ReadIsTrusted {
		return
	}
	s.used[o]++
	s.check(s.used[o] == 1 && s.used[0]+s.used[1] <= 1, "an offer has its effect twice")
	s.check(s.question[q] == waiting && (!s.Any || s.used[0]+s.used[1]+s.used[2] == 1), "an offer is lost")
	if s.question[q] = closed; s.Any && m != AnyKeepsAsking {
		s.question[1-q] = closed
	}
	if s.keySeen = s.keySeen && m != KeyGoesWithUse; m == DeletedLater {
		s.remove = o + 1
	} else {
		s.stored[o] = false
	}
}

func (s *Offers) check(holds bool, violation string) {
	if !holds && s.broken == "" {
		s.broken = violation
	}
}

// Violation implements model.Model.
func (s Offers) Violation() string {
	if s.broken == "" && s.queue == "" && slices.Contains(s.stored[:], true) && slices.Contains(s.question[:], waiting) {
		return "an offer and a question wait for each other"
	}
	return s.broken
}

// Done implements model.Model.
func (s Offers) Done() bool { return s.queue == "" }
