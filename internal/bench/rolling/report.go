package main

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

type period struct{ from, to time.Time }

func (p period) length() time.Duration { return p.to.Sub(p.from) }

// outside returns the length of p without its overlaps with the others, which do not overlap each other.
func (p period) outside(others []period) time.Duration {
	left := p.length()
	for _, o := range others {
		left -= max(0, min(p.length(), o.length(), p.to.Sub(o.from), o.to.Sub(p.from)))
	}
	return left
}

type report struct {
	requests          []*request
	drains            []time.Duration
	handovers         []period
	actions, repeated int
}

// failures returns the errors of the requests.
func (r *report) failures() (errs []error) {
	for _, q := range r.requests {
		if q.err != nil {
			errs = append(errs, q.err)
		}
	}
	return errs
}

// dueActions returns the number of actions that the requests have.
func (r *report) dueActions() (n int) {
	for _, q := range r.requests {
		if n++; q.kind != call {
			n += 2
		}
	}
	return n
}

func (r *report) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%-24s %6s %9s %9s %9s  %s\n", "wait of", "number", "median", "p99", "longest", "longest beyond a handover")
	b.WriteString(r.row("calls", call))
	b.WriteString(r.row("runs", plain))
	b.WriteString(r.row("runs that call an actor", calling))
	b.WriteString(r.row("starts of slow runs", slow, slowCalling))
	b.WriteString(r.row("all", call, plain, calling, slow, slowCalling))
	var handovers []time.Duration
	for _, h := range r.handovers {
		handovers = append(handovers, h.length())
	}
	fmt.Fprintf(&b, "\nhandovers of the keeper: %s\ndrains: %s\n", seconds(handovers...), seconds(r.drains...))
	fmt.Fprintf(&b, "actions: %d of %d, repeated: %d\n", r.actions, r.dueActions(), r.repeated)
	failures := r.failures()
	fmt.Fprintf(&b, "failed requests: %d\n", len(failures))
	if failures != nil {
		fmt.Fprintf(&b, "the first failure: %v\n", failures[0])
	}
	return b.String()
}

// row sums up the waits of some kinds of requests.
func (r *report) row(name string, kinds ...string) string {
	var waits []time.Duration
	var beyond time.Duration
	for _, q := range r.requests {
		if slices.Contains(kinds, q.kind) {
			waits, beyond = append(waits, q.length()), max(beyond, q.outside(r.handovers))
		}
	}
	n := len(waits)
	if n == 0 {
		return ""
	}
	slices.Sort(waits)
	return fmt.Sprintf("%-24s %6d %9s %9s %9s  %s\n", name, n, seconds(waits[n/2]), seconds(waits[n*99/100]), seconds(waits[n-1]), seconds(beyond))
}

func seconds(durations ...time.Duration) string {
	var texts []string
	for _, d := range durations {
		texts = append(texts, fmt.Sprintf("%.3f s", d.Seconds()))
	}
	return strings.Join(texts, ", ")
}
