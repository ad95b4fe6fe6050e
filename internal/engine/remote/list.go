package remote

import (
	"context"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// Invocations implements engine.Operator. It asks for a page when its reader has taken the last page, so the other messages of the session
// never wait for more than one page. The server keeps the list's snapshot meanwhile (listserver.go).
func (o operator) Invocations(ctx context.Context, q engine.Query) iter.Seq2[engine.Info, error] {
	return func(yield func(engine.Info, error) bool) {
		number, isOpen := o.s.lists.Add(1), true
		defer func() {
			if isOpen {
				o.s.queue(&wire.Call{Op: wire.OpEndList, Token: number})
			}
		}()
		for q, given := q, new(givenRows); isOpen; {
			r, err := o.askWith(ctx, &q, &wire.Call{Op: wire.OpInvocations, Query: &q, Token: number})
			if err != nil {
				yield(engine.Info{}, err)
				return
			}
			if isOpen = r.GoesOn; !r.Continues {
				given.beginAgain()
			}
			for i := range r.Infos {
				if in := &r.Infos[i]; given.add(in) && (!yield(*in, nil) || len(given.ids) == q.Limit) {
					return
				}
			}
		}
	}
}

// givenRows lets a list outlive its server, at 16 bytes for each row. The next server begins the list again, since a cursor would miss
// the invocations that have changed meanwhile.
type givenRows struct {
	ids     []engine.ID
	earlier map[engine.ID]bool // has the ids from earlier servers
	last    engine.Cursor
}

func (g *givenRows) beginAgain() {
	g.earlier = make(map[engine.ID]bool, len(g.ids))
	for _, id := range g.ids {
		g.earlier[id] = true
	}
}

// add reports whether a row is new. A row that has moved to the top gets the cursor of the last row, so that the reader's next page repeats nothing.
func (g *givenRows) add(in *engine.Info) bool {
	if g.earlier[in.Request.ID] {
		return false
	}
	if len(g.earlier) > 0 && !in.Cursor.Behind(g.last) {
		in.Cursor = g.last
	}
	g.ids, g.last = append(g.ids, in.Request.ID), in.Cursor
	return true
}
