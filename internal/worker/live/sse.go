package live

import (
	"bufio"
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
	s.beat = time.AfterFunc(heartbeat, func() { _ = s.Write(verbatim(":\n\n")) })
	s.mu.Unlock()
	_ = s.Write(verbatim("retry: 1000\n\n")) // the next write has the error too
	return s
}

// Events writes some messages of a stream. It leaves errors to the Flush of its writer.
type Events func(*bufio.Writer)

func verbatim(text string) Events {
	return func(w *bufio.Writer) { _, _ = w.WriteString(text) }
}

// Event returns a message. The id may be empty, and data is JSON.
func Event(id string, data []byte) Events {
	return func(w *bufio.Writer) { writeMessage(w, id, func() { writeValue(w, data) }) }
}

// EventsOf returns a message for each update, whose value is JSON or empty.
func EventsOf(updates ...Update) Events {
	return func(w *bufio.Writer) {
		for _, u := range updates {
			writeMessage(w, u.Cursor, func() { writeUpdate(w, u) })
		}
	}
}

func writeMessage(w *bufio.Writer, id string, writeData func()) {
	if id != "" {
		_, _ = w.WriteString("id: " + id + "\n")
	}
	_, _ = w.WriteString("data: ")
	writeData()
	_, _ = w.WriteString("\n\n")
}

// Place gives a client a cursor without a message. A browser keeps the id, and dispatches nothing.
func Place(cursor string) Events { return verbatim("id: " + cursor + "\n\n") }

// End writes the event "end", which says why no more will come. The problem is JSON on one line.
func (s *Stream) End(problem []byte) {
	_ = s.Write(verbatim("event: end\ndata: " + string(problem) + "\n\n"))
}

// buffers are shared, so that a quiet stream has none.
var buffers = sync.Pool{New: func() any { return bufio.NewWriter(nil) }}

// Write sends messages.
func (s *Stream) Write(events Events) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended != nil {
		return s.ended
	}
	s.beat.Reset(heartbeat)
	_ = s.rc.SetWriteDeadline(time.Now().Add(patience)) // not every writer has one
	w := buffers.Get().(*bufio.Writer)
	defer buffers.Put(w)
	defer w.Reset(nil)
	w.Reset(s.w)
	events(w)
	if s.ended = w.Flush(); s.ended == nil {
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
