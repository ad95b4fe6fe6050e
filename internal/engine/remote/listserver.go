package remote

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/bug"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// openLists has the lists of invocations that a worker is reading, by their numbers.
type openLists struct{ byNumber sync.Map }

type openList struct {
	asked chan *wire.Call // has the call for the next page
	stop  context.CancelFunc
}

func (ls *openLists) end(number uint64) {
	if l, isOpen := ls.byNumber.LoadAndDelete(number); isOpen {
		l.(*openList).stop()
	}
}

// list takes a call of OpInvocations.
func (a *agent) list(c *wire.Call) {
	if l, isOpen := a.lists.byNumber.Load(c.Token); isOpen {
		select {
		case l.(*openList).asked <- c:
		default:
			a.reply(c, &wire.Reply{}, wire.ErrMalformed)
		}
		return
	}
	ctx, stop := context.WithCancel(a.ctx)
	l := &openList{make(chan *wire.Call, 1), stop}
	a.lists.byNumber.Store(c.Token, l)
	a.s.owned.Go(func() {
		defer stop()
		defer a.lists.end(c.Token)
		a.sendPages(ctx, c, l.asked)
	})
}

// pageTime is the time after which a page leaves with its next row, so that the reader of a sparse list sees rows early.
const pageTime = 100 * time.Millisecond

// sendPages answers the first call of a list, and those that follow.
func (a *agent) sendPages(ctx context.Context, c *wire.Call, asked <-chan *wire.Call) {
	defer func() {
		if v := recover(); v != nil {
			a.reply(c, &wire.Reply{}, failQuery(a.s.cfg.Logger, a.name, bug.Of(v)))
		}
	}()
	q, page, began := *cmp.Or(c.Query, &engine.Query{}), &wire.Page{}, time.Now()
	for in, err := range a.session.Operator().Invocations(ctx, q) {
		var isFull bool
		if err == nil {
			isFull, err = page.Add(rowOf(&in, &q))
		}
		if err != nil {
			a.reply(c, &wire.Reply{}, err)
			return
		}
		if !isFull && time.Since(began) < pageTime {
			continue
		}
		page.GoesOn = true
		a.sendPage(c, page)
		select {
		case c = <-asked:
		case <-ctx.Done():
			return
		}
		page, began = &wire.Page{Continues: true}, time.Now()
	}
	a.sendPage(c, page)
}

func (a *agent) sendPage(c *wire.Call, page *wire.Page) {
	page.N, page.At = c.N, a.session.Last()
	a.stream.post(wire.KindReply, page, nil, page.At)
}

// rowOf drops the values that a query does without. The request and the outcome belong to the engine.
func rowOf(in *engine.Info, q *engine.Query) *engine.Info {
	if !q.WithoutValues {
		return in
	}
	in.Request = new(*in.Request)
	if in.Request.Payload = nil; in.Outcome != nil {
		in.Outcome = &engine.Outcome{Failure: in.Outcome.Failure}
	}
	return in
}
