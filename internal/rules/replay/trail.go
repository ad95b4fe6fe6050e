package replay

import (
	"encoding/binary"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A page is a list of entries. Each entry is a tag, followed by unsigned varints and by texts with their lengths:
//
//	begins    kind, name, digest, excerpt    a step; steps are numbered from 0
//	ends      step, wait, time, how, ...     the end of a step's n-th wait; then the id of a refusal, or a code and a message
//	also      id                             a further refusal of the end before it
//	inserts   event                          the next events stand before this one; 0: at the end
//	renews    step, wait                     that end no longer counts
//	marks     step, marks                    further facts about the record: bits of mark, or its traits
//	rebinds   step, digest, excerpt          the record has another input from now on
//	patches   name, n                        Patched is true from its n-th call on; annotations.go stores its entries in this form too
//	starts    time                           the clock before the first end
//	flags     flags                          further facts about the run: bits of runFlags
//	accepts   acceptance                     an operator's decision; 0 once it is used up
//	timed out                                follows an end: a deadline has ended the wait, and not a cancel
//	receives  question, received             1: the code has received the answer; 0: it had abandoned the wait by then
//
// The entries begins and ends are events, numbered from 1. Times are Unix milliseconds. All numbers here are stored.
const (
	tagBegins = iota + 1
	tagEnds
	tagInserts
	tagRenews
	tagMarks
	tagRebinds
	tagPatches
	tagStarts
	tagFlags
	tagAccepts
	tagReceives
	tagTimedOut
)

const tagAlso = 16

// event is the beginning or an end of a step, from an earlier attempt.
type event struct {
	step   *Step
	end    *End  // nil for a beginning
	wait   int   // counts the earlier waits for the step
	time   int64 // for a beginning, that of the latest redo before it, or 0
	number int
	place  int      // in Run.trail
	before []*event // that were inserted before it
	done   bool     // the replay has come to it, or it no longer counts
	withdrawals
}

// isLiveEnd reports whether the event is an end that still counts, and to which the replay has not come.
func (e *event) isLiveEnd() bool { return e.end != nil && !e.done }

// firstPage is the id of the first page of every run. The ids of notes only have to be unique within a run.
var firstPage = engine.Derive("trail")

// PageID returns the id of the note with a page, from 0.
func PageID(n int) engine.ID { return engine.ID{Hi: firstPage.Hi + uint64(n), Lo: firstPage.Lo} }

// IsPage reports whether a note is a page of the trail.
func IsPage(id engine.ID) bool { return id.Lo == firstPage.Lo }

// CutPage returns the note with the entries that are on no page yet, if there are any. Pages must be recorded in their order.
func (r *Run) CutPage() (note engine.Result, ok bool) {
	if len(r.page) == 0 {
		return note, false
	}
	note = engine.Result{ID: PageID(r.pages), Note: engine.NoteRead, Outcome: engine.Outcome{Value: r.page}}
	r.pages, r.page, r.decisive = r.pages+1, nil, false
	return note, true
}

// Unsaved reports whether the next page has something that another attempt might decide otherwise. No action may then
// begin before that page is recorded.
func (r *Run) Unsaved() bool { return r.decisive }

func (r *Run) write(tag uint64, numbers ...uint64) {
	if r.page == nil {
		r.page = make([]byte, 0, 48)
	}
	r.decisive = r.decisive || tag != tagBegins
	r.writeNumbers(tag)
	r.writeNumbers(numbers...)
}

func (r *Run) writeNumbers(numbers ...uint64) {
	for _, n := range numbers {
		r.page = binary.AppendUvarint(r.page, n)
	}
}

func (r *Run) writeText(s string) {
	r.writeNumbers(uint64(len(s)))
	r.page = append(r.page, s...)
}

// writeInput ends an entry with the input of a step.
func (r *Run) writeInput(s *Step) {
	in := s.Input.asEncoded()
	r.decisive = r.decisive || in.Digest != 0
	r.writeNumbers(in.Digest)
	r.writeText(in.Excerpt)
	r.annotateSealed(annotationSealedInput, s, in.sealed)
}

// writePlace makes the next event stand before an event, or at the end if that is nil.
func (r *Run) writePlace(next *event) {
	before := 0
	if next != nil {
		before = next.number
	}
	if before != r.insertsBefore {
		r.insertsBefore = before
		r.write(tagInserts, uint64(before))
	}
}

func (r *Run) writeBegin(s *Step, before *event) {
	r.writePlace(before)
	r.writeRelease()
	r.write(tagBegins, uint64(s.Kind))
	r.writeText(s.Name)
	r.writeInput(s)
	r.writeValue(s)
}

func (r *Run) writeEnd(w *Wait) {
	r.writePlace(r.ahead())
	r.write(tagEnds, uint64(w.step.number), uint64(w.nth), uint64(r.clock), uint64(w.end.How))
	if w.end.isRefusal() {
		r.writeNumbers(w.end.Refusal.Hi, w.end.Refusal.Lo)
		for _, id := range w.end.Also {
			r.write(tagAlso, id.Hi, id.Lo)
		}
	} else if w.end.How == Failed {
		r.writeText(w.end.Failure.Code)
		r.writeText(w.end.Failure.Message)
	} else if w.end.TimedOut {
		r.write(tagTimedOut)
	}
}

// ErrTrail is the error for a page that cannot be read.
var ErrTrail = errors.New("the recorded order of the run's steps cannot be read: resume the run on the newest release of Pawl that has run it")

// reader reads a page. After an error it returns zero values.
type reader struct {
	rest []byte
	bad  bool
}

func (d *reader) number() uint64 {
	n, size := binary.Uvarint(d.rest)
	if size <= 0 {
		d.rest, d.bad = nil, true
		return 0
	}
	d.rest = d.rest[size:]
	return n
}

// below reads a number that is less than limit.
func (d *reader) below(limit int) int {
	n := d.number()
	if n >= uint64(limit) {
		d.rest, d.bad = nil, true
		return 0
	}
	return int(n)
}

func (d *reader) text() string {
	n := d.number()
	if n > uint64(len(d.rest)) {
		d.rest, d.bad = nil, true
		return ""
	}
	s := string(d.rest[:n])
	d.rest = d.rest[n:]
	return s
}

func (d *reader) input() Input { return Input{Digest: d.number(), Excerpt: d.text()} }

func (d *reader) id() engine.ID { return engine.ID{Hi: d.number(), Lo: d.number()} }
