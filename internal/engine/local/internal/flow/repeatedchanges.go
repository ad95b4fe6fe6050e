package flow

import (
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A chain of tail calls that begins anew (repetition.go) would record the writes and tells of its earlier steps a second time. So a chain
// remembers the actors on which its ended steps have recorded changes, and a failed call leaves them to its next repetition, whose worker holds it.
// An undo or a deferred method on such an actor counts as taking the changes back.

// mostWritten bounds the actors that a chain remembers. A list of that length may lack some, so no undo shortens it.
const mostWritten = 16

// withWritten returns a list that has some further actors. It does not change the given list.
func withWritten(list []engine.Actor, actors ...engine.Actor) []engine.Actor {
	for _, a := range actors {
		if len(list) < mostWritten && !slices.Contains(list, a) {
			list = append(slices.Clip(list), a)
		}
	}
	return list
}

// standingChanges returns the actors whose changes by p and its earlier repetitions outlast the undos of a failure.
func (p *Pending) standingChanges(undos []*engine.Request) []engine.Actor {
	list := p.links().written
	if before := p.earlier(); before != nil {
		list = withWritten(list, before.written...)
	}
	if len(list) == mostWritten {
		return list
	}
	var standing []engine.Actor
	for _, a := range list {
		if !slices.ContainsFunc(undos, func(u *engine.Request) bool { return u.Actor == a }) {
			standing = append(standing, a)
		}
	}
	return standing
}

// carryChanges keeps the changes of the earlier repetitions although p loses its caller. The row is touched already.
func (p *Pending) carryChanges() {
	if list := p.standingChanges(nil); list != nil {
		p.changeLinks(func(l *links) { l.written = list })
	}
}

// changesToRepeat returns the value of engine.EarlierChanges for a call that has no last link ahead, or "".
func (p *Pending) changesToRepeat() string {
	before := p.earlier()
	if before == nil || p.Request.Step > 1 || before.written == nil {
		return ""
	}
	names := make([]string, len(before.written))
	for i, a := range before.written {
		names[i] = a.String()
	}
	return shortList(names)
}

// fieldWritten is the field of a keyFact for one such actor.
const fieldWritten = 21

func encodeWritten(w *record.Encoder, field protowire.Number, actors []engine.Actor) {
	for _, a := range actors {
		at := w.Open(field)
		w.Actor(1, a)
		w.Shut(at)
	}
}

func appendWritten(list []engine.Actor, b []byte) ([]engine.Actor, error) {
	d, a := record.Decoder{Rest: b}, engine.Actor{}
	for d.Next() {
		switch d.Field {
		case 1:
			a.Type = string(d.Body)
		case 2:
			a.ID = string(d.Body)
		}
	}
	return append(list, a), d.Err
}
