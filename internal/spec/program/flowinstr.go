package program

import "github.com/pawl-go/pawl/internal/spec"

// act begins the named action, and result records its result x, which is an error if it is "no". If
// the result is kept, neither does anything but read it.
func act(name spec.ID) Instr {
	return one(func(v View) spec.Event {
		i := v.Named("!", name)
		if k := v.Outcome(i); k != nil {
			v.Point.PC++
			return spec.Event{Rule: spec.RuleStep, Next: intoX(v.Point, k.Value), At: true}
		}
		if v.Marked {
			return abandon(v, name, 1)
		}
		return spec.Event{Rule: spec.RuleAct, ID: i}
	})
}

func result(name spec.ID, xs ...spec.Value) Instr {
	return Instr{Next: func(v View) (events []spec.Event) {
		if v.Point.PC++; v.Marked {
			events = append(events, abandon(v, name, 0))
		}
		for _, x := range xs {
			events = append(events, spec.Event{Rule: spec.RuleResult, ID: v.Named("!", name), Value: x, Failed: x == "no", Next: intoX(v.Point, x), At: true})
		}
		return events
	}}
}

// undoOf returns an undo that appends a mark to the state of an actor.
func undoOf(i spec.ID, a spec.Actor, mark spec.Value) *spec.Message {
	return &spec.Message{ID: i + "~", Undoes: i, Actor: a, Method: "add", Arg: mark}
}

// undo records the undo of the named action, which appends "r" to the state of the bank.
func undo(name spec.ID) Instr {
	return one(func(v View) spec.Event {
		return spec.Event{Rule: spec.RuleUndo, Undo: undoOf(v.Named("!", name), "bank", "r")}
	})
}

// reserve calls an actor once to append "t", with an undo that appends "u".
func reserve(a spec.Actor) Instr {
	return one(func(v View) spec.Event {
		m := spec.Message{ID: "reserve", Actor: a, Method: "add", Arg: "t"}
		return spec.Event{Rule: spec.RuleCallOnce, Msg: m, Undo: undoOf(v.Named("", m.ID), a, "u")}
	})
}

// ask asks the step's question.
func ask() Instr {
	return one(func(v View) spec.Event { return spec.Event{Rule: spec.RuleAsk, ID: v.Named("?", "q")} })
}

// onAnswer ends the step, and continues with the answer in the method "decided".
func onAnswer() Instr {
	return one(func(v View) spec.Event {
		return spec.Event{Rule: spec.RuleOnAnswer, ID: v.Named("?", "q"), Msg: spec.Message{Method: "decided"}}
	})
}

// awaitAnswer waits for the answer x, and keeps the turn.
func awaitAnswer() Instr {
	return Instr{Next: func(v View) []spec.Event {
		if k := v.Outcome(v.Named("?", "q")); k != nil {
			return let(val(k.Value)).Next(v)
		}
		return nil
	}}
}

// let is x = e.
func let(e Expr) Instr {
	return one(func(v View) spec.Event {
		return spec.Event{Rule: spec.RuleStep, Next: intoX(v.Point, e(v.Point)), At: true}
	})
}

// inRetries continues at another instruction, in all attempts but the first.
func inRetries(pc int) Instr {
	return Instr{Next: func(v View) []spec.Event {
		if v.N == 1 {
			return let(X).Next(v)
		}
		return jump(pc).Next(v)
	}}
}

// timesOut may begin an attempt of the named action that gets no answer.
func timesOut(name spec.ID) Instr {
	return Instr{Next: func(v View) []spec.Event {
		events := let(X).Next(v)
		if i := v.Named("!", name); v.Outcome(i) == nil {
			events = append(events, spec.Event{Rule: spec.RuleAct, ID: i, Next: events[0].Next, At: true})
		}
		return events
	}}
}

// faultOnce is a fault in the code of the first attempt.
func faultOnce() Instr {
	return one(func(v View) spec.Event {
		if v.N == 1 {
			return spec.Event{Rule: spec.RuleFault, Value: "parked"}
		}
		return spec.Event{Rule: spec.RuleStep}
	})
}

// unschedule removes the reminder of a firing.
func unschedule(firing spec.ID) Instr {
	return one(func(View) spec.Event { return spec.Event{Rule: spec.RuleUnset, ID: firing} })
}
