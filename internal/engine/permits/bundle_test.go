package permits

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func bundleOf(lines ...*Line) (tickets []*Ticket) {
	for _, l := range lines {
		t := ticket("", engine.PriorityNormal)
		l.Enrol(t)
		tickets = append(tickets, t)
	}
	return tickets
}

func lineOf(limit engine.Limit) *Line {
	l := NewLine("l", time.Time{})
	l.Declare(limit)
	return l
}

// serveAll grants the tickets that the limits allow, as an engine does.
func serveAll(bs *Bundles, now time.Time, lines ...*Line) (granted []*Ticket) {
	for len(lines) > 0 {
		for t := lines[0].Next(now); t != nil; t = lines[0].Next(now) {
			granted = append(granted, t.First())
		}
		lines = lines[1:]
		for l := bs.Changed(); l != nil; l = bs.Changed() {
			lines = append(lines, l)
		}
	}
	return granted
}

// No limit is exceeded, a waiter holds nothing and is counted once, and none waits that could run.
func TestBundlesAreSafeAndBusy(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		lines := []*Line{lineOf(engine.Limit{AtOnce: 1}), lineOf(engine.Limit{AtOnce: 2}), lineOf(engine.Limit{AtOnce: 1})}
		var bs Bundles
		var all [][]*Ticket
		now := start
		t.Repeat(map[string]func(*rapid.T){
			"add": func(t *rapid.T) {
				b := bundleOf(rapid.Permutation(lines).Draw(t, "order")[:rapid.IntRange(1, 3).Draw(t, "limits")]...)
				now, all = now.Add(1), append(all, b)
				bs.Add(b, now)
			},
			"remove": func(t *rapid.T) {
				if i := rapid.IntRange(0, 8).Draw(t, "bundle"); i < len(all) {
					bs.Remove(all[i][0])
					all = slices.Delete(all, i, i+1)
				}
			},
			"": func(t *rapid.T) {
				serveAll(&bs, now, bs.changed...)
				running, waiting := map[*Line]int{}, 0
				for _, b := range all {
					switch {
					case !b[0].Waits():
						for _, x := range b {
							running[x.line]++
						}
					case slices.ContainsFunc(b, func(x *Ticket) bool { return x.line.running == x.line.limit.AtOnce }):
						waiting++
					default:
						t.Fatal("a bundle waits that could run")
					}
				}
				for _, l := range lines {
					if waiting -= l.Waiting(); l.running != running[l] || l.running > l.limit.AtOnce {
						t.Fatalf("%d run, %d are counted, and the limit is %d", running[l], l.running, l.limit.AtOnce)
					}
				}
				if waiting != 0 || len(all) == 0 && (len(bs.queues) > 0 || !lines[0].Idle(now)) {
					t.Fatalf("%d waiters are not counted, and %d queues are left", waiting, len(bs.queues))
				}
			},
		})
	})
}

func TestBundleMovesWithItsAge(t *testing.T) {
	a, b := lineOf(engine.Limit{AtOnce: 1}), lineOf(engine.Limit{AtOnce: 1})
	inA, inB, younger := ticket("", engine.PriorityNormal), ticket("", engine.PriorityNormal), ticket("", engine.PriorityNormal)
	var bs Bundles
	both := bundleOf(a, b)
	a.Add(inA, start)
	b.Add(inB, start)
	bs.Add(both, start.Add(1))
	b.Add(younger, start.Add(2))
	a.Remove(inA)
	serveAll(&bs, start.Add(3), a)
	b.Remove(inB)
	if got := serveAll(&bs, start.Add(4), b); len(got) != 1 || got[0] != both[0] {
		t.Errorf("%d are granted, and the bundle waits: %t", len(got), both[0].Waits())
	}
}

// A tenant with a high cost delays its own next permit, and no other tenant.
func TestRateOfEachShare(t *testing.T) {
	l := lineOf(engine.Limit{Share: "tenant", RateEach: 600, Per: time.Minute})
	add := func(share string, cost int, now time.Time) bool {
		x := ticket(share, engine.PriorityNormal)
		x.Cost = cost
		granted := l.Add(x, now) != engine.GrantLater
		if granted {
			l.Remove(x)
		}
		return granted
	}
	if !add("acme", 100, start) || add("acme", 1, start) || !add("bolt", 1, start) {
		t.Fatal("the first permit of each tenant is granted at once, and only that")
	}
	now := start
	for range 5 {
		wait, _ := l.Due(now)
		now = now.Add(wait)
		if x := l.Next(now); x != nil {
			l.Remove(x)
			break
		}
	}
	if d := now.Sub(start); l.Waiting() != 0 || d < 9900*time.Millisecond || d > 10100*time.Millisecond {
		t.Errorf("a cost of 100 at 10 a second has delayed the next permit by %v", d)
	}
	if !l.Idle(now.Add(time.Second)) {
		t.Error("the shares are not forgotten")
	}
}
