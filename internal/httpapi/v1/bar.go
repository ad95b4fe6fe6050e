package v1

import "net/http"

// bar serves POST /v1/releases/{version}/bar and unbar.
func (h *Handler) bar(on bool) serve {
	return func(w http.ResponseWriter, r *http.Request) error {
		if err := h.needAllShards(r.Context()); err != nil {
			return err
		}
		if err := h.rt.Session().Operator().Bar(r.Context(), r.PathValue("version"), on); err != nil {
			return err
		}
		w.WriteHeader(http.StatusNoContent)
		return nil
	}
}
