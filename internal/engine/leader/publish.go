package leader

import (
	"context"
	"encoding/json"
	"io"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/engine/leader/internal/duty"
)

// publisher sends bulletins to the subscribers at a door. It is safe for concurrent use.
type publisher struct {
	scout *scout

	mu     sync.Mutex
	ranked []*application // of the subscribers
}

// serve sends bulletins until the subscriber fails to confirm one, or ctx ends.
func (p *publisher) serve(ctx context.Context, c net.Conn, token string) error {
	a, err := hearApplication(c, token)
	if err != nil {
		return err
	}
	defer p.enroll(a)()
	out, confirmation := json.NewEncoder(c), make([]byte, 1)
	for last := (bulletin{}); ; {
		next := time.After(bulletinEvery)
		b, keeps, changed := p.scout.bulletin()
		if keeps {
			b.Rank, b.Heirs = p.rank(a)
		}
		if ctx.Err() != nil { // the subscribers of a door that closes leave one by one, so this rank may be wrong
			return nil
		}
		if err := awaitPeer(c); err != nil {
			return err
		}
		if err := out.Encode(b.since(last)); err != nil {
			return err
		}
		if _, err := io.ReadFull(c, confirmation); err != nil {
			return err
		}
		if last = b; keeps {
			p.weigh(a, confirmation[0])
		}
		select {
		case <-next:
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// since leaves out the parts that the subscriber has from the last bulletin.
func (b bulletin) since(last bulletin) bulletin {
	if last.Home != nil && last.Newest.Tenure == b.Newest.Tenure {
		b.Home = nil
	}
	if slices.EqualFunc(b.Heirs, last.Heirs, func(x, y home) bool { return x.Token == y.Token }) {
		b.Heirs = nil
	}
	return b
}

func (p *publisher) enroll(a *application) (leave func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	a.enrolled = time.Now()
	p.ranked = append(p.ranked, a)
	p.sort()
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.ranked = slices.DeleteFunc(p.ranked, func(x *application) bool { return x == a })
	}
}

func (p *publisher) sort() {
	slices.SortStableFunc(p.ranked, func(x, y *application) int { return x.Compare(y.Applicant) })
}

// weigh notes the confirmation of a subscriber, and lets this process resign if the first standby should keep this shard.
func (p *publisher) weigh(a *application, confirmation byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if now := confirmed(a.Applicant, confirmation); now != a.Applicant {
		a.Applicant = now
		p.sort()
	}
	switch e := p.scout.e; {
	case p.ranked[0] != a:
	case e.cfg.process.departs():
		e.handOverTo(*a)
	default:
		e.balance(a.Applicant, a.enrolled)
	}
}

// rank returns the rank of a subscriber, and the other heirs.
func (p *publisher) rank(a *application) (*int, []home) {
	p.mu.Lock()
	defer p.mu.Unlock()
	heirs := []home{} // nil would mean no change
	for _, x := range p.ranked[:min(len(p.ranked), duty.Heirs)] {
		if x != a && x.Door != nil {
			heirs = append(heirs, *x.Door)
		}
	}
	return new(a.Rank(slices.Index(p.ranked, a))), heirs
}
