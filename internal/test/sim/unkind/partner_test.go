package unkind

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"sync"
	"time"
)

const (
	timeout = 10 * time.Second
	// lateBy is the longest way of a request.
	lateBy = time.Minute
)

var errTooMany, errUnavailable = errors.New("status 429"), errors.New("status 503")

// request is a charge or a post.
type request struct {
	What    string
	IsPost  bool
	OfOrder bool // the outermost run holds its undo
}

// effect is a request that has landed.
type effect struct {
	request
	key      string
	isUndone bool
}

// partners has the bank and the network.
type partners struct {
	world
	hasPolicy bool // the program sets a timeout for all its actions. Otherwise only its posts have one
	mu        sync.Mutex
	random    *rand.Rand
	effects   []*effect
	sent      map[string]int  // by key, without the rejected requests
	known     map[string]bool // the keys whose values the code has received, and the names of the posts that it knows to be unconfirmed
	checked   map[string]bool
	busy      map[string]int // counts the running attempts of each statement in the living process
	// promised says for each post whether all its keys were first sent by a release that has declared it.
	promised, seen map[string]bool
	faults         []error
	log            []string
}

func newPartners(w world, seed uint64) *partners {
	return &partners{
		world: w, hasPolicy: seed%2 == 0, random: rand.New(rand.NewPCG(seed, 2)),
		busy: map[string]int{}, sent: map[string]int{}, known: map[string]bool{}, checked: map[string]bool{}, promised: map[string]bool{}, seen: map[string]bool{},
	}
}

func (p *partners) with(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
}

// note is called with mu held, as are wrong, land and draw.
func (p *partners) note(format string, args ...any) {
	p.log = append(p.log, time.Now().Format("15:04:05.000 ")+fmt.Sprintf(format, args...)) //nolint:forbidigo // virtual time
}

func (p *partners) wrong(kind error, what any) {
	p.faults = append(p.faults, fmt.Errorf("%w: %v", kind, what))
}

func (p *partners) land(key string, r request) {
	for _, e := range p.effects {
		if !r.IsPost && e.key == key {
			return
		}
		if r.IsPost && e.What == r.What && !e.isUndone && p.promised[r.What] {
			p.wrong(errPostedTwice, r.What)
		}
	}
	p.note("%s lands with %s", r.What, key)
	p.effects = append(p.effects, &effect{request: r, key: key})
}

// way is what happens to one request.
type way struct {
	lands, replies time.Duration // a request with a zero time never lands
	err            error
	blocks         bool // the client ignores its context
}

func (p *partners) draw() way {
	takes := time.Duration(1 + p.random.Int64N(int64(3*time.Second)))
	switch n := p.random.IntN(12); {
	case n < 2:
		return way{replies: takes, err: errTooMany}
	case n == 2:
		return way{lands: takes, replies: timeout + time.Second, blocks: true}
	case n > 6 || !p.losesReplies:
		return way{lands: takes, replies: takes + time.Millisecond}
	case n == 3:
		return way{lands: lateBy - takes, replies: lateBy}
	case n == 4:
		return way{lands: 2 * takes, replies: takes, err: io.ErrUnexpectedEOF}
	case n == 5:
		return way{lands: takes, replies: 2 * takes, err: errUnavailable}
	}
	return way{replies: takes, err: errUnavailable}
}

func (p *partners) send(ctx context.Context, key string, r request, isDeclared bool) error {
	defer p.begin(r.What)()
	var w way
	p.with(func() {
		if was, has := p.promised[r.What]; !p.seen[key] {
			p.promised[r.What], p.seen[key] = isDeclared && (was || !has), true
		}
		if w = p.draw(); w.lands > 0 {
			p.sent[key]++
			time.AfterFunc(w.lands, func() { p.with(func() { p.land(key, r) }) })
		}
		p.note("%s is sent with %s: lands in %v, replies %v in %v", r.What, key, w.lands, w.err, w.replies)
	})
	if w.blocks {
		ctx = context.WithoutCancel(ctx)
	}
	select {
	case <-time.After(w.replies):
		return w.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// begin counts an attempt until its result is called.
func (p *partners) begin(name string) (end func()) {
	var busy map[string]int
	p.with(func() { busy = p.busy; busy[name]++ })
	return func() { p.with(func() { busy[name]-- }) }
}

// endProcess forgets the running attempts, whose goroutines outlive a simulated kill.
func (p *partners) endProcess() { p.with(func() { p.busy = map[string]int{} }) }

func (p *partners) wantIdle(b block) {
	b.all(func(x step) {
		p.with(func() {
			if name := fmt.Sprint(x.Verb, x.ID); p.busy[name] > 0 {
				p.wrong(errOverlap, name)
			}
		})
	})
}

// mirror looks at its context only when its work is done.
func (p *partners) mirror(ctx context.Context, name string) (string, error) {
	defer p.begin(name)()
	<-time.After(2500 * time.Millisecond)
	return "", ctx.Err()
}

// takeBack refunds a charge by its key. Only its receipt finds a post, but a release without the declaration claims that its key does.
func (p *partners) takeBack(key string, hasReceipt bool) {
	p.with(func() {
		p.note("%s is taken back", key)
		for _, e := range p.effects {
			e.isUndone = e.isUndone || e.key == key && (hasReceipt || !e.IsPost || !p.promised[e.What])
		}
	})
}

func (p *partners) hasLanded(key string) (found bool) {
	p.with(func() {
		for _, e := range p.effects {
			found = found || e.key == key
		}
	})
	return found
}

func (p *partners) check(_ context.Context, name string) (_ string, err error) {
	p.with(func() {
		if !p.checked[name] {
			p.checked[name], err = true, errDeclined
		}
	})
	return "", err
}
