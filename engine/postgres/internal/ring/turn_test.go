package ring

import "testing"

// This is a model of the statements by which writers take turns across tables (rings.sql, tape_append.go). A statement
// takes its snapshot, later locks the row of pawl.rings, and later commits. No two frames may get the same place.

type fault string

const (
	noLock    fault = "an append does not lock the row"
	noNumber  fault = "an append compares the table, not the number of the turn"
	noTrigger fault = "the parent has no trigger"
	noCheck   fault = "the trigger does not look for the place"
	notEmpty  fault = "a table with frames is opened"
)

const modelTables, modelPlaces, modelTurns = 3, 3, 4

type statement struct{ stage, table, turn, place int8 } // stage 0: none; 1: has its snapshot; 2: has inserted, and holds its lock

type world struct {
	frames     [modelTables][modelPlaces]bool
	open, turn int8
	writers    [3]statement // the last writer is of release 0.9
}

func (w world) next(tables ...int8) (next int8) {
	for _, n := range tables {
		for place, has := range w.frames[n] {
			if has {
				next = max(next, int8(place)+1)
			}
		}
	}
	return next
}

func (w world) copies(place int8) (n int) {
	for _, table := range w.frames {
		if table[place] {
			n++
		}
	}
	return n
}

// holders counts the locks on the row of pawl.rings.
func (w world) holders(f fault) (shared, exclusive int) {
	for i, s := range w.writers {
		if s.stage == 2 && i < 2 && f != noLock {
			shared++
		} else if s.stage == 2 && i == 2 && f != noTrigger {
			exclusive++
		}
	}
	return shared, exclusive
}

func (w world) successors(f fault) (all []world) {
	shared, exclusive := w.holders(f)
	for n := int8(1); n < modelTables && shared+exclusive == 0 && w.turn < modelTurns; n++ {
		if v := w; n != w.open && (w.next(n) == 0 || f == notEmpty) {
			v.open, v.turn = n, w.turn+1
			all = append(all, v)
		}
	}
	for i, s := range w.writers {
		v, isOlder := w, i == 2
		at := &v.writers[i]
		switch {
		case s.stage == 0 && isOlder:
			*at = statement{1, Parent, 0, w.next(0, 1, 2)}
		case s.stage == 0 && w.open != Parent:
			if *at = (statement{1, w.open, w.turn, w.next(w.open)}); at.place == 0 {
				at.place = w.next(0, 1, 2)
			}
		case s.stage == 1 && exclusive == 0 && !isOlder:
			if at.stage = 2; f != noLock && (w.open != s.table || w.turn != s.turn && f != noNumber) {
				*at = statement{}
			}
		case s.stage == 1 && isOlder && f == noTrigger:
			at.stage = 2
		case s.stage == 1 && isOlder && shared == 0:
			if at.stage = 2; w.copies(s.place) > 0 && f != noCheck {
				*at = statement{}
			} else if w.open != Parent {
				v.open, v.turn = Parent, w.turn+1
			}
		case s.stage == 2: // the primary key rejects a second frame in the same table
			v.frames[s.table][s.place], *at = true, statement{}
		}
		if at.place < modelPlaces {
			all = append(all, v)
		}
	}
	return all
}

func doubles(f fault) (found bool, states int) {
	seen := map[world]bool{{}: true}
	for queue := []world{{}}; len(queue) > 0; queue = queue[1:] {
		for _, w := range queue[0].successors(f) {
			for place := range int8(modelPlaces) {
				found = found || w.copies(place) > 1
			}
			if !seen[w] && !found {
				seen[w], queue = true, append(queue, w)
			}
		}
	}
	return found, len(seen)
}

func TestWritersTakeTurnsAcrossTables(t *testing.T) {
	if found, states := doubles(""); found || states < 1000 {
		t.Errorf("two frames have the same place: %v, in %d states", found, states)
	}
	for _, f := range []fault{noLock, noNumber, noTrigger, noCheck, notEmpty} {
		if found, _ := doubles(f); !found {
			t.Errorf("the model misses this fault: %s", f)
		}
	}
}
