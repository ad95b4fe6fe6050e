//go:build linux && (systems || packages)

package apart

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// books has the orders that were answered.
type books struct {
	mu      sync.Mutex
	ids     []string
	slowest time.Duration // among the orders whose charge does not wait
}

func (b *books) add(o order, took time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.ids = append(b.ids, o.ID)
	if o.Gate == noGate {
		b.slowest = max(b.slowest, took)
	}
}

// audit compares the answered orders with the ledger, at the end of a scene.
func (p *platform) audit() {
	var lost []string
	for _, c := range p.processes {
		if c.lost {
			lost = append(lost, c.name)
		}
		select {
		case <-c.Done():
			if c.serves {
				p.t.Errorf("%s has ended by itself, with the code %d", c.name, c.ExitCode())
			}
		default:
		}
	}
	p.books.mu.Lock()
	defer p.books.mu.Unlock()
	if faults := judge(p.read(p.path("ledger")), p.books.ids, lost); len(faults) > 0 {
		p.t.Errorf("%d orders have wrong effects:\n%s", len(faults), strings.Join(faults[:min(len(faults), 10)], "\n"))
	}
	if len(p.books.ids) == 0 {
		p.t.Error("no order was answered")
	}
	p.note("%d orders, the slowest in %.1f s", len(p.books.ids), p.books.slowest.Seconds())
}

// effect is a line of the ledger, without its order.
type effect struct{ step, process string }

// judge returns a sentence for each answered order that lacks an effect, or has one too many. An order may repeat one action, which
// a lost process has begun.
func judge(ledger string, answered, lost []string) (faults []string) {
	effects := map[string][]effect{}
	for line := range strings.Lines(ledger) {
		if words := strings.Fields(line); len(words) == 3 {
			effects[words[0]] = append(effects[words[0]], effect{words[1], words[2]})
		}
	}
	isComplete := func(all []effect) bool {
		return slices.EqualFunc(all, steps, func(e effect, step string) bool { return e.step == step })
	}
	for _, id := range answered {
		all := effects[id]
		right := isComplete(all)
		for i, e := range all {
			right = right || slices.Contains(lost, e.process) && isComplete(slices.Concat(all[:i], all[i+1:]))
		}
		if !right {
			faults = append(faults, fmt.Sprintf("the order %s has the effects %v", id, all))
		}
	}
	return faults
}

func TestJudge(t *testing.T) {
	for effects, right := range map[string]bool{
		"reserve a, charge a, pack a, ship a, mail a":                            true,
		"reserve lost, charge lost, charge a, pack a, ship a, mail a":            true,
		"reserve lost, charge a, charge a, pack a, ship a, mail a":               false,
		"reserve lost, charge lost, reserve a, charge a, pack a, ship a, mail a": false,
		"reserve a, charge a, ship a, mail a":                                    false,
		"reserve a, pack a, charge a, ship a, mail a":                            false,
		"": false,
	} {
		ledger := "1 " + strings.ReplaceAll(effects, ", ", "\n1 ") + "\n"
		if faults := judge(ledger, []string{"1"}, []string{"lost"}); (faults == nil) != right {
			t.Errorf("%q has the faults %q", effects, faults)
		}
	}
}
