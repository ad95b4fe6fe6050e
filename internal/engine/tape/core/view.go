package core

import (
	"errors"
	"fmt"
)

// Tenure names the time in which one process is the leader: a number that rises, and random bits, so that
// two processes that claim at once have different ones. 0 stands before the first claim.
type Tenure uint64

// NewTenure returns the tenure of a claim behind another. Of random it uses the low 32 bits.
func NewTenure(behind Tenure, random uint64) Tenure {
	return (behind>>32+1)<<32 | Tenure(uint32(random))
}

// Number is that of the tenure in the log, from 1.
func (t Tenure) Number() uint32 { return uint32(t >> 32) }

func (t Tenure) String() string { return fmt.Sprintf("%d-%08x", t.Number(), uint32(t)) }

// Kind says what a frame does.
type Kind uint8

// The kinds of frames.
const (
	Claim   Kind = iota + 1 // begins a tenure
	Entries                 // holds entries of the log
	Sign                    // shows that the leader is alive
	Resign                  // ends the tenure that it belongs to
)

// Head is the part of a frame that decides whether it counts.
type Head struct {
	Kind   Kind
	Tenure Tenure // that the frame belongs to; a claim belongs to the one that it begins
	Behind Tenure // of a claim: the tenure that it ends
	Number uint64 // in the tenure, from 1; a claim has 0
}

// Verdict says what a frame is worth.
type Verdict uint8

// The verdicts.
const (
	Void   Verdict = iota // it has no effect, for any reader
	Counts                // it takes effect
	Repeat                // it counted before
)

// View is what a reader knows that has read the log up to a place. Two readers at the same place have the
// same view. The zero View is that of an empty log.
type View struct {
	Tenure   Tenure // that stands
	Next     uint64 // number of its next frame
	Resigned bool   // its leader has left
	Lost     uint64 // number of its frames that are missing before a later one: the system below has lost them
}

// ErrUnknownTenure reports a frame that no process can have written after the frames that this reader knows.
// The log was replaced, or has lost its end and grown again.
var ErrUnknownTenure = errors.New("a frame belongs to a tenure whose claim is missing")

// Read takes the next frame of the log into the view and returns its verdict. The error is ErrUnknownTenure.
func (v *View) Read(h Head) (Verdict, error) {
	switch {
	case h.Kind == Claim && h.Behind == v.Tenure && h.Tenure != v.Tenure:
		*v = View{Tenure: h.Tenure, Next: 1}
		return Counts, nil
	case h.Kind != Claim && h.Tenure.Number() >= v.Tenure.Number() && h.Tenure != v.Tenure:
		return Void, ErrUnknownTenure
	case h.Kind == Claim || h.Tenure != v.Tenure || v.Tenure == 0 || v.Resigned && h.Number == v.Next:
		return Void, nil
	case h.Number < v.Next:
		return Repeat, nil
	case h.Number > v.Next:
		v.Lost = max(v.Lost, h.Number-v.Next)
		return Void, nil
	}
	v.Next++
	v.Resigned = h.Kind == Resign
	return Counts, nil
}
