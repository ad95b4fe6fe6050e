package report

import (
	"cmp"
	"slices"
	"time"
)

// Past keeps one picture of the waits for each Interval of the last ten minutes.
type Past struct{ kept []*Waits }

// Moment is the number of calls that waited at a time. Its picture is kept.
type Moment struct {
	At      time.Time `json:"at"`
	Waiting int       `json:"waiting"`
}

// Spell is a time in which one holder held up calls.
type Spell struct {
	Type    string        `json:"type"`
	Actor   string        `json:"actor"`
	Limit   string        `json:"limit,omitempty"`
	From    time.Time     `json:"from"`
	To      time.Time     `json:"to"`
	Peak    Moment        `json:"peak"`
	Longest time.Duration `json:"longest_ns"`
	State   string        `json:"state"`
	Error   string        `json:"error,omitempty"`
}

// Add sets the growth of the lines in the newest picture, and keeps the picture if it is the first
// of its interval. The picture must not change afterwards.
func (p *Past) Add(w *Waits) {
	p.kept = slices.DeleteFunc(p.kept, func(old *Waits) bool { return w.At.Sub(old.At) > 10*time.Minute || old.At.After(w.At) })
	n := len(p.kept)
	if n > 1 {
		before := p.kept[max(0, n-4)]
		for _, h := range w.Holders {
			h.Grows = int(float64(h.root.Line.Count-before.line(h)) / max(Interval, w.At.Sub(before.At)).Minutes())
		}
	}
	if n == 0 || !p.kept[n-1].At.Truncate(Interval).Equal(w.At.Truncate(Interval)) {
		p.kept = append(p.kept, w)
	}
}

// line returns the length that the line of a later holder has in w.
func (w *Waits) line(of *Holder) int {
	for _, h := range w.Holders {
		if h.Type == of.Type && h.Actor == of.Actor && h.Limit == of.Limit {
			return h.root.Line.Count
		}
	}
	return 0
}

// At returns the last picture that is not after t, or nil.
func (p *Past) At(t time.Time) *Waits {
	for _, w := range slices.Backward(p.kept) {
		if !w.At.After(t) {
			return w
		}
	}
	return nil
}

// Around returns a copy of w with the kept moments, and the eight worst spells.
func (p *Past) Around(w *Waits) *Waits {
	out := *w
	last := map[[3]string]int{} // index of the newest spell of each holder
	var before time.Time
	for _, k := range p.kept {
		out.Past = append(out.Past, Moment{k.At, k.Waiting})
		for _, h := range k.Holders {
			if h.Longest < time.Second {
				continue
			}
			key := [3]string{h.Type, h.Actor, h.Limit}
			i, ok := last[key]
			if !ok || out.Spells[i].To.Before(before) {
				i, last[key] = len(out.Spells), len(out.Spells)
				out.Spells = append(out.Spells, Spell{Type: h.Type, Actor: h.Actor, Limit: h.Limit, From: k.At.Add(-h.Longest)})
			}
			s := &out.Spells[i]
			s.To, s.Longest, s.Error = k.At, max(s.Longest, h.Longest), cmp.Or(h.Error, s.Error)
			if h.Held > s.Peak.Waiting {
				s.Peak, s.State = Moment{k.At, h.Held}, h.State
			}
		}
		before = k.At
	}
	out.Spells = worst(out.Spells)
	return &out
}

func worst(spells []Spell) []Spell {
	weight := func(s Spell) float64 { return float64(s.Peak.Waiting) * s.To.Sub(s.From).Seconds() }
	return top(spells, 8, func(a, b Spell) int { return cmp.Compare(weight(b), weight(a)) })
}
