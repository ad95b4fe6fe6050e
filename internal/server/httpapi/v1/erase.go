package v1

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/erasure"
	"github.com/pawl-go/pawl/pawltype"
)

// erase serves POST /v1/actors/{type}/{id}/erase.
func (h *Handler) erase(w http.ResponseWriter, r *http.Request) error {
	a, err := targetOf(r)
	if err != nil {
		return err
	}
	return h.doErasure(w, r, &pawltype.Erasure{Actors: []pawltype.ActorName{pawltype.ActorName(a)}})
}

// eraseMany serves POST /v1/actors:erase.
func (h *Handler) eraseMany(w http.ResponseWriter, r *http.Request) error {
	var in pawltype.Erasure
	if err := body(r, &in); err != nil {
		return err
	}
	return h.doErasure(w, r, &in)
}

func (h *Handler) doErasure(w http.ResponseWriter, r *http.Request, x *pawltype.Erasure) error {
	patient(w)
	done, err := erasure.Do(r.Context(), h.rt, x)
	if err != nil {
		return refused(err)
	}
	return respond(w, http.StatusOK, done)
}

// describeErasure adds the actors of an erasure to its act, and the keys of its labels. Their values name the person.
func describeErasure(act *audit.Act, x *pawltype.Erasure) {
	for _, a := range x.Actors {
		act.Objects = append(act.Objects, audit.Object{Type: a.Type, ID: a.ID})
	}
	setDetail(act, "labels", strings.Join(slices.Sorted(maps.Keys(x.Labels)), ","))
}

// maskAll replaces the id of each object of an act by its digest.
func maskAll(act *audit.Act) {
	for i, o := range act.Objects {
		one := audit.Act{Objects: act.Objects[i : i+1]}
		one.Mask(engine.Actor{Type: o.Type, ID: o.ID})
	}
}
