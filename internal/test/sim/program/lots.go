package program

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// A lot is an actor with indexes of several fields. One client writes to the lots, one write after the other, and another one searches
// meanwhile. This file has the clients, and lotmodel.go judges each page by the writes alone:
//
//   - A page shows the lots after some number of writes, with their order, their condition and their returned fields.
//   - That number includes each write that was acknowledged before the search, or that an earlier page has shown.
//   - With shards, each lot may be seen after another such number.

// The verbs of the two clients.
const (
	WriteLots  Verb = "write lots"
	SearchLots Verb = "search lots"
)

const (
	lotType       = "lot"
	lotsOfProgram = 6
	writesOfLots  = 30

	fieldSeller = "seller"
	fieldEnds   = "ends"
	fieldPrice  = "price"
	fieldOpen   = "open"
	fieldWrite  = "write" // the number of the lot's last write, which no index has
)

// lotIndexes are the columns of each index. A lot that has not stored open counts as open.
var lotIndexes = [][]engine.Column{
	{lotColumn(fieldSeller), lotColumn(fieldEnds), {Name: fieldOpen, Fields: []string{fieldOpen}, Unset: []byte("1"), Equals: []byte("1")}},
	{lotColumn(fieldEnds), lotColumn(fieldPrice), lotColumn(fieldSeller)},
	{lotColumn(fieldPrice)},
}

func lotColumn(name string) engine.Column { return engine.Column{Name: name, Fields: []string{name}} }

// LotCounts counts the pages that the model has judged.
type LotCounts struct {
	LotPages    int // that have a row
	LaterPages  int // those of them that begin at a cursor
	RacingPages int // during which a write was on its way
}

// lotWorld has what the clients know of the writes.
type lotWorld struct {
	sync.Mutex
	writes  []lotWrite // that were sent
	certain int        // so many of them are committed
	isOver  bool
	counts  LotCounts
}

// lotWrite gives some fields of a lot a digit.
type lotWrite struct {
	id     string
	fields lot
}

// WithLots adds lots and their clients to a program without a bank, and returns the program.
func WithLots(p *Program) *Program {
	p.hostEverywhere(Type{Name: lotType})
	p.Clients = append(p.Clients, []Request{{Verb: WriteLots}}, []Request{{Verb: SearchLots}})
	return p
}

// HasLots reports whether WithLots has added to the program.
func (p *Program) HasLots() bool {
	return slices.ContainsFunc(p.Types, func(t Type) bool { return t.Name == lotType })
}

// indexesOf returns the indexes that a worker declares for a type. Some workers have a further one, which comes and goes with them.
func (c *worker) indexesOf(typ string) (list []engine.Index) {
	if typ != lotType {
		return nil
	}
	for _, columns := range lotIndexes {
		list, _ = engine.AddIndex(list, columns...) // they are valid
	}
	if c.slot%2 == 1 {
		list, _ = engine.AddIndex(list, lotColumn(fieldWrite), lotColumn(fieldEnds))
	}
	return list
}

// runLot runs the method of a lot. Its argument has the form "ends=2 open=1".
func (i *instance) runLot(arg string) dispatch.Result {
	for word := range strings.FieldsSeq(arg) {
		name, value, _ := strings.Cut(word, "=")
		i.dirty[name] = value
	}
	return dispatch.Result{}
}

// writeLots returns false when the world has ended, as searchLots does.
func (a *asking) writeLots() bool {
	r, m := rand.New(rand.NewPCG(a.w.p.Seed, 0x107)), &a.w.lots
	defer m.update(func() { m.isOver = true })
	for n := 1; n <= writesOfLots; n++ {
		number := r.IntN(lotsOfProgram)
		write, arg := lotWrite{fmt.Sprintf("g%d:lot", number), lot{fieldWrite: strconv.Itoa(n)}}, fmt.Sprint(fieldWrite, "=", n)
		for _, name := range []string{fieldSeller, fieldEnds, fieldPrice, fieldOpen} {
			if r.IntN(2) == 0 {
				write.fields[name] = someDigit(r)
				arg += " " + name + "=" + write.fields[name]
			}
		}
		m.update(func() { m.writes = append(m.writes, write) })
		if !a.insist(func(ctx context.Context, c *dispatch.Worker) error {
			_, err := c.Call(ctx, dispatch.Call{To: engine.Actor{Type: lotType, ID: write.id}, Method: "run", Payload: []byte(arg), Key: fmt.Sprint("lot", n)})
			return err
		}) {
			return false
		}
		m.update(func() { m.certain = n })
		if r.IntN(4) == 0 && n < writesOfLots && !a.w.delay(someSeconds(r, 6)) {
			return false
		}
	}
	return true
}

func someDigit(r *rand.Rand) string { return strconv.Itoa([]int{1, 1, 2, 3}[r.IntN(4)]) }

func (m *lotWorld) update(f func()) {
	m.Lock()
	defer m.Unlock()
	f()
}

func (a *asking) searchLots() bool {
	r, m := rand.New(rand.NewPCG(a.w.p.Seed, 0x108)), &a.w.lots
	for isLast, n := false, 0; !isLast && n < 4*writesOfLots; n++ {
		var certain int
		m.update(func() { isLast, certain = m.isOver, m.certain })
		if certain > 0 && !a.pageThrough(r, someLotSearch(r)) || r.IntN(4) == 0 && !a.w.delay(time.Second) {
			return false
		}
	}
	return a.insist(func(context.Context, *dispatch.Worker) error { return nil }) // only a point wakes the schedule
}

// pageThrough reads some pages of a search, and now and then turns round.
func (a *asking) pageThrough(r *rand.Rand, q lotSearch) bool {
	for goesOn := true; goesOn; q.Descending = q.Descending != (r.IntN(4) == 0) {
		if !a.insist(func(ctx context.Context, c *dispatch.Worker) error {
			var least int
			a.w.lots.update(func() { least = a.w.lots.certain })
			page, err := c.Find(ctx, q.Search)
			if code := engine.CodeOf(err); code.Retryable() || code.OutcomeUnknown() { // a leader is away
				goesOn = false
				return nil
			} else if err != nil {
				return err
			}
			last, wrong := a.w.lots.judge(&q, page, least, a.w.p.Shards > 0)
			if wrong != nil {
				a.w.fail("lots: %w", wrong)
			}
			if goesOn = page.Next != "" && wrong == nil && r.IntN(4) > 0; goesOn {
				q.Cursor, q.after = page.Next, last
			}
			return nil
		}) {
			return false
		}
	}
	return true
}
