package replay

import "math"

// Span is the part of the trail in which a step was open. The zero Span is empty.
type Span struct{ begin, end int }

// IsEmpty reports whether the span has no place.
func (s Span) IsEmpty() bool { return s.begin >= s.end }

// Compare orders spans by their beginnings.
func (s Span) Compare(other Span) int { return s.begin - other.begin }

// Overlap returns the common part of two spans. It is empty unless their steps ran side by side.
func (s Span) Overlap(other Span) Span { return Span{max(s.begin, other.begin), min(s.end, other.end)} }

// Spans returns the span of each of [Run.Steps]. The trail does not say which wait has ended for a delegate, so its span lasts until
// the first wait for several that has begun after it has ended. It is called before any replay.
func (r *Run) Spans() (spans []Span) {
	index, placeOf := make([]int, len(r.steps)), map[int]int{}
	for _, e := range r.trail {
		placeOf[e.number] = e.place
	}
	var delegates []int // that no such wait has ended yet
	for _, e := range r.trail {
		s := e.step
		if e.end == nil {
			spans = append(spans, Span{e.place, math.MaxInt})
			if index[s.number] = len(spans); s.Kind == Delegate {
				delegates = append(delegates, len(spans)-1)
			} else { // a renewed step keeps the place of its first beginning
				spans[len(spans)-1].begin = max(e.place, placeOf[s.beganAgainAfter])
			}
			continue
		}
		if e.done || index[s.number] == 0 {
			continue
		}
		own := &spans[index[s.number]-1]
		own.end = e.place
		if s.Kind == All || s.Kind == AllDelegates || s.Kind == Any {
			for ; len(delegates) > 0 && spans[delegates[0]].begin < own.begin; delegates = delegates[1:] {
				spans[delegates[0]].end = e.place
			}
		}
	}
	return spans
}
