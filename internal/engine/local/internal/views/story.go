package views

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/queue"
)

// treeOf is the subject of the reading of a history or a story.
type treeOf struct {
	id    engine.ID
	story bool
}

// mostOpen is the number of open invocations beyond which reading a block costs less than asking its filter.
const mostOpen = 500

// readTree returns the history or the story of an invocation. It reads only the blocks about the
// invocations that are open at that point, and none twice.
func (v *Views) readTree(ctx context.Context, root recordedStep, story bool) (*report.History, error) {
	r := v.readings.of(treeOf{root.ID, story})
	r.Lock()
	defer r.Unlock()
	if from := cmp.Or(root.at, engine.Position(v.src.First())); r.reader == nil || r.from != from {
		t := &treeReader{Tree: report.NewTree(root.ID, story), told: makeTeller(v, &engine.EventFilter{}), results: storedResults{src: v.src}}
		if root.Step > 1 || root.loaded || root.at != from {
			t.Seed(root.Request, root.at)
		}
		if story {
			t.origin = v.originOf(ctx, root)
		}
		r.reader, r.from, r.next = t, from, from
	}
	t := r.reader.(*treeReader)
	err := errJournalMoved
	for errors.Is(err, errJournalMoved) {
		err = v.readOpen(ctx, r, t)
	}
	if t.results.run = nil; err != nil { // the cache of readings must not hold a large run
		return nil, err
	}
	h := t.History(v.now(), func(id engine.ID) (engine.Info, bool) {
		in, ok, _ := v.src.Describe(id) // else the step stays as the journal has it
		ok = ok && v.src.AddWaits(&in, false) == nil
		for _, callee := range in.Callees {
			if req, at := v.src.PresentStep(callee); req != nil && at < r.next {
				t.Seed(req, at)
			}
		}
		return in, ok
	})
	if len(h.Steps) > 0 {
		h.Steps[0].Caller = t.origin
	}
	return h, nil
}

// readOpen gives a tree the records that are new, as long as a part of it is open.
func (v *Views) readOpen(ctx context.Context, r *reading, t *treeReader) error {
	var keys []chronicle.Key
	open := func() []chronicle.Key {
		if t.changed || keys == nil {
			ids, reminders := t.Open(mostOpen)
			keys, t.changed = make([]chronicle.Key, 0, len(ids)), false
			for _, id := range ids {
				keys = append(keys, KeyOfID(id))
			}
			for _, x := range reminders {
				keys = append(keys, reminderMark(x.Actor, x.Name))
			}
		}
		return keys
	}
	if len(open()) == 0 {
		return nil
	}
	ctx, enough := context.WithCancel(ctx)
	defer enough()
	scan := chronicle.Scan{From: queue.Index(r.next), To: queue.Index(v.src.Applied()), Wants: func(b *chronicle.Block) bool {
		if len(open()) == 0 {
			enough()
		}
		return len(keys) > mostOpen || slices.ContainsFunc(keys, b.MayHave)
	}}
	var damage error
	err := v.scanRecords(ctx, scan, func(b []byte, at engine.Position) bool {
		damage = t.read(b, at)
		if damage != nil {
			r.reader = nil
		}
		r.next = at + 1
		return damage == nil
	})
	switch {
	case damage != nil:
		return unavailable(damage)
	case len(open()) == 0:
		return nil
	}
	return err
}

// originOf names the step that has called or sent an invocation, or has set its reminder; nil if
// it came from outside, or that record is no longer kept.
func (v *Views) originOf(ctx context.Context, root recordedStep) *report.Name {
	s := report.Step{Asked: root.at}
	b, _ := v.ReadRecord(root.at) // the story does without its origin
	for d, all := (record.Decoder{Rest: b}), (senders{ops: b}); d.Next(); {
		if d.Field == record.OpRequest && idIn(d.Body, 1) == root.ID {
			s.CallerID = all.detail(d.Body, d.Rest).Sender
		}
	}
	if root.Nested() && root.Undo == nil {
		s.CallerID = root.Caller.ID
	}
	if root.Reminder != "" && root.at != 0 {
		scan := chronicle.Scan{To: queue.Index(root.at), Backward: true, Wants: Marked(reminderMark(root.Actor, root.Reminder))}
		left := 50_000 // records: a reminder that repeats is in many blocks
		_ = v.scanRecords(ctx, scan, func(b []byte, at engine.Position) bool {
			for d := (record.Decoder{Rest: b}); d.Next(); {
				if d.Field == record.OpReminder && actorIn(d.Body, 1) == root.Actor && string(fieldIn(d.Body, 3)) == root.Reminder {
					s.CallerID, s.Asked, left = (&senders{ops: b}).sender(), at, 0
				}
			}
			left--
			return left > 0
		})
	}
	if s.Asked > 0 {
		s.Asked-- // a tail call in the same record begins the sender's next step
	}
	v.nameCaller(&s)
	return s.Caller
}

// castOf is the subject of the reading of an actor's story.
type castOf engine.Actor

// cast holds the first steps of the newest invocations that have had a step on an actor, the newest first.
type cast struct {
	steps []recordedStep
	older bool
}

const (
	mostCast      = 10
	mostCastSteps = 1000
)

// ActorStory returns the stories of the newest invocations of an actor, and of those that hold it,
// are parked or wait for an answer there. The oldest comes first.
func (v *Views) ActorStory(ctx context.Context, a engine.Actor) (*report.History, error) {
	c, err := v.castOf(ctx, a)
	if err != nil {
		return nil, err
	}
	open, err := v.openOn(ctx, a)
	if err != nil {
		return nil, err
	}
	roots := v.addFirstSteps(slices.Clone(c.steps), open)
	slices.Reverse(roots)
	slices.SortStableFunc(roots, func(x, y recordedStep) int { return cmp.Compare(x.at, y.at) })
	all, told := &report.History{At: v.now(), Steps: []report.Step{}, Older: c.older}, map[engine.ID]bool{}
	for _, root := range roots {
		if told[root.ID] {
			continue
		}
		h, err := v.readTree(ctx, root, true)
		if err != nil {
			return nil, err
		}
		all.Partial = all.Partial || h.Partial || len(h.Steps) > mostCastSteps
		for _, s := range h.Steps[:min(len(h.Steps), mostCastSteps)] {
			all.Steps, told[s.Invocation] = append(all.Steps, s), true
		}
	}
	return all, nil
}

func (v *Views) castOf(ctx context.Context, a engine.Actor) (cast, error) {
	r := v.readings.of(castOf(a))
	r.Lock()
	defer r.Unlock()
	var ids []engine.ID
	next := r.next
	err := v.scanRecords(ctx, chronicle.Scan{From: queue.Index(r.next), Backward: true, Wants: Marked(actorKey(a))}, func(b []byte, at engine.Position) bool {
		next = max(next, at+1)
		for d := (record.Decoder{Rest: b}); d.Next() && len(ids) <= mostCast; {
			if request := requestIn(d.Field, d.Body); request != nil && actorIn(request, 3) == a && !slices.Contains(ids, idIn(d.Body, 1)) {
				ids = append(ids, idIn(d.Body, 1))
			}
		}
		return len(ids) <= mostCast
	})
	if err != nil {
		return cast{}, err
	}
	old, _ := r.reader.(cast)
	steps := v.addFirstSteps(nil, ids)
	for _, s := range old.steps {
		if !slices.Contains(ids, s.ID) {
			steps = append(steps, s)
		}
	}
	c := cast{steps[:min(len(steps), mostCast)], old.older || len(steps) > mostCast}
	r.reader, r.next = c, next
	return c, nil
}

// addFirstSteps appends the oldest step that is kept of each invocation that the list lacks.
func (v *Views) addFirstSteps(list []recordedStep, ids []engine.ID) []recordedStep {
	for _, id := range ids {
		if slices.ContainsFunc(list, func(s recordedStep) bool { return s.ID == id }) {
			continue
		}
		if steps, _ := v.stepsOf(id); steps != nil { // else the story does without it
			first := *steps[len(steps)-1].Request
			first.Payload = nil
			list = append(list, recordedStep{&first, steps[len(steps)-1].at, steps[len(steps)-1].loaded})
		}
	}
	return list
}

// openOn returns the invocation that holds an actor, its run, and a few that are parked or have a question there.
func (v *Views) openOn(ctx context.Context, a engine.Actor) (ids []engine.ID, err error) {
	asks, _, err := v.src.Questions(ctx, engine.AskQuery{Type: a.Type, ID: a.ID, Limit: 5, Joins: true})
	for i := range asks {
		ids = append(ids, asks[i].Invocation)
	}
	run := v.src.Origin().RunID(a)
	if open, _, _ := v.src.OpenStep(run); open != nil { // else the story does without it
		ids = append(ids, run)
	}
	return append(ids, v.src.HolderAndParked(a, 5)...), err
}
