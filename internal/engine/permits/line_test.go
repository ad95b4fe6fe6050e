package permits

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

var start = time.Unix(1e9, 0)

func ticket(share string, p engine.Priority) *Ticket {
	return &Ticket{Permit: &engine.Permit{Share: share, Priority: p}}
}

// No grant exceeds the limit, and no ticket waits that could run, whatever comes, goes and changes.
func TestLineIsSafeAndBusy(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l, small := NewLine("l", time.Time{}), rapid.IntRange(0, 3)
		var all []*Ticket
		var o engine.Override
		fits := func(x *Ticket) bool {
			n, own := 0, 0
			for _, y := range all {
				if y != x && !y.Waits() {
					if n++; y.Share == x.Share {
						own++
					}
				}
			}
			return below(n, o.AtOnce) && below(own, o.Each) && (!o.Paused || x.Priority == engine.PriorityBegun)
		}
		t.Repeat(map[string]func(*rapid.T){
			"add": func(t *rapid.T) {
				x := ticket(strings.Repeat("x", small.Draw(t, "share")), engine.Priority(small.Draw(t, "priority")))
				if all = append(all, x); (l.Add(x, start) != engine.GrantLater) != fits(x) {
					t.Fatalf("it fits: %t, and waits: %t", fits(x), x.Waits())
				}
			},
			"remove": func(t *rapid.T) {
				if i := rapid.IntRange(0, 12).Draw(t, "ticket"); i < len(all) {
					l.Remove(all[i])
					all = slices.Delete(all, i, i+1)
				}
			},
			"override": func(t *rapid.T) {
				o = engine.Override{AtOnce: small.Draw(t, "at once"), Each: small.Draw(t, "each"), Paused: small.Draw(t, "paused") == 3}
				l.Override(o)
			},
			"": func(t *rapid.T) {
				for x := l.Next(start); x != nil; x = l.Next(start) {
					if !fits(x) {
						t.Fatal("a grant exceeds the limit")
					}
				}
				if slices.ContainsFunc(all, func(x *Ticket) bool { return x.Waits() && fits(x) }) {
					t.Fatal("a ticket waits in vain")
				}
			},
		})
		for _, x := range all {
			l.Remove(x)
		}
		if l.Override(engine.Override{}); !l.Idle(start) || l.running+l.Waiting() != 0 {
			t.Fatalf("left over: %+v", l.Use(start))
		}
	})
}

func TestNoPriorityStarves(t *testing.T) {
	l, order := NewLine("l", time.Time{}), ""
	l.Override(engine.Override{Paused: true})
	l.Add(ticket(".", engine.PriorityLow), start)
	l.Add(ticket("n", engine.PriorityNormal), start)
	for _, share := range "aaaaaaaaaaaaaaaaaabb" {
		l.Add(ticket(string(share), engine.PriorityHigh), start)
	}
	l.Override(engine.Override{})
	for x := l.Next(start); x != nil; x = l.Next(start) {
		order += x.Share
	}
	if want := "ababaaaaa.aaaaaaaaanaa"; order != want {
		t.Errorf("the order is %s, want %s", order, want)
	}
}

// No period has more permits than the rate, also with restarts. Late timers cost at most 2%.
func TestRate(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		limit := engine.Limit{Rate: rapid.IntRange(1, 200).Draw(t, "rate"), Per: rapid.SampledFrom([]time.Duration{1e8, 1e9, time.Hour}).Draw(t, "per")}
		restart := rapid.IntRange(1, 8*limit.Rate).Draw(t, "restart")
		l, now := NewLine("l", time.Time{}), start
		var times []time.Time
		for i := range 4 * limit.Rate {
			if i == restart {
				l = NewLine("l", now)
			}
			l.Declare(limit)
			if l.Add(ticket("", engine.PriorityNormal), now) == engine.GrantLater {
				wait, ok := l.Due(now)
				if now = now.Add(wait + time.Duration(i%3)*time.Millisecond); !ok || l.Next(now) == nil {
					t.Fatal("no permit when it is due")
				}
			}
			if times = append(times, now); i >= limit.Rate && now.Sub(times[i-limit.Rate]) < limit.Per {
				t.Fatalf("%d permits within %v", limit.Rate+1, now.Sub(times[i-limit.Rate]))
			}
		}
		if took := now.Sub(start); restart >= len(times) && took > 4*limit.Per*102/100 {
			t.Fatalf("four periods took %v", took)
		}
	})
}
