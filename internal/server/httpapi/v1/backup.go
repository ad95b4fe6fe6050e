package v1

import (
	"errors"
	"net/http"
	"time"

	"github.com/pawl-go/pawl/internal/engine/backup"
)

// backup serves GET /v1/backup. A copy that cannot be finished is cut off, which its
// reader notices.
func (h *Handler) backup(w http.ResponseWriter, r *http.Request) error {
	if h.cfg.Archive == nil {
		return problem(CodeConflict, "this engine cannot be copied")
	}
	patient(w)
	rc := http.NewResponseController(w)
	defer func() { _ = rc.SetWriteDeadline(time.Time{}) }()
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Cache-Control", "no-store")
	if r.Method == http.MethodHead {
		return nil
	}
	out := backup.NewSender(w)
	sent := false
	err := h.cfg.Archive.Export(r.Context(), func(record []byte) error {
		sent = true
		_ = rc.SetWriteDeadline(time.Now().Add(backup.Patience)) // a recorder has none
		return out.Send(record)
	})
	if err == nil {
		err = out.End()
	}
	if err != nil && sent {
		h.cfg.Logger.Warn("a backup was cut off", "error", err)
		_ = errors.Join(out.Fail(err), rc.Flush()) // the reader may be gone
		panic(http.ErrAbortHandler)
	}
	return err
}
