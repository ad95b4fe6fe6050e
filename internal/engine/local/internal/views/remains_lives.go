package views

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// life is one of the invocations that have had an id, one after the other. Mostly it is the only one.
type life struct {
	id   engine.ID
	from engine.Position // has its first request; 0 if that record is gone

	// These stay zero until a request is found.
	actor             engine.Actor
	isRun             bool
	created           time.Time
	token, generation uint64
	ofRequest         engine.Labels

	own        engine.Labels      // that the run has set
	keys       map[engine.ID]bool // of the steps of a selected run
	isSelected bool
	isChild    bool // another invocation has led to it
}

// chosen reports whether l, which may be nil, is selected.
func (l *life) chosen() bool { return l != nil && l.isSelected }

func (l *life) describe(r *engine.Request) {
	l.actor, l.isRun, l.created, l.token, l.generation, l.ofRequest = r.Actor, r.IsRun(), r.Created, r.StartToken, r.Generation, r.Labels
}

// compare reports whether a run has all wanted labels, and whether it has another value for one of them.
func (l *life) compare(wanted engine.Labels) (hasAll, hasOther bool) {
	hasAll = true
	for key, value := range wanted.All {
		has := cmp.Or(l.own.Get(key), l.ofRequest.Get(key))
		hasAll, hasOther = hasAll && has == value, hasOther || has != "" && has != value
	}
	return hasAll, hasOther
}

// indexOfLife returns the index of the life to which a record belongs, or -1.
func indexOfLife(all []*life, at engine.Position) int {
	i, found := slices.BinarySearchFunc(all, at, func(l *life, at engine.Position) int { return cmp.Compare(l.from, at) })
	if found {
		return i
	}
	return i - 1
}

// lifeAt returns the life of an id at a record, or nil.
func (s *tracker) lifeAt(id engine.ID, at engine.Position) *life {
	if i := indexOfLife(s.lives[id], at); i >= 0 {
		return s.lives[id][i]
	}
	return nil
}

// last returns the last life of an id, or nil.
func (s *tracker) last(id engine.ID) *life { return s.lifeAt(id, s.upto+1) }

// begin returns the life of a first request, and adds it if it is new. The redo of a run repeats its request.
func (s *tracker) begin(id engine.ID, r *engine.Request, at engine.Position) *life {
	if l := s.lifeAt(id, at); l != nil && (l.from == at || l.token == r.StartToken && l.created.Equal(r.Created)) {
		return l
	}
	l := &life{id: id, from: at}
	l.describe(r)
	s.lives[id] = slices.Insert(s.lives[id], indexOfLife(s.lives[id], at)+1, l)
	return l
}

// track reads the lives of the ids that are new to the search.
func (s *tracker) track(ctx context.Context, ids []engine.ID) error {
	ids = slices.DeleteFunc(slices.Clone(ids), func(id engine.ID) bool { return s.lives[id] != nil })
	if len(ids) == 0 {
		return nil
	}
	tracked, keys := engine.SetOf(ids), make([]chronicle.Key, len(ids))
	for i, id := range ids {
		keys[i] = KeyOfID(id)
	}
	err := s.scan(ctx, anyOf(&keys), func(o *recordedOp) {
		if tracked[o.id] {
			s.readLife(o)
		}
	})
	for i := 0; i < len(ids) && err == nil; i++ {
		err = s.readHolder(ids[i])
	}
	return err
}

func (s *tracker) readLife(o *recordedOp) {
	r := o.request()
	if r != nil && o.kind == record.OpRequest {
		s.begin(o.id, r, o.at)
		return
	}
	l := s.lifeAt(o.id, o.at)
	if l == nil && o.isErased() {
		return
	}
	if l == nil {
		l = &life{id: o.id}
		s.lives[o.id] = []*life{l}
	}
	if r != nil && l.created.IsZero() {
		l.describe(r)
	}
	l.own = l.own.WithAll(labelChanges(o))
}

// readHolder completes the last life of an id from the invocation that is open or keeps that id.
func (s *tracker) readHolder(id engine.ID) error {
	in, _, err := s.v.src.DescribeRun(id)
	if in.Request == nil && err == nil {
		ended, err := s.v.src.EndedRunHead(id)
		if ended == nil || isErased(ended.Outcome.Failure) {
			return err
		}
		in.Request, in.Labels = ended.Request, ended.Labels
	}
	if err != nil {
		return err
	}
	l := s.last(id)
	switch {
	case l == nil:
		l = &life{id: id}
		s.lives[id] = []*life{l}
	case l.token != 0 && l.token != in.Request.StartToken: // it has started during the search
		l = s.begin(id, in.Request, s.upto+1)
	}
	l.describe(in.Request)
	l.own = in.Labels
	return nil
}

// request returns the request that an op has, or nil. The readers of operators report damage.
func (o *recordedOp) request() *engine.Request {
	if o.kind == record.OpLoaded {
		r, _ := flow.LoadedRequest(o.body)
		return r
	}
	var x record.RequestOp
	if b := requestIn(o.kind, o.body); b == nil || x.Decode(b, nil) != nil {
		return nil
	}
	return x.LooseRequest(o.id)
}

// requestOfRun is request for the ops of runs. It spares the work of decoding other requests.
func (o *recordedOp) requestOfRun() *engine.Request {
	if b := requestIn(o.kind, o.body); !o.id.Derived() || b != nil && string(fieldIn(b, 5)) != engine.WorkflowMethod {
		return nil
	}
	if r := o.request(); r != nil && r.IsRun() {
		return r
	}
	return nil
}

// isErased reports whether the op is the outcome that an earlier erasure has left.
func (o *recordedOp) isErased() bool {
	var x record.OutcomeOp
	return o.kind == record.OpOutcome && x.Decode(o.body) == nil && x.Outcome != nil && isErased(x.Outcome.Failure)
}

// labelChanges returns the labels that an op sets and removes.
func labelChanges(o *recordedOp) (changes map[string]string) {
	if o.kind != record.OpWorkflow || !engine.IsLabelNote(idIn(o.body, 3)) {
		return nil
	}
	if x, err := record.DecodeProgress(o.body); err == nil {
		_ = json.Unmarshal(x.Out.Value, &changes) // the dispatcher has encoded them
	}
	return changes
}
