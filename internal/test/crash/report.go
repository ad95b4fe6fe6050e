package crash

import (
	"context"
	"io"
	"strconv"
	"sync"
)

// Reporter is the child's side of the protocol. Each call makes one write: when it
// returns, the line survives this process. It is safe for concurrent use.
type Reporter struct {
	from chan int // receives the first unit of a standby, once

	mu sync.Mutex
	w  io.Writer
}

// Ready reports that the application has opened and joined.
func (r *Reporter) Ready() { r.line("ready") }

// Sent reports that a unit was submitted.
func (r *Reporter) Sent(unit int) { r.line("sent " + strconv.Itoa(unit)) }

// Again reports that another attempt after the first has begun for a unit.
func (r *Reporter) Again(unit int) { r.line("again " + strconv.Itoa(unit)) }

// Answered reports that the outcome of a unit has arrived.
func (r *Reporter) Answered(unit int) { r.line("answered " + strconv.Itoa(unit)) }

// End reports that all units are answered.
func (r *Reporter) End() { r.line("end") }

// StopAt reports that the child has reached the point, and waits there to be killed, if
// that is the point of the job.
func (r *Reporter) StopAt(ctx context.Context, job Job, point string) {
	if job.StopAt != point {
		return
	}
	r.line("at " + point)
	<-ctx.Done()
}

// line writes one line. A failed write means that the parent has ended, which will end
// this process.
func (r *Reporter) line(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, _ = io.WriteString(r.w, text+"\n")
}
