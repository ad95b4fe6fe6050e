package unattended

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/pawltest"
)

// payment is a request to the provider.
type payment struct {
	What                                string
	Declined, Reads, HasBug, UndoHasBug bool
}

const (
	keyMemory = 24 * time.Hour
	lateBy    = time.Minute // a request that hangs arrives after this time
)

var errUnavailable, errInternal, errUnauthorized = errors.New("status 503"), errors.New("status 500"), errors.New("status 401")

// provider answers each key once, and repeats that answer for as long as it remembers the key.
type provider struct {
	mu      sync.Mutex
	random  *rand.Rand
	answers map[string]answer  // by key
	ledger  []string           // all that it has paid
	books   map[string]payment // by key; an operator can read them also after keyMemory

	troubleEnds, outageEnds time.Time
	storesErrors            bool
	crashSoon               func(pawltest.Step)
}

type answer struct {
	to  string
	at  time.Time
	err error
}

func newProvider(seed uint64) *provider {
	return &provider{random: rand.New(rand.NewPCG(seed, 2)), answers: map[string]answer{}, books: map[string]payment{}}
}

type mishap int

const (
	none mishap = iota
	rejected
	answerLost
	late
	failsBefore // the provider stores an error in place of the effect
	failsAfter
)

var crashPoints = []pawltest.Step{
	pawltest.BeforeBegin, pawltest.AfterSend, pawltest.BeforeAction, pawltest.BeforeResult, pawltest.AfterResult, pawltest.BeforeOutcome, pawltest.AfterOutcome,
}

// draw returns the fate of a request. Some requests begin an outage, or are followed by a crash.
func (p *provider) draw() mishap {
	p.mu.Lock()
	defer p.mu.Unlock()
	left := time.Until(p.troubleEnds)
	if time.Now().Before(p.outageEnds) {
		return rejected
	} else if left <= 0 {
		return none
	}
	if p.random.IntN(6) == 0 {
		p.crashSoon(crashPoints[p.random.IntN(len(crashPoints))])
	}
	if p.random.IntN(6) == 0 {
		p.outageEnds = time.Now().Add(left >> (p.random.IntN(4) * p.random.IntN(4)))
	}
	if m := mishap(p.random.IntN(9)); m <= late || m <= failsAfter && p.storesErrors {
		return m
	}
	return none
}

func (p *provider) request(ctx context.Context, key string, x payment) (string, error) {
	switch m := p.draw(); m {
	case rejected:
		if key[0]%2 == 0 {
			return "", errUnauthorized
		}
		return "", errUnavailable
	case answerLost:
		_ = p.process(key, x, m)
		return "", errUnavailable
	case late:
		time.AfterFunc(lateBy, func() { _ = p.process(key, x, m) })
		<-ctx.Done()
		return "", ctx.Err()
	default:
		return x.What, p.process(key, x, m)
	}
}

func (p *provider) process(key string, x payment, m mishap) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if old, ok := p.answers[key]; ok && time.Since(old.at) < keyMemory {
		if old.to != x.What {
			p.ledger = append(p.ledger, "one key for "+old.to+" and "+x.What)
		}
		return old.err
	}
	a := answer{to: x.What, at: time.Now()}
	if x.Declined {
		a.err = errDeclined
	}
	if x.Reads {
		return a.err
	}
	if m != failsBefore {
		if p.books[key] = x; !x.Declined {
			p.ledger = append(p.ledger, x.What)
		}
	}
	if m >= failsBefore {
		a.err = errInternal
	}
	p.answers[key] = a
	return a.err
}

func (p *provider) lookUp(key string) (payment, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	x, ok := p.books[key]
	return x, ok
}

func (p *provider) paid() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Sorted(slices.Values(p.ledger))
}
