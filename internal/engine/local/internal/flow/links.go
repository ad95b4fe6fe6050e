package flow

import (
	"encoding/binary"
	"hash/fnv"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// Each step of a chain of tail calls commits by itself. This file remembers what the ended steps have left behind, and says when a
// method takes no cancel, since that would leave its work half done (docs/internals/books.md, rule 6).

// links holds those facts. A change makes a new value, since a checkpoint may have taken it.
type links struct {
	// These belong to the present step.
	outlastsCancel bool // see engine.Progress
	wasHeld        bool // see hold.go

	// These outlast tail calls.
	residue engine.Residue // of the ended steps
	changed engine.Actor   // the actor of the last ended step with engine.Effects.Commits; zero for none
	left    engine.Actor   // the last such actor that the chain has left; zero for none
	visited []uint64       // the last ended steps of this round, from the first effect on, by stepDigest, so that a loop is known
	written []engine.Actor // the actors of the ended steps with engine.Effects.HasChanges: see repeatedchanges.go

	// The actor and the method of the first step of a method's call.
	firstActor  engine.Actor
	firstMethod string
}

// mostVisited bounds links.visited. A longer loop counts as a chain.
const mostVisited = 16

var noLinks = links{residue: engine.LeftNothing}

func (p *Pending) links() *links {
	if p.owed == nil || p.owed.links == nil {
		return &noLinks
	}
	return p.owed.links
}

// changeLinks gives p a changed copy of its links. The row is touched already.
func (p *Pending) changeLinks(change func(*links)) {
	next := *p.links()
	change(&next)
	p.owing().links = &next
}

func stepDigest(a engine.Actor, method string) uint64 {
	h := fnv.New64a()
	for _, part := range [...]string{a.Type, a.ID, method} {
		h.Write([]byte(part))
		h.Write([]byte{0})
	}
	return h.Sum64()
}

// isInLoop reports whether p has come back to a method and an actor that an earlier step has had.
func (p *Pending) isInLoop() bool {
	visited := p.links().visited
	return visited != nil && slices.Contains(visited, stepDigest(p.Request.Actor, p.Request.Method))
}

// isHandedOver returns engine.Delivery.IsHandedOver. A loop has no end for which it could wait.
func (p *Pending) isHandedOver() bool {
	left := p.links().left
	takesBack := func(u *engine.Request) bool { return u.Actor == left }
	return left != engine.Actor{} && !p.isInLoop() && !slices.ContainsFunc(p.Undos(), takesBack)
}

// defersCancel reports whether no cancel holds for the present step of p and its callees.
func (p *Pending) defersCancel() bool {
	if p.owed == nil || p.owed.links == nil {
		return false
	}
	return p.owed.links.outlastsCancel || p.isHandedOver() && !mutant.Is(mutant.CancelStopsChain)
}

// LinkOp returns the op which notes what a step that ends with a tail call has left behind, or nil. A loop on one actor needs no op after its
// first round.
func (p *Pending) LinkOp(ef *engine.Effects) *record.ProgressOp {
	r, known := p.Request, p.links()
	if r.IsRun() {
		return nil
	}
	changesActor, isNewStep := ef.Commits && known.changed != r.Actor, known.visited != nil && !p.isInLoop()
	kind := record.EndsLink
	if ef.HasChanges && len(withWritten(known.written, r.Actor)) > len(known.written) {
		kind = record.EndsLinkWithChanges
	} else if leavesMore := r.Nested() && ef.Residue < known.residue; !changesActor && !isNewStep && !leavesMore {
		return nil
	}
	return &record.ProgressOp{Invocation: r.ID, Workflow: kind, Actor: r.Actor, Method: r.Method, Shielded: ef.Commits, Attempt: uint32(ef.Residue)}
}

// endLink applies that op. The row is touched already.
func (p *Pending) endLink(x *record.ProgressOp) {
	p.changeLinks(func(l *links) {
		if l.residue = min(l.residue, engine.Residue(x.Attempt)); x.Shielded {
			l.changed = x.Actor
		}
		if x.Workflow == record.EndsLinkWithChanges {
			l.written = withWritten(l.written, x.Actor)
		}
		if step := stepDigest(x.Actor, x.Method); l.changed != (engine.Actor{}) && !slices.Contains(l.visited, step) {
			l.visited = append(slices.Clone(l.visited[max(0, len(l.visited)+1-mostVisited):]), step)
		}
	})
}

// outlastCancel applies the op for engine.Progress.OutlastsCancel. The row is touched already.
func (p *Pending) outlastCancel() {
	p.changeLinks(func(l *links) { l.outlastsCancel = true })
	p.reclaimAbandoned()
}

// closeLink is called before the tail call t becomes the present step. The row is touched already.
func (f *Flow) closeLink(p *Pending, t *engine.Request) {
	if p.defersCancel() { // the cancel may hold for the next step, which the sweep then wakes
		for c := range p.lineage {
			if m := c.CancelMark; m != nil {
				f.Ledger.Due.AddCancel(m.due, c.Request.ID, "", m.reason)
			}
		}
	}
	r := p.Request
	if namesCallee := r.Step == 1 && (r.Unnamed || r.Lasts); namesCallee {
		p.changeLinks(func(l *links) { l.firstActor, l.firstMethod = r.Actor, r.Method })
	}
	known := p.links()
	if leaves := known.changed == r.Actor && t.Actor != r.Actor; leaves || known.outlastsCancel || known.wasHeld {
		p.changeLinks(func(l *links) {
			if l.outlastsCancel, l.wasHeld = false, false; leaves {
				l.left = r.Actor
			}
		})
	}
	// Only the step with which a round begins takes a cancel, so the other steps of a loop over several actors must count as new again.
	if step, now := stepDigest(t.Actor, t.Method), p.links(); now.left != (engine.Actor{}) && len(now.visited) > 1 && slices.Contains(now.visited, step) {
		p.changeLinks(func(l *links) { l.visited = []uint64{step} })
	}
}

// fieldLinks is the field of a row for the links. Its fields 1 to 5 are reserved: format 47 stored the facts for a report there.
const fieldLinks = 90

func (x *links) encode(w *record.Encoder) {
	if x == &noLinks {
		return
	}
	at := w.Open(fieldLinks)
	w.Actor(6, x.changed)
	w.Bytes(8, packNumbers(x.visited))
	w.Uint(9, uint64(x.residue)+1) // without it, as in rows of format 47, it follows from changed
	w.Actor(10, x.left)
	w.Actor(12, x.firstActor)
	w.Str(14, x.firstMethod)
	w.Flag(15, x.outlastsCancel)
	w.Flag(16, x.wasHeld)
	encodeWritten(w, 17, x.written)
	w.Shut(at)
}

// decodeLinks reads the links of a request whose present step is on an actor.
func decodeLinks(b []byte, present engine.Actor) (*links, error) {
	d, x, isOld := record.Decoder{Rest: b}, new(noLinks), true
	texts := [...]*string{6: &x.changed.Type, 7: &x.changed.ID, 10: &x.left.Type, 11: &x.left.ID, 12: &x.firstActor.Type, 13: &x.firstActor.ID, 14: &x.firstMethod}
	for d.Next() {
		switch d.Field {
		case 6, 7, 10, 11, 12, 13, 14:
			*texts[d.Field] = string(d.Body)
		case 8:
			x.visited = unpackNumbers(d.Body)
		case 9:
			x.residue, isOld = engine.Residue(d.Num-1), false
		case 15:
			x.outlastsCancel = d.Num != 0
		case 16:
			x.wasHeld = d.Num != 0
		case 17:
			x.written, d.Err = appendWritten(x.written, d.Body)
		}
	}
	if isOld && x.changed != (engine.Actor{}) {
		if x.residue = engine.LeftStanding; x.changed != present {
			x.left = x.changed
		}
	}
	return x, d.Err
}

func packNumbers(numbers []uint64) (b []byte) {
	for _, n := range numbers {
		b = binary.BigEndian.AppendUint64(b, n)
	}
	return b
}

func unpackNumbers(b []byte) (numbers []uint64) {
	for ; len(b) >= 8; b = b[8:] {
		numbers = append(numbers, binary.BigEndian.Uint64(b))
	}
	return numbers
}
