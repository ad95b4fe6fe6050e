package permits

import "time"

// mostSlack bounds pace.slack.
const mostSlack = 20 * time.Millisecond

// pace spreads the permits of a rate evenly over its period (the generic durable field rate algorithm).
// A permit may be early by the slack, so that late timers cost nothing. The interval is longer
// by as much: rate+1 permits span at least rate*interval - slack, which is the period.
type pace struct {
	interval, slack time.Duration // 0 without a rate
	last            time.Time     // when the last permit was due
	cost            int           // of that permit: the number of intervals until the next
}

func (p *pace) set(rate int, per time.Duration) {
	p.interval, p.slack = 0, 0
	if rate > 0 {
		p.slack = min(per/50, mostSlack)
		p.interval = (per+p.slack-1)/time.Duration(rate) + 1
	}
}

// wait returns the time until the next permit.
func (p *pace) wait(now time.Time) time.Duration {
	if p.interval == 0 {
		return 0
	}
	if latest := now.Add(mostSlack); p.last.After(latest) { // the clock was set back
		p.last = latest
	}
	return max(0, p.end().Add(-p.slack).Sub(now))
}

// end returns when the next permit is due.
func (p *pace) end() time.Time {
	const longest = 100 * 365 * 24 * time.Hour // the product cannot overflow
	return p.last.Add(p.interval * min(time.Duration(max(p.cost, 1)), longest/max(p.interval, 1)))
}

func (p *pace) take(now time.Time, cost int) {
	if p.last, p.cost = p.end(), cost; p.last.Before(now) {
		p.last = now
	}
}

// rested reports whether the earlier permits no longer delay any.
func (p *pace) rested(now time.Time) bool { return !now.Before(p.end()) }
