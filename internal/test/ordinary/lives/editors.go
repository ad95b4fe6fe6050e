package lives

import (
	"maps"
	"slices"
)

// editors has the edits by their names. Each reports whether the build has had a place for it.
var editors = map[string]func(*editor) bool{
	"add":            func(e *editor) bool { return e.add(pick(e.maker, e.mail, e.effect)()) },
	"add_read":       func(e *editor) bool { return e.add(e.act(Screen, e.thing("customer"))) },
	"add_namesake":   (*editor).addNamesake,
	"add_branch":     (*editor).addBranch,
	"add_validation": (*editor).addValidation,
	"remove": func(e *editor) bool {
		return e.change(in(free, validation), func(u *unit) { *u = unit{code: nothing} })
	},
	"rename":        func(e *editor) bool { return e.rename(func(name string) string { return name + " renamed" }) },
	"rename_former": func(e *editor) bool { return e.rename(func(name string) string { return Renamed + name }) },
	"swap":          (*editor).swap,
	"move":          (*editor).move,
	"input":         (*editor).changeInput,
	"subject":       (*editor).changeSubject,
	"type":          (*editor).changeType,
	"patch_add":     (*editor).patchAdd,
	"patch_replace": (*editor).patchReplace,
	"patch_waive":   (*editor).patchWaive,
	"retire":        func(e *editor) bool { return e.unpatch(func(u *unit) piece { return u.retired }) },
	"revert":        func(e *editor) bool { return e.unpatch(func(u *unit) piece { return u.reverted }) },
}

// editNames has "type" three times, since it stands for three kinds of values.
var editNames = append(slices.Sorted(maps.Keys(editors)), "type", "type")

func (e *editor) add(code piece) bool {
	e.put(e.anyPart(), unit{code: code})
	return true
}

// addNamesake adds a payment with the name of another step.
func (e *editor) addNamesake() bool {
	part := e.parts[e.anyPart()]
	steps := pick(e.maker, part...).code(place{})
	return len(steps) > 0 && steps[0].Verb == Act && e.add(e.pay().named(steps[0].Name))
}

// addBranch runs a new step beside an old one.
func (e *editor) addBranch() bool {
	return e.change(in(free), func(u *unit) { *u = unit{code: nest(All, "", u.code, e.effect())} })
}

// addValidation adds a check that fails, in every second case just before the gate.
func (e *editor) addValidation() bool {
	if u := (unit{code: inFirstRound(nest(Reject, "")), role: validation}); e.toss() {
		e.parts[0] = append(e.parts[0], u)
	} else {
		e.put(0, u)
	}
	return true
}

func (e *editor) rename(renamed func(string) string) bool {
	hasName := func(s Step) bool { return slices.Contains([]Verb{Act, Child, Quote, Sell}, s.Verb) }
	return e.change(in(free, needed, fee), func(u *unit) { u.code = u.code.withFirst(hasName, func(s *Step) { s.Name = renamed(s.Name) }) })
}

func (e *editor) swap() bool {
	part := e.parts[e.anyPart()]
	i, j := e.random.IntN(len(part)), e.random.IntN(len(part))
	part[i], part[j] = part[j], part[i]
	return i != j
}

// move moves a unit to any place, also over a gate.
func (e *editor) move() bool {
	var moved unit
	if !e.change(in(free), func(u *unit) { moved, *u = *u, unit{code: nothing} }) {
		return false
	}
	e.put(e.anyPart(), moved)
	return true
}

// changeInput lets a step pay another debt under its name.
func (e *editor) changeInput() bool {
	pays := func(s Step) bool { return s.Verb == Act && (s.Order.Deed == Pay || s.Order.Deed == Mail) }
	return e.change(in(free), func(u *unit) { u.code = u.code.withFirst(pays, func(s *Step) { s.Order.What += "-other" }) })
}

// has reports whether the first part has a step with the verb.
func (e *editor) has(verb Verb) bool {
	return slices.ContainsFunc(e.parts[0], func(u unit) bool {
		return slices.ContainsFunc(u.code(place{}), func(s Step) bool { return s.Verb == verb })
	})
}

// changeSubject computes another sum for a person's approval.
func (e *editor) changeSubject() bool {
	if !e.has(Approve) {
		return false
	}
	e.sum *= 10
	return true
}

// changeType changes the type of an event, a result, or the input of an undo.
func (e *editor) changeType() bool {
	if !e.has(Deposit) {
		return false
	}
	verb := pick(e.maker, e.Typed...)
	forms := map[Verb][]Form{Deposit: {FieldRenamed, FieldAdded, FieldDropped}, Quote: {FieldRenamed, FieldAdded}, Sell: {FieldAdded}}[verb]
	form := pick(e.maker, forms...)
	if e.forms[verb] == form {
		return false
	}
	e.forms[verb] = form
	return true
}

func (e *editor) patchAdd() bool {
	added := pick(e.maker, e.effect(), e.act(Screen, e.thing("customer")))
	e.put(e.anyPart(), unit{code: nest(If, e.thing("check"), added), retired: added, reverted: nothing})
	return true
}

// patchReplace makes the same effect under another name.
func (e *editor) patchReplace() bool {
	patch := e.thing("bank")
	return e.change(func(u unit) bool { return u.role == free && u.retired == nil }, func(u *unit) {
		modern := u.code.withFirst(func(s Step) bool { return s.Verb == Act }, func(s *Step) { s.Name += " at " + patch })
		*u = unit{code: nest(Either, patch, modern, u.code), retired: modern, reverted: u.code}
	})
}

func (e *editor) patchWaive() bool {
	return e.change(func(u unit) bool { return u.role == fee && u.retired == nil }, func(u *unit) {
		*u = unit{code: nest(Unless, e.thing(waiver), u.code), role: fee, retired: nothing, reverted: u.code}
	})
}

// unpatch replaces a patch by one of its branches.
func (e *editor) unpatch(branch func(*unit) piece) bool {
	return e.change(func(u unit) bool { return u.retired != nil }, func(u *unit) { *u = unit{code: branch(u), role: u.role} })
}
