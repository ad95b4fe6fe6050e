package dispatch

import (
	"crypto/sha256"
	"fmt"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The input of an effect has to be equal in each attempt, so a method has a clock and random values as a run does.

// clockRead is the name of the read with which the clock of a retried method begins.
var clockRead = engine.Derive("clock of a method").Hi

// HasClock reports whether Now, Seed and Draw may be called. That is so in a method that is not read-only.
func (attempt *Attempt) HasClock() bool { return attempt.remembers() }

// startClock is called when the attempt of a method begins. A method that waits for a time by its retries would never see that time
// come, so its clock begins at the present until it has had an effect. Worker.mu is held.
func (attempt *Attempt) startClock() {
	p := &Wait{readName: clockRead}
	switch hasFailed := attempt.e.d.Failures > 0; {
	case attempt.replaysRead(p):
		attempt.recall.clock = p.resp.When
	case hasFailed && !attempt.e.history.hasEffect() && !attempt.e.d.Cut:
		attempt.recall.clock = time.Now()
		attempt.noteRead(clockRead, &engine.Outcome{}, attempt.recall.clock)
	}
	attempt.recall.start = attempt.recall.clock
	if r := attempt.recall.reads; r != nil { // no retry forgets it
		r.course = nil
	}
}

// advanceClock is called when the code gets the result of a step that has ended at a time, which may be zero. Worker.mu is held.
func (attempt *Attempt) advanceClock(to time.Time) {
	if to.After(attempt.recall.clock) {
		attempt.recall.clock = to
	}
}

// Now returns the time at which the request became due, or at which the last step of the method has ended. It has whole milliseconds.
func (attempt *Attempt) Now() time.Time {
	r := attempt.req
	now := r.Arrived()
	if isFiring := r.Step == 1 && r.Reminder != "" && !r.NotBefore.IsZero(); isFiring || r.NotBefore.After(now) {
		now = r.NotBefore
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	if attempt.recall.clock.After(now) {
		now = attempt.recall.clock
	}
	return time.UnixMilli(now.UnixMilli())
}

// Seed is Run.Seed for a method. It is also the same in each repetition of a call, and differs for a key that comes again.
func (attempt *Attempt) Seed() string {
	r, name := attempt.req, ""
	if r.Keyed {
		name = strconv.FormatInt(r.Created.UnixNano(), 10)
	}
	return attempt.c.session.Origin().Derive("seed of a method", r.Keys().String(), strconv.FormatUint(uint64(r.Step), 10), name).String()
}

// Draw is Run.Draw for a method.
func (attempt *Attempt) Draw(name string) [sha256.Size]byte {
	if attempt.inActivate { // only some attempts run the hook, whose draws must not shift those of the method
		name = "activate\n" + name
	}
	attempt.c.mu.Lock()
	if attempt.recall.draws == nil {
		attempt.recall.draws = map[string]int{}
	}
	attempt.recall.draws[name]++
	n := attempt.recall.draws[name]
	attempt.c.mu.Unlock()
	return draw(attempt.Seed(), name, n)
}

func draw(seed, name string, n int) [sha256.Size]byte {
	return sha256.Sum256(fmt.Appendf(nil, "%s\n%s\n%d", seed, name, n))
}
