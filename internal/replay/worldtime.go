package replay

import (
	"encoding/binary"
	"time"
)

// The clock of a run moves only with the ends that its code gets, and stands still for a step that a release has added. Where the
// clock is not the time of the world, the trail has that time too. Only the timeline reads it.

// clockMayLag is the lag of the clock, in milliseconds, up to which the time of the world is not recorded.
const clockMayLag = 1000

// BeginsAt is called when the code has come to a step.
func (r *Run) BeginsAt(s *Step, now func() time.Time) {
	if s.IsNamed() && (s.IsNew() || s.renewed && s.added) {
		r.noteWorldTime(annotationBegan, s, now())
	}
}

func (r *Run) noteWorldTime(kind string, s *Step, now time.Time) {
	if t := now.UnixMilli(); t-r.clock > clockMayLag {
		r.annotate(kind, string(binary.AppendUvarint(nil, uint64(t))), s.number)
	}
}

func timeIn(body string) int64 {
	t, _ := binary.Uvarint([]byte(body))
	return int64(t)
}
