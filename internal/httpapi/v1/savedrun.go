package v1

import (
	"net/http"

	"github.com/pawl-go/pawl/engine"
)

// savedRun serves an engine.SavedRun. The route is closed to viewers, since the origin would let them answer questions.
func (h *Handler) savedRun(w http.ResponseWriter, r *http.Request) error {
	id, err := h.idOf(r)
	if err != nil {
		return err
	}
	b, err := h.rt.Session().Operator().Report(r.Context(), engine.Inquiry{Subject: engine.SubjectSaved, Invocation: id})
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_, _ = w.Write(append(b, '\n')) // fails only if the client has gone
	return nil
}
