package offer

import "github.com/pawl-go/pawl/internal/spec/model"

// The mutants of Request.
const (
	ParkedIsRefusal     model.Mutant = "the order takes a parked stock for a refusal"
	UndoDoesNotWait     model.Mutant = "a cancel sends the undo together with the withdrawal"
	ReceivedIsWithdrawn model.Mutant = "a withdrawal also ends a request that the stock has received"
	UnknownIsForgotten  model.Mutant = "the withdrawal of a request that has not arrived leaves no outcome"
	WakesAfterOutcome   model.Mutant = "the order is woken after the record of the outcome"
	SuspendsUnseen      model.Mutant = "a suspension adds no item that looks at the outcome"
)

// The items of the queue.
const (
	itemRequest    = 'r'
	itemWithdrawal = 'w'
	itemReply      = 'p'
	itemAwaited    = 'a'
)

// mostSuspensions bounds the suspensions on a path.
const mostSuspensions = 2

type outcome uint8

const (
	noOutcome outcome = iota
	replied
	withdrawn
)

type orderPhase uint8

const (
	sends orderPhase = iota // an attempt is about to send the request, or after a cancel its withdrawal
	listens
	suspended
	shipped
	undone
	dropped // the order has ended, and has sent no undo
)

// Request is the model of an order that asks a stock run for a reservation. The order may be canceled, and a bug may park the stock.
type Request struct {
	order               orderPhase
	canceled, withdraws bool
	heard               outcome // the response that the listening attempt has received
	suspensions         int

	onItsWay bool // a request is between two processes, so a later attempt can overtake it

	known, unused bool // the ledger has the request, and its offer
	outcome       outcome

	parked, wasParked           bool
	received, reserved, replies bool
	reservedAfterUndo           bool

	queue   string
	step    int // of the worker in its item
	crashes int
}

type requestRules = func(rule string, applies bool, effect func(*Request))

// Steps implements model.Model.
func (s Request) Steps(m model.Mutant, next func(string, Request)) {
	rule := model.Rules(s, next)
	s.orderRules(m, rule)
	s.stockRules(rule)
	s.workerRules(m, rule)
	rule("a crash", s.crashes < mostCrashes && !s.Done(), func(s *Request) {
		if s.crashes, s.step, s.heard = s.crashes+1, 0, noOutcome; s.order == listens {
			s.order = sends
		}
	})
}

func (s Request) orderRules(m model.Mutant, rule requestRules) {
	rule("the order is canceled", !s.canceled && s.order <= suspended && s.crashes < mostCrashes, func(s *Request) {
		s.canceled, s.order, s.heard = true, sends, noOutcome
	})
	rule("the order sends its request", s.order == sends && !s.canceled, func(s *Request) { s.order, s.onItsWay = listens, true })
	rule("the request arrives", s.onItsWay, func(s *Request) { s.onItsWay, s.queue = false, s.queue+string(itemRequest) })
	rule("the order withdraws its request", s.order == sends && s.canceled, func(s *Request) {
		if s.order, s.withdraws, s.queue = listens, true, s.queue+string(itemWithdrawal); m == UndoDoesNotWait {
			s.order = undone
		}
	})
	rule("the order is suspended", s.order == listens && (s.withdraws || !s.onItsWay) && s.suspensions < mostSuspensions, func(s *Request) {
		if s.order, s.heard, s.suspensions = suspended, noOutcome, s.suspensions+1; m != SuspendsUnseen {
			s.queue += string(itemAwaited)
		}
	})
	rule("the order ends", s.order == listens && s.heard != noOutcome, func(s *Request) {
		switch {
		case s.heard == withdrawn:
			s.order = dropped
		case s.canceled:
			s.order = undone
		default:
			s.order = shipped
		}
	})
	rule("the order gives up", m == ParkedIsRefusal && s.order == listens && s.known && s.parked, func(s *Request) { s.order = dropped })
}

func (s Request) stockRules(rule requestRules) {
	rule("a bug parks the stock", !s.wasParked && !s.replies && s.crashes < mostCrashes, func(s *Request) { s.parked, s.wasParked = true, true })
	rule("an operator resumes the stock", s.parked, func(s *Request) { s.parked = false })
	rule("the stock reserves", s.received && !s.reserved && !s.parked, func(s *Request) { s.reserved, s.reservedAfterUndo = true, s.order == undone })
	rule("the stock replies", s.reserved && !s.replies && !s.parked, func(s *Request) { s.replies, s.queue = true, s.queue+string(itemReply) })
}

// workerRules has the rules of the one worker, which also decides between the receipt and the withdrawal.
func (s Request) workerRules(m model.Mutant, rule requestRules) {
	rule("the stock receives the request", s.unused && !s.parked && s.step == 0, func(s *Request) { s.unused, s.received = false, true })
	if s.queue == "" {
		return
	}
	closing := s.closingOutcome(m)
	if closing == noOutcome {
		rule("the worker does the item "+s.queue[:1], true, func(s *Request) { s.doPlainItem(m) })
		return
	}
	rule("the worker wakes the order", s.step == 0 && m != WakesAfterOutcome, func(s *Request) { s.step++; s.wake() })
	rule("the worker records the outcome", s.step == 1 || m == WakesAfterOutcome, func(s *Request) {
		s.known, s.unused, s.outcome, s.queue, s.step = true, false, closing, s.queue[1:], 0
		if s.respond(); m == WakesAfterOutcome && s.crashes == mostCrashes { // no crash can come between the two records
			s.wake()
		}
	})
}

// closingOutcome returns the outcome that the first item gives the request, if it gives any.
func (s Request) closingOutcome(m model.Mutant) outcome {
	switch item := s.queue[0]; {
	case s.outcome != noOutcome:
	case item == itemReply:
		return replied
	case item == itemWithdrawal && (s.unused || !s.known && m != UnknownIsForgotten || s.received && m == ReceivedIsWithdrawn):
		return withdrawn
	}
	return noOutcome
}

func (s *Request) doPlainItem(m model.Mutant) {
	item := s.queue[0]
	switch s.queue = s.queue[1:]; {
	case item == itemAwaited:
		if s.outcome != noOutcome {
			s.wake()
		}
	case item == itemRequest && !s.known:
		s.known, s.unused = true, true
	case item == itemWithdrawal && !s.known && m == UnknownIsForgotten && s.order == listens:
		s.heard = withdrawn
	default: // a repetition gets the kept outcome
		s.respond()
	}
}

func (s *Request) wake() {
	if s.order == suspended {
		s.order = sends
	}
}

func (s *Request) respond() {
	if s.order == listens && s.outcome != noOutcome {
		s.heard = s.outcome
	}
}

// Violation implements model.Model.
func (s Request) Violation() string {
	switch {
	case s.reservedAfterUndo:
		return "the undo overtakes the reservation"
	case s.reserved && s.order == dropped:
		return "the stock is reserved for ever"
	case !s.reserved && s.order == shipped:
		return "the order ships without a reservation"
	}
	return ""
}

// Done implements model.Model.
func (s Request) Done() bool {
	return s.order > suspended && s.queue == "" && !s.onItsWay && !s.unused && s.received == s.replies
}
