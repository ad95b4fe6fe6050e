//go:build packages

package ordinary_test

import (
	"context"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/ordinary/lives"
)

// fixedFrom is the first release without the mistakes of the second one.
const fixedFrom = 2

// mostRepairs bounds how often the operator retries, resumes or redoes one run under one release. A loop has three rounds,
// and each of them may meet several refusals.
const mostRepairs = 12

// repair wakes, retries, settles, resumes or redoes a run if its life allows that, and reports whether it has.
func (o *operator) repair(ctx context.Context, inv v1.Invocation) (bool, error) {
	if o.skipsSleep(inv) {
		o.note(inv.Actor, "OPERATOR skips the sleep of %s", inv.Actor)
		_, err := o.api.TryNow(ctx, inv.ID)
		return true, unlessOver(err)
	}
	i := slices.IndexFunc(o.lives, func(l *lives.Life) bool { return o.ids[l.Name] == inv.ID })
	if i < 0 {
		return false, nil
	}
	l := o.lives[i]
	if l.Accepts && o.release >= fixedFrom && inv.Accept != nil && inv.Status == engine.StatusParked && o.repairs[inv.ID] < mostRepairs {
		return true, o.accept(ctx, l, inv)
	}
	if l.Accepts && asksForChoices(inv) && strings.Contains(inv.Why, "returned a new result") { // no added step of a life decides on a sum
		o.note(l.Name, "OPERATOR keeps the answer: %s", inv.Why)
		_, err := o.api.Resume(ctx, inv.ID, v1.Resume{Keep: inv.Advice.Steps})
		return true, unlessOver(err)
	}
	if l.Unaided || o.release < l.AttendedFrom || o.repairs[inv.ID] == mostRepairs {
		return false, nil
	}
	var err error
	switch mended := o.release >= fixedFrom; {
	case inv.Status == engine.StatusRetrying && lives.NeedsSettlement(inv.Action):
		err = o.settleAction(ctx, l, inv)
	case inv.Status == engine.StatusRetrying && !moves(inv):
		o.note(l.Name, "OPERATOR retries: %s", inv.LastError)
		_, err = o.api.TryNow(ctx, inv.ID)
	case (inv.Status == engine.StatusFailed || quotesRefusal(inv)) && mended && l.RedoFrom != "":
		o.with(l.Name, func(w *lives.World) { w.Mended = true })
		err = o.redo(ctx, l, v1.Redo{IDs: []string{inv.ID}, From: l.RedoFrom})
	case inv.Status == engine.StatusParked && mended && (!o.resumed[inv.ID+inv.Why] || asksForChoices(inv)):
		err = o.resume(ctx, l, inv)
		o.resumed[inv.ID+inv.Why] = unlessOver(err) == nil
	default:
		return false, nil
	}
	o.repairs[inv.ID]++
	return true, unlessOver(err)
}

// accept resumes a run whose replay differs, and lets the world excuse the steps that the plan names.
func (o *operator) accept(ctx context.Context, l *lives.Life, inv v1.Invocation) error {
	o.repairs[inv.ID]++
	o.accepted++
	o.note(l.Name, "OPERATOR accepts %+v: %s", *inv.Accept, inv.Why)
	o.with(l.Name, func(w *lives.World) {
		w.Choose(l, slices.Concat(inv.Accept.Runs, inv.Accept.Abandons, inv.Accept.Changed))
	})
	_, err := o.api.Resume(ctx, inv.ID, v1.Resume{Accept: engine.AcceptNew})
	return unlessOver(err)
}

// asksForChoices reports whether Pawl advises to decide on some steps of a parked run.
func asksForChoices(inv v1.Invocation) bool {
	return inv.Advice != nil && inv.Advice.Act == report.Choose
}

// quotesRefusal reports whether a run is parked by a refusal that has followed a kill. Such an error is in doubt, and so is no Failure.
func quotesRefusal(inv v1.Invocation) bool {
	return inv.Status == engine.StatusParked && strings.Contains(inv.Why, "was then refused")
}

func (o *operator) resume(ctx context.Context, l *lives.Life, inv v1.Invocation) error {
	o.note(l.Name, "OPERATOR reads: %s", inv.Why)
	var resume v1.Resume
	if asksForChoices(inv) {
		redo := v1.Redo{IDs: []string{inv.ID}}
		if err := o.answer(ctx, &redo, false); err != nil {
			return err
		}
		resume.Keep, resume.Repeat = redo.Keep, redo.Repeat
	}
	o.note(l.Name, "OPERATOR resumes: %+v", resume)
	_, err := o.api.Resume(ctx, inv.ID, resume)
	return err
}

// redo reads the plan of a redo, answers its questions, and confirms it.
func (o *operator) redo(ctx context.Context, l *lives.Life, redo v1.Redo) error {
	if err := o.answer(ctx, &redo, l.Hasty); err != nil {
		return err
	}
	redone, err := o.api.Redo(ctx, redo)
	o.note(l.Name, "OPERATOR redoes: %+v %v", redone.Items, redone.Refused[redo.IDs[0]])
	return err
}

// answer adds choices to a redo until its plan has no question. A hasty operator answers only if the redo would be refused.
func (o *operator) answer(ctx context.Context, redo *v1.Redo, isHasty bool) error {
	for {
		trial := *redo
		trial.DryRun = true
		shown, err := o.api.Redo(ctx, trial)
		insists := (&engine.RedoPlan{Children: shown.Items}).Undecided() != nil
		if insists || !isHasty {
			choose(redo, shown.Items)
		}
		if err != nil || !insists {
			return err
		}
	}
}

func choose(redo *v1.Redo, plans []engine.RedoPlan) {
	for _, plan := range plans {
		for _, s := range plan.Steps {
			if lives.Repeats(s.Choose) {
				redo.Repeat = append(redo.Repeat, s.Choose)
			} else if s.Choose != "" {
				redo.Keep = append(redo.Keep, s.Choose)
			}
		}
		choose(redo, plan.Children)
	}
}
