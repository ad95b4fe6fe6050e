package dispatch

import (
	"cmp"
	"encoding/json"
	"maps"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// runLabels are the labels of a run (engine.IsLabelNote). Worker.mu guards them.
type runLabels struct {
	recorded map[string]string // the sum of the notes, with "" for a removed label
	notes    int
	changed  map[string]string // the labels to which the code has given other values
	keys     int               // counts the keys of both maps
}

// loadLabels reads the notes of earlier attempts. Worker.mu is held.
func (r *Run) loadLabels() {
	for l := &r.labels; ; l.notes++ {
		m := r.attempt.e.history.reach(engine.LabelNoteID(l.notes))
		if m == nil || m.Result == nil {
			l.keys = len(l.recorded)
			return
		}
		_ = json.Unmarshal(m.Result.Value, &l.recorded) // noteLabels has encoded it
	}
}

// SetLabel sets a label of the run; an empty value removes the label. A replay records its labels only at the frontier, so
// that operators never see an earlier value again.
func (r *Run) SetLabel(key, value string) error {
	if key == "" {
		return r.attempt.errorf(engine.ErrBadMethod, "the label has no key")
	}
	if err := cmp.Or(engine.CheckSize("the key of a label", len(key), engine.RunLabelBytes), engine.CheckSize("the label "+key, len(value), engine.RunLabelBytes)); err != nil {
		return err
	}
	r.c.mu.Lock()
	err := r.attempt.Check()
	if err == nil && !r.labels.set(strings.ToValidUTF8(key, "\uFFFD"), strings.ToValidUTF8(value, "\uFFFD")) {
		err = r.attempt.errorf(engine.ErrTooLarge, "the run has used %d keys for labels, which is the limit: put what varies into the values", engine.RunLabels)
	}
	r.c.mu.Unlock()
	if err != nil {
		return err
	}
	return r.recordLabels()
}

// set returns false if there is no room for the key.
func (l *runLabels) set(key, value string) bool {
	old, recorded := l.recorded[key]
	if _, changed := l.changed[key]; !recorded && !changed {
		if l.keys == engine.RunLabels {
			return false
		}
		l.keys++
	}
	if l.changed == nil {
		l.changed = map[string]string{}
	}
	if l.changed[key] = value; recorded && old == value {
		delete(l.changed, key)
	}
	return true
}

// recordLabels records the changed labels now, unless the run replays.
func (r *Run) recordLabels() error {
	r.c.mu.Lock()
	noted := r.noteLabels()
	r.c.mu.Unlock()
	if !noted {
		return nil
	}
	return r.attempt.note(engine.Progress{})
}

// noteLabels lets the attempt's next record have the changed labels, unless the run replays. Worker.mu is held.
func (r *Run) noteLabels() bool {
	l := &r.labels
	if len(l.changed) == 0 || r.inherits() || r.replay.Behind() && r.suspendedFor == nil { // a run that waits before its frontier is really there
		return false
	}
	changes, _ := json.Marshal(l.changed) // texts always encode
	r.attempt.progress.Load().size += len(changes)
	r.keepLater(&engine.Result{ID: engine.LabelNoteID(l.notes), Note: engine.NoteRead, Outcome: engine.Outcome{Value: changes}})
	if l.recorded == nil {
		l.recorded = map[string]string{}
	}
	maps.Copy(l.recorded, l.changed)
	l.notes, l.changed = l.notes+1, nil
	return true
}
