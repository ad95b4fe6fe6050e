package rehearsal

import (
	"context"
	"maps"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// One dry pass finds the owners of the records that earlier work with the same name could take (replay.Owner). Any other pass that comes to
// such a record begins again with those findings, as a real attempt does.

// ownerSearch is the state of a pass of either kind.
type ownerSearch struct {
	searches bool
	isNeeded bool // the pass has ended for lack of the findings
	found    map[int]replay.Owner
}

// FindOwners returns replay.Run.FoundOwners.
func (x *Rehearser) FindOwners(ctx context.Context, saved *engine.SavedRun, stallAfter time.Duration) (map[int]replay.Owner, error) {
	o := &ownerSearch{searches: true, found: map[int]replay.Owner{}}
	p, err := x.pass(ctx, &Pass{saved: saved, stallAfter: stallAfter, owned: map[int]bool{}, search: &keptSearch{}, owners: o})
	if err != nil {
		return nil, err
	}
	p.result()
	return o.found, nil
}

func (o *ownerSearch) begin(trail *replay.Run) {
	if o.searches {
		trail.Survey() // no other difference may hide an owner
		trail.SearchOwners()
		return
	}
	trail.OwnerOf = func(step int) (owner replay.Owner) {
		if o.isNeeded = true; o.found != nil {
			owner = max(o.found[step], replay.NoLaterOwner)
		}
		return owner
	}
}

func (o *ownerSearch) examine(trail *replay.Run) {
	if o.searches {
		maps.Copy(o.found, trail.FoundOwners())
	}
}
