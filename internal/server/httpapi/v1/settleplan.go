package v1

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/findings"
)

// The plan of a SettleMany gives each key its state. A planned key has the mark engine.Doubt.Seen, so the engine refuses its settlement
// after an attempt that follows the plan.

const triedSince = "the action may have been attempted again since you asked the provider: list its key again, and ask again"

// plan gives an action its finding. Either seen or asked shows whether that finding is outdated.
func (x *SettledKey) plan(o *engine.Outcome, seen string, asked time.Time) {
	isCurrent := seen == x.Seen
	if seen == "" {
		isCurrent = !x.Stopped.IsZero() && !x.Stopped.After(asked)
	}
	switch x.outcome, x.Finding = o, findingInWords(o); {
	case x.State != KeyInDoubt:
	case isCurrent:
		x.State, x.Why = KeyPlanned, ""
	default:
		x.State, x.Why = KeyLeftOut, triedSince
	}
}

func findingInWords(o *engine.Outcome) string {
	switch {
	case o == nil:
		return "not happened: a new key"
	case o.Failure != nil:
		return "refused: " + o.Failure.Code
	}
	return fmt.Sprintf("happened: %.200s", o.Value)
}

func (h *Handler) planFilter(ctx context.Context, in *SettleMany) (*SettledMany, error) {
	o, err := (&Settlement{Answer: in.Answer, NewKey: in.NewKey}).finding()
	if err != nil {
		return nil, err
	}
	list, err := h.withDoubts(ctx, in.Filter)
	out := doubtsOf(list, in.Step)
	for i := range out.Items {
		out.Items[i].plan(o, "", in.Asked)
	}
	return out, err
}

func (h *Handler) planFile(ctx context.Context, in *SettleMany) (*SettledMany, error) {
	rows, err := findings.Read(in.CSV)
	switch unseen := slices.IndexFunc(rows, func(r findings.Row) bool { return r.Seen == "" }); {
	case err != nil:
		return nil, problem(CodeBadRequest, "nothing is settled, because the file has mistakes:\n%v", err)
	case len(rows) == 0:
		return nil, problem(CodeBadRequest, "no row of the file has a finding: write happened, not happened or refused in that column")
	case unseen >= 0 && in.Asked.IsZero():
		return nil, problem(CodeBadRequest, "nothing is settled, because line %d lacks the mark seen, which proves that no attempt followed the provider's "+
			"answer. Fill in the exported file, or give the time at which you asked the provider (--asked)", rows[unseen].Line)
	}
	list, err := h.withKeysOf(ctx, rows)
	if err != nil {
		return nil, err
	}
	out, known := &SettledMany{}, keysInDoubt(list)
	for _, row := range rows {
		x, isKnown := known[row.Key]
		if delete(known, row.Key); !isKnown {
			x.Key, x.State = row.Key, KeyNotInDoubt
		}
		x.Line = row.Line
		x.plan(row.Outcome, row.Seen, in.Asked)
		out.Items = append(out.Items, x)
	}
	hasRow := func(x SettledKey) bool { return known[x.Key].State == "" }
	out.Items = append(out.Items, slices.DeleteFunc(doubtsOf(list, "").Items, hasRow)...)
	return out, nil
}

// keysInDoubt returns the keys in doubt of some invocations, also those that are still in use.
func keysInDoubt(list []*engine.Info) map[string]SettledKey {
	keys, stopped := map[string]SettledKey{}, doubtsOf(list, "").Items
	for i := range stopped {
		keys[stopped[i].Key] = stopped[i]
	}
	for _, of := range list {
		for _, key := range of.KeysInUse {
			keys[key.String()] = SettledKey{Question: questionOf(of, engine.Doubt{Key: key.String()}), State: KeyLeftOut, Why: triedSince}
		}
	}
	return keys
}

// withKeysOf returns the invocations that may have the keys of some rows. No index leads from a key to its invocation.
func (h *Handler) withKeysOf(ctx context.Context, rows []findings.Row) ([]*engine.Info, error) {
	var named []engine.ID
	for _, row := range rows {
		if id, err := engine.ParseID(row.Invocation); err == nil { // the column only helps to find an invocation with another status
			named = append(named, id)
		}
	}
	return h.withDoubts(ctx, map[string]string{"status": "parked,retrying,running"}, named...)
}
