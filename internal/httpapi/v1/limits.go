package v1

import (
	"errors"
	"net/http"

	"github.com/pawl-go/pawl/engine"
)

// setLimit serves PUT and DELETE /v1/limits/{name}.
func (h *Handler) setLimit(w http.ResponseWriter, r *http.Request) error {
	var o engine.Override
	if r.Method == http.MethodPut {
		if err := body(r, &o); err != nil {
			return err
		}
		if o == (engine.Override{}) {
			return problem(CodeBadRequest, `the body changes nothing: {"paused":true} lets nothing begin, and DELETE restores the limit of the code`)
		}
	}
	switch err := h.rt.Session().Operator().SetLimit(r.Context(), r.PathValue("name"), o); {
	case errors.Is(err, engine.ErrBadMethod):
		return problem(CodeBadRequest, "%v", errors.Unwrap(err))
	case err != nil:
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}
