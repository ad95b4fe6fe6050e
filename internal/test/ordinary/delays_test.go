//go:build packages

package ordinary_test

import (
	"context"
	"slices"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/ordinary/lives"
)

// skipsSleep reports whether a run is at a sleep that the operator ends under this release.
func (o *operator) skipsSleep(inv v1.Invocation) bool {
	name := lives.Nap
	if o.release == lives.Releases-1 {
		name = lives.Hold
	}
	return !inv.SleepsUntil.IsZero() && slices.Contains(inv.At, name)
}

// settleAction parks a run that retries, asks the world about the key of its action, and tells Pawl the finding.
func (o *operator) settleAction(ctx context.Context, l *lives.Life, inv v1.Invocation) error {
	action := inv.Action
	isAction := func(d engine.Doubt) bool { return d.Step == action } // the list also has settled values, which can be corrected
	_, err := o.api.Settle(ctx, inv.ID, v1.Settlement{})
	for err == nil && (inv.Status != engine.StatusParked || !slices.ContainsFunc(inv.Doubts, isAction)) {
		inv, err = o.api.Invocation(ctx, inv.ID)
	}
	if err != nil {
		return err
	}
	doubt := inv.Doubts[slices.IndexFunc(inv.Doubts, isAction)]
	finding := v1.Settlement{Step: doubt.Step, Seen: doubt.Seen, NewKey: true}
	o.with(l.Name, func(w *lives.World) {
		if order, happened := w.Keys[doubt.Key]; happened {
			finding.NewKey, finding.Value = false, []byte(strconv.Quote(order.What))
		}
		w.Note("OPERATOR settles %s; with a new key: %t", doubt.Step, finding.NewKey)
	})
	_, err = o.api.Settle(ctx, inv.ID, finding)
	return err
}
