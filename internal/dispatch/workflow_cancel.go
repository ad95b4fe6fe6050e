package dispatch

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/pawl-go/pawl/engine"
)

// Canceler is a Component outside of methods, and an Attempt in one.
type Canceler interface {
	Holders(ctx context.Context, a engine.Actor) ([]engine.ID, error)
	Stop(ctx context.Context, ids []engine.ID, reason string) error
	Offer(ctx context.Context, o Offer) error
}

// CancelOffer returns the cancel that waits for the run of an actor. The key may be empty.
func CancelOffer(run engine.Actor, reason, key string) (Offer, error) {
	value, _ := json.Marshal(cmp.Or(reason, defaultReason)) // a string always encodes
	o := engine.Offer{Actor: run, Name: engine.CancelName, Key: key, Value: value, Kind: engine.OfferCancel}
	return Offer{Offer: o}, engine.CheckSize("the reason of the cancel", len(reason), engine.ReasonLimit)
}

// CancelActor cancels the holders of an actor, and returns them. If there are none and waits is true, the cancel waits for the run.
func CancelActor(ctx context.Context, by Canceler, a engine.Actor, reason string, waits bool) ([]engine.ID, error) {
	ids, err := by.Holders(ctx, a)
	if err != nil {
		return nil, err
	}
	if len(ids) > 0 || !waits {
		return ids, by.Stop(ctx, ids, reason)
	}
	o, err := CancelOffer(a, reason, "")
	if err != nil {
		return nil, err
	}
	return nil, by.Offer(ctx, o)
}
