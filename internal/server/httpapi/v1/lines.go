package v1

import (
	"bytes"
	"io"
	"net/http"
	"time"

	"github.com/pawl-go/pawl/internal/sys/socket"
)

// LinesProtocol is the value of the header Upgrade that asks for the protocol of the SDKs.
const LinesProtocol = "pawl-lines"

// lines hands the connection of a request to Config.Lines.
func (h *Handler) lines(w http.ResponseWriter, r *http.Request) error {
	if h.cfg.Lines == nil || r.Header.Get("Upgrade") != LinesProtocol {
		return problem(CodeBadRequest, "this route is for SDKs, which send the header Upgrade: %s", LinesProtocol)
	}
	conn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return problem(CodeBadRequest, "the connection cannot be upgraded: use HTTP/1.1")
	}
	// If one of these fails, so does the first read.
	_ = conn.SetDeadline(time.Time{})
	_, _ = io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: "+LinesProtocol+"\r\n\r\n")
	early, _ := buffered.Peek(buffered.Reader.Buffered())
	quick := socket.Quick(conn)
	h.cfg.Lines(r.Context(), struct {
		io.Reader
		io.WriteCloser
	}{io.MultiReader(bytes.NewReader(early), quick), quick}, conn.LocalAddr().Network() == "tcp")
	return nil
}
