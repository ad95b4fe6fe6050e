package chaos

import (
	"regexp"
	"slices"
	"sync"
	"time"
)

// watch finds the phases of an outage in the output of the processes.
type watch struct {
	detected, agreed, keeps *regexp.Regexp

	mu     sync.Mutex
	leader string // its node
	outage *outage
}

// outage is the signs since a failure. watch.mu guards its times.
type outage struct {
	began                  time.Time
	detections, agreements []time.Time
	detected               chan struct{} // closed with the first detection
}

func newWatch(s Signs) *watch {
	return &watch{detected: regexp.MustCompile(s.Detected), agreed: regexp.MustCompile(s.Agreed), keeps: regexp.MustCompile(s.Leader)}
}

func (w *watch) hear(node, line string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.keeps.MatchString(line) {
		w.leader = node
	}
	o := w.outage
	if o == nil {
		return
	}
	if w.detected.MatchString(line) {
		if o.detections = append(o.detections, time.Now()); len(o.detections) == 1 {
			close(o.detected)
		}
	}
	if w.agreed.MatchString(line) {
		o.agreements = append(o.agreements, time.Now())
	}
}

func (w *watch) hasLeader(nodes []string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Contains(nodes, w.leader)
}

// begin begins an outage, and returns a channel that is closed when it is detected.
func (w *watch) begin() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.outage = &outage{began: time.Now(), detected: make(chan struct{})}
	return w.outage.detected
}

// end divides the outage into its phases. A phase without a sign counts for the next one.
func (w *watch) end(at time.Time, f *Failure) {
	w.mu.Lock()
	defer w.mu.Unlock()
	o := w.outage
	since := func(t time.Time) int { return int(t.Sub(o.began).Milliseconds()) }
	if len(o.detections) > 0 && o.detections[0].Before(at) {
		f.Detection = since(o.detections[0])
	}
	for _, t := range o.agreements {
		if t.Before(at) {
			f.Agreement = max(0, since(t)-f.Detection)
		}
	}
	f.Recovery = since(at) - f.Detection - f.Agreement
	w.outage = nil
}
