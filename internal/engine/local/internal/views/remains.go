package views

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/queue"
)

// tracker finds what an erasure removes. The ledger knows the runs that keep their ids, and the records know the recent ones, so it
// reads both. The number of its passes grows only with the depth of children that the records no longer have.
type tracker struct {
	v    *Views
	upto engine.Position

	lives    map[engine.ID][]*life // of the ids that it tracks, the oldest first
	selected []*life               // each stands behind the one that has led to it
	onActors map[engine.ID]engine.Actor
}

// Remains implements engine.FindRemains.
func (v *Views) Remains(ctx context.Context, labels engine.Labels, actors []engine.Actor) (*engine.Remains, error) {
	s := &tracker{v: v, upto: v.src.Applied(), lives: map[engine.ID][]*life{}, onActors: map[engine.ID]engine.Actor{}}
	if err := cmp.Or(s.selectByLabels(ctx, labels), s.selectByNames(ctx, actors)); err != nil {
		return nil, err
	}
	for followed := -1; followed < len(s.selected) && len(s.selected)+len(s.onActors) > 0; {
		if err := s.followRecords(ctx); err != nil {
			return nil, err
		}
		followed = len(s.selected)
		if err := s.followLedger(ctx); err != nil {
			return nil, err
		}
	}
	return s.result()
}

func (s *tracker) selectByLabels(ctx context.Context, wanted engine.Labels) error {
	if wanted == "" {
		return nil
	}
	found := map[engine.ID]bool{}
	for in, err := range s.v.Invocations(ctx, engine.Query{Labels: wanted, WithoutValues: true}) {
		if err != nil {
			return err
		}
		found[in.Request.ID] = true
	}
	err := s.scan(ctx, func(*chronicle.Block) bool { return true }, func(o *recordedOp) {
		set := engine.Labels("").WithAll(labelChanges(o))
		if r := o.requestOfRun(); r != nil {
			set = r.Labels
		}
		for key, value := range set.All {
			if value != "" && wanted.Get(key) == value {
				found[o.id] = true
			}
		}
	})
	ids := slices.SortedFunc(maps.Keys(found), engine.ID.Compare)
	if err = cmp.Or(err, s.track(ctx, ids)); err != nil {
		return err
	}
	for _, id := range ids {
		matched := false
		for _, l := range slices.Backward(s.lives[id]) { // the records may have lost the label of an earlier run
			has, hasOther := l.compare(wanted)
			if matched = matched || has; matched && !hasOther {
				s.choose(l)
			}
		}
	}
	return nil
}

func (s *tracker) selectByNames(ctx context.Context, actors []engine.Actor) error {
	set, runs := map[engine.Actor]bool{}, make([]engine.ID, len(actors))
	for i, a := range actors {
		set[a], runs[i] = true, s.v.src.Origin().RunID(a)
	}
	if err := cmp.Or(s.track(ctx, runs), s.v.ListedOn(ctx, actors, s.upto, s.onActors), s.v.InvocationsOn(ctx, set, 0, s.upto, s.onActors)); err != nil {
		return err
	}
	for _, id := range runs {
		for _, l := range slices.Backward(s.lives[id]) {
			s.choose(l)
		}
	}
	return nil
}

func (s *tracker) choose(l *life) {
	if !l.isSelected {
		l.isSelected, s.selected = true, append(s.selected, l)
	}
}

func (s *tracker) result() (*engine.Remains, error) {
	out := &engine.Remains{}
	for _, l := range s.selected {
		r := s.remainOf(l)
		if out.Items = append(out.Items, r); r.To != 0 {
			continue
		}
		in, _, err := s.v.src.DescribeRun(l.id)
		if err != nil {
			return nil, err
		}
		// The purge of a run drops the reports on its actor.
		if q := in.Request; q != nil && (!q.IsReport() || !s.last(s.v.src.Origin().RunID(q.Actor)).chosen()) {
			out.Open = append(out.Open, l.id)
		}
	}
	busy := map[engine.Actor]bool{}
	for _, id := range slices.SortedFunc(maps.Keys(s.onActors), engine.ID.Compare) {
		in, _, err := s.v.src.DescribeRun(id)
		switch a := s.onActors[id]; {
		case err != nil:
			return nil, err
		case s.last(id).chosen():
		case in.Request == nil:
			out.OfActors = append(out.OfActors, engine.Remain{ID: id, Type: a.Type})
		case in.Request.Actor == a && in.Request.Method != engine.WorkflowMethod && !busy[a] && s.last(s.v.src.Origin().RunID(a)) == nil:
			busy[a], out.Busy = true, append(out.Busy, engine.Remain{Type: a.Type, Name: []byte(a.ID)})
		}
	}
	return out, nil
}

func (s *tracker) remainOf(l *life) engine.Remain {
	r, all := engine.Remain{ID: l.id, Type: l.actor.Type}, s.lives[l.id]
	if next := indexOfLife(all, l.from) + 1; next < len(all) {
		r.To = all[next].from - 1
	}
	if l.isRun {
		r.Name, r.Token = []byte(l.actor.ID), l.token
	}
	// A child may follow runs of its id that the search has not read.
	r.SharesID = l.isChild && l.generation > 0 && l.from != 0 || slices.ContainsFunc(all, func(other *life) bool { return !other.isSelected })
	if r.From = l.from; r.SharesID {
		r.Keys = slices.SortedFunc(maps.Keys(l.keys), engine.ID.Compare)
	}
	return r
}

// recordedOp is an op about an invocation, in its record.
type recordedOp struct {
	kind       protowire.Number
	id         engine.ID
	body, rest []byte // rest has the ops behind it
	at         engine.Position
	senders    *senders
}

// scan calls give with the ops about invocations in the wanted blocks, the oldest first.
func (s *tracker) scan(ctx context.Context, wants func(*chronicle.Block) bool, give func(*recordedOp)) error {
	scan, err := chronicle.Scan{To: queue.Index(s.upto), Wants: wants}, errJournalMoved
	for errors.Is(err, errJournalMoved) {
		err = s.v.scanRecords(ctx, scan, func(b []byte, at engine.Position) bool {
			o := recordedOp{at: at, senders: &senders{ops: b}}
			for d := (record.Decoder{Rest: b}); d.NextOp(); {
				if aboutInvocation(d.Field) {
					o.kind, o.id, o.body, o.rest = d.Field, idIn(d.Body, 1), d.Body, d.Rest
					give(&o)
				}
			}
			scan.From = queue.Index(at) + 1
			return true
		})
	}
	return err
}

// anyOf returns the condition for the blocks that may have one of some keys, whose number may grow. It saves the filters if they are many.
func anyOf(keys *[]chronicle.Key) func(*chronicle.Block) bool {
	return func(b *chronicle.Block) bool { return len(*keys) > mostOpen || slices.ContainsFunc(*keys, b.MayHave) }
}
