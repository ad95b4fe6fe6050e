package offer

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/spec/model"
)

// The mutants of Join.
const (
	ResumedAnswers  model.Mutant = "a delegate that was parked answers again when it is resumed"
	ParkedIsSilent  model.Mutant = "a delegate that is parked gives no answer"
	CountedApart    model.Mutant = "the count and the end of its item are two records"
	QuestionSkipped model.Mutant = "OnAll continues when the delegates have ended"
	DelegateWins    model.Mutant = "an ended delegate wins over an answer that was accepted"
	CancelInMemory  model.Mutant = "the item of a cancel is done before its delegates are cancelled"
	LosersRun       model.Mutant = "the end of a wait does not cancel its delegates"
	LateResultStays model.Mutant = "the result of a delegate whose wait is over is kept"
)

// The items of the queue, beside the digit of a delegate that has ended.
const (
	itemLook   = "l"
	itemCancel = "c"
	itemClosed = "x"
)

type delegate struct {
	parked, ended, marked bool
	result                bool // is in the ledger
}

// Join is the model of a step that waits for two delegates and a question.
type Join struct {
	Any bool

	delegates        [2]delegate
	answered, closed bool // the question; it is closed also if it was withdrawn
	over, canceled   bool // the wait
	cleaned          bool // its count is deleted

	queue   string
	count   int
	step    int // of the worker in its item
	memory  bool
	crashes int
	broken  string
}

// Steps implements model.Model.
func (s Join) Steps(m model.Mutant, step func(string, Join)) {
	rule := model.Rules(s, step)
	for i, d := range s.delegates {
		answer := func(s *Join) { s.delegates[i].result, s.queue = true, s.queue+fmt.Sprint(i) }
		rule(fmt.Sprint("end ", i), !d.ended, func(s *Join) {
			if s.delegates[i].ended = true; !d.parked || m == ResumedAnswers {
				answer(s)
			}
		})
		rule(fmt.Sprint("park ", i), !d.ended && !d.parked, func(s *Join) {
			if s.delegates[i].parked = true; m != ParkedIsSilent {
				answer(s)
			}
		})
	}
	rule("answer", !s.closed, func(s *Join) { s.answered, s.closed, s.queue = true, true, s.queue+itemLook })
	rule("cancel", !s.over && !s.canceled, func(s *Join) {
		s.canceled, s.answered, s.closed, s.queue = true, true, true, s.queue+itemCancel+itemLook
	})
	rule("purge", !s.over, (*Join).close)
	rule("work", s.queue != "" && !s.memory, func(s *Join) { s.work(m) })
	rule("cancel from memory", s.memory, func(s *Join) { s.memory, s.delegates[0].marked, s.delegates[1].marked = false, true, true })
	rule("crash", (s.step > 0 || s.memory) && s.crashes < mostCrashes, func(s *Join) { s.step, s.memory, s.crashes = 0, false, s.crashes+1 })
}

func (s *Join) close() { s.over, s.closed, s.queue = true, true, s.queue+itemClosed }

// work makes one record for the first item.
func (s *Join) work(m model.Mutant) {
	item, step := s.queue[:1], s.step
	s.step++
	switch {
	case item == itemCancel && m == CancelInMemory:
		s.memory = true
	case (item == itemCancel || item == itemClosed && m != LosersRun) && step < len(s.delegates):
		s.delegates[step].marked = true
		return
	case item == itemCancel:
	case item == itemClosed:
		s.cleaned, s.count, s.delegates[0].result, s.delegates[1].result = true, 0, false, false
	case item == itemLook:
		s.finish(m, s.count, false)
	case s.cleaned:
		s.delegates[item[0]-'0'].result = m == LateResultStays
	case step == 0:
		if s.finish(m, s.count+1, true); m == CountedApart {
			s.count++
		}
		return
	case m != CountedApart:
		s.count++
	}
	s.queue, s.step = s.queue[1:], 0
}

// finish continues the step if it has its answers.
func (s *Join) finish(m model.Mutant, count int, byDelegate bool) {
	switch {
	case s.over:
		return
	case s.Any && !byDelegate && !s.answered, !s.Any && (count < len(s.delegates) || !s.closed && m != QuestionSkipped):
		return
	case s.Any && s.answered && byDelegate && m == DelegateWins:
		s.broken = "an accepted answer is lost"
	case !s.Any && (!s.answered || !s.delegates[0].result || !s.delegates[1].result):
		s.broken = "the step continues without all results"
	}
	s.close()
}

// Violation implements model.Model.
func (s Join) Violation() string {
	if s.broken != "" || s.queue != "" || s.memory {
		return s.broken
	}
	silent := true
	for _, d := range s.delegates {
		switch active := !d.ended && !d.parked; {
		case active && !d.marked && (s.over || s.canceled):
			return "a delegate is not cancelled"
		case s.over && d.result:
			return "a result stays in the ledger"
		case active:
			silent = false
		}
	}
	if silent && s.closed && !s.over {
		return "the step waits for ever"
	}
	return ""
}

// Done implements model.Model.
func (s Join) Done() bool { return s.over && s.queue == "" }
