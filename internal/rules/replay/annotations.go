package replay

import (
	"encoding/binary"
	"encoding/json"
	"strings"
	"time"
)

// An annotation is an entry that a build can skip if it does not know its kind. It is
// stored as an entry patches whose name begins with annotationMark and a kind. The number of the entry is that of a step.
//
//	release  version           the version of the code that writes the following entries
//	value    length, id, value the id of the step's actor, and its value, where the excerpt does not show them
//	subject  value             the subject of a question
//	settled  version           the code of that version has gone past the recorded patches (SettlePatches)
//	covers   JSON              the engine.AcceptPlan of the entry accepts before it
//	former   name              the name that older code has for the step
//	decoded  flag, digests     the code has decoded the step's answer for the first time, and has lost the fields with these digests
//	input    flag, digests     the same for the run's input
//	resent   text              the two inputs with which the key of the step was sent
//	began    time              the time of the world at which the step has begun, which only the timeline shows
//	ended    time              the same for its end
//	sent     time              the engine.Request.Created of the start of another run
//	reached                    a fitting replay has come to the step again, so the step is due again
//	awaited                    the code has begun to wait for the step
//	kept                       an operator lets the answer to the question count for the late results so far
//	again                      an operator has chosen to ask the question again
//	sealed   form              the decoded form of the step's input, or of its subject, passed through the application's codec
const (
	annotationMark    = "\x00"
	annotationRelease = "r"
	annotationValue   = "v"
	annotationSubject = "s"
	annotationSettled = "p"
	annotationCovers  = "c"
	annotationFormer  = "f"
	annotationDecoded = "d"
	annotationInput   = "i"
	annotationResent  = "2"
	annotationBegan   = "b"
	annotationEnded   = "e"
	annotationSent    = "t"
	annotationReached = "g"
	annotationAwaited = "w"
	annotationKept    = "k"

	annotationAsksAgain     = "a"
	annotationSealedInput   = "V"
	annotationSealedSubject = "S"
)

// A value is recorded whole up to wholeValue bytes, and otherwise as its outline. Once the values of a run have valueBudget bytes,
// further values are recorded as digests, since each wake reads them all.
const (
	wholeValue  = 2 << 10
	valueBudget = 1 << 20
)

// annotations is the state of the annotations of a trail.
type annotations struct {
	writer     string // the version in the newest annotation release
	settledBy  string // that in the annotation settled, unless a patch follows it
	valueBytes int
}

// annotate adds an annotation. It decides nothing, so it never makes an action wait for a record.
func (r *Run) annotate(kind, body string, step int) {
	decisive := r.decisive
	r.write(tagPatches)
	r.writeText(annotationMark + kind + body)
	r.writeNumbers(uint64(step))
	r.decisive = decisive
}

// writeRelease precedes each entry that has to know its release.
func (r *Run) writeRelease() {
	if r.writer != r.Version {
		r.writer = r.Version
		r.annotate(annotationRelease, r.Version, 0)
	}
}

// writeValue records what compare needs to know of a step's input, unless the excerpt and the digest show it.
func (r *Run) writeValue(s *Step) {
	in := s.Input.asEncoded()
	s.Input.value, s.Input.undo, s.Input.Defaults, s.Input.sealed = nil, nil, nil, "" // the step outlives them
	if s.Input.encoded != nil {
		s.Input.encoded = &Input{Digest: in.Digest, Excerpt: in.Excerpt}
	}
	if in.own != 0 && !in.isShownByExcerpt() {
		r.annotateValue(s, in.target, r.stored(in.value))
	}
}

// isShownByExcerpt reports whether a later replay can tell the value, the actor and the undo of an input apart without an annotation.
func (in *Input) isShownByExcerpt() bool {
	if len(in.value) > excerptBytes {
		return false
	}
	hasUndo := in.Digest != in.own
	return !hasUndo || in.target == "" && json.Valid(in.value)
}

func (r *Run) annotateValue(s *Step, target string, value []byte) {
	r.annotate(annotationValue, string(binary.AppendUvarint(nil, uint64(len(target))))+target+string(value), s.number)
}

func (r *Run) annotateSealed(kind string, s *Step, sealed string) {
	if sealed != "" {
		r.valueBytes += len(sealed)
		r.annotate(kind, sealed, s.number)
	}
}

// HasRoomForValues reports whether the trail still records more than the digest of a value.
func (r *Run) HasRoomForValues() bool { return r.valueBytes <= valueBudget }

// stored returns a value in the form that the trail has room for, and counts it.
func (r *Run) stored(value []byte) []byte {
	value = storable(value, r.HasRoomForValues())
	r.valueBytes += len(value)
	return value
}

func storable(value []byte, hasRoom bool) []byte {
	switch {
	case len(value) <= excerptBytes:
	case !hasRoom:
		return asDigest(value)
	case len(value) > wholeValue:
		return outline(value)
	}
	return value
}

// readPatch reads an entry patches.
func (l *loader) readPatch(name string, n int) {
	annotation, is := strings.CutPrefix(name, annotationMark)
	if !is || annotation == "" {
		p := l.patch(name)
		p.from, p.release, p.after, p.isRecent, l.settledBy = n, l.writer, len(l.events), true, ""
		return
	}
	kind, body := annotation[:1], annotation[1:]
	switch l.valueBytes += len(body); {
	case kind == annotationRelease:
		l.writer = body
	case kind == annotationSettled:
		l.settledBy = body
	case kind == annotationCovers:
		l.bad = l.bad || json.Unmarshal([]byte(body), &l.covers) != nil
	case kind == annotationInput:
		l.readReading(&l.inputReading, body)
	case n >= len(l.steps):
	case kind == annotationReached:
		l.steps[n].seen = l.sighting()
	case kind == annotationAwaited:
		l.steps[n].seenWaiting = l.sighting()
	case kind == annotationKept:
		l.steps[n].marks &^= followsLateStep | followsAcceptedStep
	case kind == annotationAsksAgain:
		l.steps[n].asksAgain = true
	case kind == annotationDecoded:
		l.readReading(&l.steps[n].reading, body)
	case kind == annotationResent:
		l.steps[n].Resent = body
	case kind == annotationFormer:
		l.steps[n].formerName = body
	case kind == annotationBegan:
		l.steps[n].beganAt = timeIn(body)
	case kind == annotationEnded:
		l.steps[n].endedAt = timeIn(body)
	case kind == annotationSent:
		l.steps[n].sentAt = timeIn(body)
	case kind == annotationSubject:
		l.steps[n].subject, l.steps[n].sealedSubject, l.steps[n].release = []byte(body), "", l.writer
	case kind == annotationSealedSubject:
		l.steps[n].sealedSubject = body
	case kind == annotationSealedInput:
		l.steps[n].Input.sealed = body
	case kind == annotationValue:
		d := reader{rest: []byte(body)}
		if target := d.text(); !d.bad {
			l.steps[n].Input.target, l.steps[n].Input.value = target, d.rest
		}
	}
}

// The clock of a run moves only with the ends that its code gets, and stands still for a step that a release has added. Where the
// clock is not the time of the world, the trail has that time too. Only the timeline reads it.

// clockMayLag is the lag of the clock, in milliseconds, up to which the time of the world is not recorded.
const clockMayLag = 1000

// BeginsAt is called when the code has come to a step.
func (r *Run) BeginsAt(s *Step, now func() time.Time) {
	beginsNow := s.IsNew() || s.isRenewed && s.isAdded
	if s.IsNamed() && beginsNow {
		r.noteWorldTime(annotationBegan, s, now())
	}
}

func (r *Run) noteWorldTime(kind string, s *Step, now time.Time) {
	if t := now.UnixMilli(); t-r.clock > clockMayLag {
		r.annotate(kind, string(binary.AppendUvarint(nil, uint64(t))), s.number)
	}
}

// SendsAt records the time at which a step sends the start of another run.
func (r *Run) SendsAt(s *Step, t time.Time) {
	s.sentAt = t.UnixNano()
	r.annotate(annotationSent, string(binary.AppendUvarint(nil, uint64(s.sentAt))), s.number)
}

// SentAt returns that time, or the zero time if the trail lacks it.
func (s *Step) SentAt() time.Time {
	if s.sentAt == 0 {
		return time.Time{}
	}
	return time.Unix(0, s.sentAt)
}

func timeIn(body string) int64 {
	t, _ := binary.Uvarint([]byte(body))
	return int64(t)
}
