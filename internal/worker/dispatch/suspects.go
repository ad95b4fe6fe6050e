package dispatch

import (
	"slices"
	"time"
)

// suspects are the requests during which their process has died so often that they are half-way to
// being parked. One of them may be the cause, and the others have only run beside it. They run one
// at a time, so that the next death counts for that one alone. A turn ends when the suspect completes an action.
type suspects struct {
	running *entry
	waiting []suspect
}

// suspect is a request that waits for its turn.
type suspect struct {
	*entry
	due time.Time // when its back-off ends
}

const (
	// leastSuspect is the number of deaths below which no request is a suspect.
	leastSuspect = 3
	// A suspect may wait for another one, and there may be thousands. So a turn has a limit,
	// and so has the wait for it.
	suspectTurn = time.Minute
	suspectWait = 5 * time.Minute
)

// delayLost delays a request whose attempts were lost more than once. mu is held.
func (c *Worker) delayLost(e *entry) {
	lost, most, wait := int(e.d.Lost), e.actor.typ.MaxAttempts, c.jittered(afterDeaths.Wait(int(e.d.Lost)-1), upToHalf)
	if lost < max(leastSuspect, most/2) || lost >= most {
		c.backoff(e, wait)
		return
	}
	s := &c.mu.suspects
	e.delay, s.waiting = &delay{}, append(s.waiting, suspect{e, time.Now().Add(wait)})
	c.later(suspectWait, func() {
		if i := slices.IndexFunc(s.waiting, func(x suspect) bool { return x.entry == e }); i >= 0 {
			c.releaseSuspect(i)
		}
	})
	c.nextSuspect()
}

// nextSuspect gives the turn to a suspect if none has it. mu is held.
func (c *Worker) nextSuspect() {
	s := &c.mu.suspects
	if s.running != nil || len(s.waiting) == 0 {
		return
	}
	i := max(0, slices.IndexFunc(s.waiting, func(x suspect) bool { return x.await == 0 })) // callees first
	e := s.waiting[i].entry
	s.running = e
	c.releaseSuspect(i)
	c.later(suspectTurn, func() { c.endSuspect(e) })
}

func (c *Worker) releaseSuspect(i int) {
	s := &c.mu.suspects
	c.backoff(s.waiting[i].entry, max(1, time.Until(s.waiting[i].due)))
	s.waiting = slices.Delete(s.waiting, i, i+1)
}

// endSuspect ends the turn of e, or its wait for one. mu is held.
func (c *Worker) endSuspect(e *entry) {
	s := &c.mu.suspects
	if s.running == e {
		s.running = nil
		c.nextSuspect()
	} else if i := slices.IndexFunc(s.waiting, func(x suspect) bool { return x.entry == e }); i >= 0 {
		s.waiting = slices.Delete(s.waiting, i, i+1)
	}
}

// later calls do with mu held, after a time.
func (c *Worker) later(d time.Duration, do func()) {
	time.AfterFunc(d, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		do()
	})
}
