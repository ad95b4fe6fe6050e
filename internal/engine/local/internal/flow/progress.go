package flow

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// owed holds the undos, the open questions and the known keys of an invocation. It is replaced and never
// changed, since a checkpoint may have taken it.
type owed struct {
	undos []*engine.Request // in the order in which they were given
	asks  []engine.Ask      // without subjects and examples
	joins runJoins          // of a run; they are not among asks
	keys  []keyFact         // see keys.go
	index *undoIndex        // nil while there are few undos

	parked     *parkedCall   // see parkedcalls.go
	suspension *suspension   // nil unless the invocation is a suspended run
	stay       *engine.Stay  // see stay.go
	parts      *savedParts   // see rowparts.go
	aside      *aside        // see overtaken.go
	awaited    *awaitedCalls // see stalls.go
	links      *links        // see links.go

	labels  engine.Labels // see labels.go, as for release
	release string
	tried   []TriedRelease // see runreleases.go
	refused []string       // see requests.go

	savedAtDeath, excused uint32 // see deaths.go

	tickets  []ledger.Ticket // see tickets.go, as for reopened
	reopened bool
}

// owing replaces p.owed by a copy, which the caller may change at once. The row is touched already.
func (p *Pending) owing() *owed {
	p.owed = new(*cmp.Or(p.owed, &owed{}))
	return p.owed
}

// Undos returns the undos of p, in the order in which they were given.
func (p *Pending) Undos() []*engine.Request {
	if p.owed == nil {
		return nil
	}
	return p.owed.undos
}

// Asks returns the open questions of p.
func (p *Pending) Asks() []engine.Ask {
	if p.owed == nil {
		return nil
	}
	return p.owed.asks
}

// OpenAsk returns an open question or join of p, or nil.
func (p *Pending) OpenAsk(id engine.ID) *engine.Ask {
	if j := p.runJoins()[id]; j != nil {
		return &j.Ask
	}
	if i := slices.IndexFunc(p.Asks(), func(a engine.Ask) bool { return a.ID == id }); i >= 0 {
		return &p.owed.asks[i]
	}
	return nil
}

// owe adds the undo or the question of an op.
func (p *Pending) owe(op protowire.Number, x *record.ProgressOp, names *record.Names) error {
	if op == record.OpAsk {
		a := x.Ask()
		if a.Name == "" && a.Method == engine.WorkflowMethod {
			p.addRunJoin(a)
			return nil
		}
		a.Subject, a.Example = nil, nil
		asks := append(p.Asks(), a)
		p.owing().asks = asks
		return nil
	}
	u, err := x.Undo(names)
	if err == nil {
		p.addUndo(u)
	}
	return err
}

// ApplyProgress applies the ops of progress of the record in w.
func (f *Flow) ApplyProgress(w *record.Encoder, at engine.Position) {
	for _, x := range w.Progressed {
		_ = f.progress(x, at) // this process has just encoded its body
	}
	if w.Chore != nil {
		f.ApplyBooked(&record.BookedOp{Chore: w.Chore})
	}
}

func (f *Flow) replayProgress(op protowire.Number, b []byte, at engine.Position) error {
	x, err := record.DecodeProgress(b)
	if err != nil {
		return err
	}
	x.Op = op
	return f.progress(x, at)
}

// progress applies an op of progress.
func (f *Flow) progress(x *record.ProgressOp, at engine.Position) error {
	p, op := f.Requests[x.Invocation], x.Op
	switch {
	case op == record.OpLoaded && x.Workflow == record.Reopens:
		return f.reopen(x, at)
	case x.Workflow == record.Redoes:
		return f.redo(p, x, at)
	case op == record.OpLoaded && x.Workflow == record.Restates:
		f.restate(p, at)
		return nil
	case op == record.OpLoaded:
		return f.load(x.Body, at)
	case op == record.OpLapsed:
		f.Ledger.Questions.ForgetAnswer(x.ID, x.Due)
		return nil
	case op == record.OpStop:
		f.applyCancel(p, x)
		return nil
	case op == record.OpWorkflow && x.Workflow == record.Erased:
		f.KeepErased(x)
		return nil
	case op == record.OpWorkflow && x.Workflow == record.DescribesRelease:
		f.applyRelease(x)
		return nil
	case op == record.OpWorkflow && x.Workflow == record.DescribesFields:
		return f.applyFieldSets(x)
	case op == record.OpWorkflow && x.Workflow == record.LimitsRuns:
		return f.applyRunLimit(x)
	case op == record.OpWorkflow && x.Workflow == record.SetsTicket:
		return f.applyTicket(p, x, at)
	case p == nil:
		return nil
	}
	f.Rows.touch(p)
	f.stir(p)
	if x.Workflow == record.AdoptsUndo {
		return p.adoptUndo(x, &f.Names)
	}
	switch op {
	case record.OpResult:
		f.result(p, x, at)
	case record.OpReply:
		f.reply(p, x, at)
	case record.OpWorkflow:
		p.relabel(x)
		f.NoteLabels(p)
		f.applyWorkflow(p, x, at)
	case record.OpAsk:
		p.acceptAgain(x.Name)
		f.dropHastened(p, x.ID)
		f.Ledger.Questions.Open(x)
		fallthrough
	default:
		return p.owe(op, x, &f.Names)
	}
	return nil
}

// needsRecord reports whether a result has to be recorded, because the action's kept entry does not have that
// information yet. old is that entry, or nil if the action has none.
func needsRecord(old *Kept, x *record.ProgressOp) bool {
	switch {
	case old == nil:
		return true
	case x.SavesProgress():
		return old.Outcome == nil && !bytes.Equal(old.saved, x.Out.Value)
	case x.Kind == record.Unanswered:
		hasNews := !old.doubt || old.unreplied != nanosOf(x.Unreplied) || old.keyLife != old.keyLifeAfter(x)
		return old.Outcome == nil && hasNews
	}
	return old.doubt || old.Outcome == nil
}

func writeUndo(w *record.Encoder, p *Pending, u *engine.Request) {
	w.Progress(record.OpUndo, record.UndoOp(p.Request.ID, u))
}

// WriteProgress begins a record with the parts of g that p does not have. An answer that is
// there already is appended to answers.
func (f *Flow) WriteProgress(w *record.Encoder, p *Pending, by engine.Attempt, g *engine.Progress, answers *[]engine.Response) error {
	f.started(f.Woken.runs[p])
	f.leaveIntake(p)
	f.reside(p)
	writeRelease(w, p)
	for i := range g.Results {
		r := &g.Results[i]
		if err := p.admitsAtMostOnce(r); err != nil {
			return err
		}
		old := p.KeptOf(r.ID)
		if r.Note != 0 {
			if old.givesWayTo(r) {
				w.Progress(record.OpWorkflow, record.NoteOp(p.Request.ID, r, f.Now()))
			}
		} else if x := record.ResultOp(p.Request.ID, r, f.Now()); needsRecord(old, x) || p.acceptsCorrection(old, r) {
			w.Progress(record.OpResult, x)
		}
	}
	writeCourse(w, p, g)
	switch g.Idle {
	case engine.Sleeps:
		w.Progress(record.OpResult, record.StepOp(record.Sleeps, by, f.Now()))
	case engine.Rests:
		w.Progress(record.OpResult, record.StepOp(record.Rests, by, f.Now()))
	}
	if err := cmp.Or(writeAdoptions(w, p, g.Adoptions), writeRefusal(w, p, g.Refuses)); err != nil {
		return err
	}
	if u := g.Undo; u != nil && p.LacksUndo(u.Undo.Of) {
		if err := p.RoomForUndos(u); err != nil {
			return err
		}
		writeUndo(w, p, u)
	}
	if g.DropUndos != nil {
		f.writeDropUndos(w, p, g)
	}
	if !g.Abandoned.IsZero() {
		if u := p.abandonedUndo(g.Abandoned); u != nil {
			writeUndo(w, p, u)
		}
	}
	if a := g.Ask; a != nil {
		switch answer := p.KeptOf(a.ID); {
		case answer != nil:
			*answers = append(*answers, answer.response())
		case p.OpenAsk(a.ID) != nil:
			if g.Hastens {
				writeHastened(w, p.OpenAsk(a.ID), a)
			}
		default:
			if err := p.roomForQuestion(); err != nil {
				return err
			}
			w.Progress(record.OpAsk, record.AskOp(a))
			if m := f.CancelOf(p); m != nil && !a.Shielded {
				w.Progress(record.OpReply, f.CanceledReply(a, m))
			}
		}
	}
	return f.writeWaits(w, p, by, g, answers)
}

// roomForQuestion returns ErrTooLarge unless p may open another question.
func (p *Pending) roomForQuestion() error {
	advice := "wait for each event in a separate invocation"
	switch n := len(p.Asks()); {
	case n < engine.OpenLimit, p.Request.IsRun() && n < engine.OpenLimitOfRun:
		return nil
	case p.Request.IsRun():
		advice = "close the waits that you no longer need, or spread the waits over child workflows"
	}
	return &engine.Error{Code: engine.ErrTooLarge, Err: fmt.Errorf("the step has %d open waits for events, which is the limit: %s", len(p.Asks()), advice)}
}
