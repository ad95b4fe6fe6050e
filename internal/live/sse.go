package live

import (
	"io"
	"net/http"
	"sync"
	"time"
)

const (
	heartbeat = 15 * time.Second // keeps proxies from closing a quiet stream
	patience  = 30 * time.Second // with a client that does not read; it may continue from its cursor
)

// Stream writes server-sent events. It must be closed before the handler returns.
type Stream struct {
	mu    sync.Mutex
	w     io.Writer
	rc    *http.ResponseController
	beat  *time.Timer
	ended error
}

// SetHeaders sets the headers of server-sent events. They keep proxies and middleware from holding events back.
func SetHeaders(h http.Header) {
	h.Set("Content-Type", "text/event-stream")
	h.Set("Cache-Control", "no-store, no-transform") // for middleware that compresses
	h.Set("X-Accel-Buffering", "no")                 // for nginx
}

// NewStream sends the header of a response.
func NewStream(w http.ResponseWriter) *Stream {
	s := &Stream{w: w, rc: http.NewResponseController(w)}
	_ = s.rc.SetReadDeadline(time.Time{}) // it would end the request's context; not every writer has one
	SetHeaders(w.Header())
	s.mu.Lock()
	s.beat = time.AfterFunc(heartbeat, func() { _ = s.Write(":\n\n") })
	s.mu.Unlock()
	_ = s.Write("retry: 1000\n\n") // the next write has the error too
	return s
}

// Event returns the text of a message. The id may be empty, and data is JSON on one line.
func Event(id string, data []byte) string {
	if id != "" {
		id = "id: " + id + "\n"
	}
	return id + "data: " + string(data) + "\n\n"
}

// Place returns the text that gives a client a cursor without a message. A browser keeps the id, and dispatches nothing.
func Place(cursor string) string { return "id: " + cursor + "\n\n" }

// End writes the event "end", which says why no more will come.
func (s *Stream) End(problem []byte) { _ = s.Write("event: end\n" + Event("", problem)) }

// Write sends the texts of messages.
func (s *Stream) Write(text string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended != nil {
		return s.ended
	}
	s.beat.Reset(heartbeat)
	_ = s.rc.SetWriteDeadline(time.Now().Add(patience)) // not every writer has one
	if _, s.ended = io.WriteString(s.w, text); s.ended == nil {
		s.ended = s.rc.Flush()
	}
	return s.ended
}

// Close ends the heartbeats.
func (s *Stream) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.beat.Stop()
	s.ended = io.ErrClosedPipe
}
