package view

import (
	"encoding/json"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/pawltype"
)

// Offer describes an unused offer. pawl.UnusedOffer has the same fields, and their comments.
type Offer struct {
	Type    string          `json:"type"`
	Actor   string          `json:"actor"`
	Name    string          `json:"name"`
	Key     string          `json:"key,omitempty"`
	Value   json.RawMessage `json:"value,omitempty"`
	Made    time.Time       `json:"made"`
	Expires time.Time       `json:"expires"`
}

// OfferOf describes an offer.
func OfferOf(o *engine.Offer) Offer {
	return Offer{o.Actor.Type, o.Actor.ID, o.Name, o.Key, JSON(o.Value), o.Made, o.Expires}
}

// Part is a question or a delegate that a step waits for.
type Part = pawltype.Part

// addProgress describes the wait of an invocation for many, and the link of a delegate to its step.
func (out *Invocation) addProgress(in *engine.Info) {
	if g := in.Request.Delegation; g != nil {
		out.DelegateOf, out.DelegateName = g.For.String(), g.Name
	}
	if t := in.Tally; t != nil {
		p := &out.Progress
		p.All, p.Total, p.Answered, p.Failed, p.Open, p.Failures = t.All, t.Total, t.Answered, t.Failed, parts(t.Open), parts(t.Failures)
	}
}

func parts(links []engine.Link) (all []Part) {
	for _, l := range links {
		p := Part{Name: l.Name}
		if !l.Delegate.IsZero() {
			p.Delegate = l.Delegate.String()
		}
		all = append(all, p)
	}
	return all
}
