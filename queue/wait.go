package queue

import (
	"context"
	"runtime"
	"runtime/debug"
	"time"

	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// A tailer waits for another process in four stages. It spins on the first word of the next entry as
// long as that pays; then it yields to other goroutines between two checks; then it sleeps, twice as
// long each time; and after a second without an entry it sleeps until the appender wakes it. Only
// the first append after a pause wakes tailers, since the system call costs more than an append.
const (
	spinLeast  = 2 * time.Microsecond
	spinMost   = 200 * time.Microsecond
	yields     = 50
	pollFirst  = 20 * time.Microsecond
	pollMost   = time.Millisecond
	coldAfter  = time.Second
	coldLook   = 250 * time.Millisecond // checks all the same: an appender of another version may wake nobody
	idleBefore = 250 * time.Millisecond // used by the appender: well before coldAfter
)

// sleeper is a File on whose mappings processes can sleep. Without it tailers of
// other processes check every pollMost.
type sleeper interface {
	// SleepOn returns when WakeOn is called for the same place of the same file,
	// when the four bytes at off are not zero, or after d.
	SleepOn(m []byte, off int64, d time.Duration)
	WakeOn(m []byte, off int64)
}

// spinning adapts how long to spin: twice as long after a wait that took no
// longer than spinMost, half as long after any other.
type spinning time.Duration

func (s *spinning) learn(waited time.Duration) {
	if waited <= spinMost {
		*s = min(max(*s, spinning(spinLeast))*2, spinning(spinMost))
	} else {
		*s = max(*s/2, spinning(spinLeast))
	}
}

// poll waits until another process appends.
func (t *Tailer) poll(ctx context.Context, try func() (bool, error)) error {
	began := time.Now()
	if err := t.spinOn(ctx); err != nil {
		return err
	}
	var timer *time.Timer
	waits, checked := backoff.Doubling{Wait: pollFirst, Most: pollMost}, began
	for {
		if ok, err := try(); ok || err != nil {
			t.spin.learn(time.Since(began))
			return err
		}
		if err := t.c.checkLength(); err != nil {
			return t.failed(err)
		}
		if time.Since(checked) >= coldAfter {
			checked = time.Now()
			if err := t.checkReplaced(); err != nil {
				return t.failed(err)
			}
		}
		if time.Since(began) >= coldAfter && t.sleepCold(ctx) {
			if ctx.Err() != nil {
				return t.ended(ctx)
			}
			continue
		}
		if timer == nil {
			timer = time.NewTimer(waits.Next())
			defer timer.Stop()
		} else {
			timer.Reset(waits.Next())
		}
		select {
		case <-timer.C:
		case <-ctx.Done():
			return t.ended(ctx)
		}
	}
}

// spinOn spins and yields until there is an entry, or until yields runs out.
func (t *Tailer) spinOn(ctx context.Context) error {
	for n := range yields + 1 {
		if t.c.s != nil && t.c.m != nil {
			limit := time.Duration(0)
			if n == 0 && runtime.GOMAXPROCS(0) > 1 {
				limit = max(time.Duration(t.spin), spinLeast)
			}
			there, err := t.c.watch(limit)
			if there || err != nil {
				return err
			}
		} else if n > 0 {
			return nil // there is no cycle to watch yet
		}
		if ctx.Err() != nil {
			return t.ended(ctx)
		}
		runtime.Gosched()
	}
	return nil
}

// watch checks the word at the cursor until it is set, at most for limit.
func (c *cursor) watch(limit time.Duration) (there bool, err error) {
	old := debug.SetPanicOnFault(true)
	defer func() {
		debug.SetPanicOnFault(old)
		if r := recover(); r != nil {
			there, err = false, c.fault(r)
		}
	}()
	if uint32(loadWord(c.m, c.off)) != 0 {
		return true, nil
	}
	for began := time.Now(); time.Since(began) < limit; {
		for range 64 {
			if uint32(loadWord(c.m, c.off)) != 0 {
				return true, nil
			}
		}
	}
	return false, nil
}

// sleepCold sleeps until the appender wakes the tailer; it returns false if that is not possible.
func (t *Tailer) sleepCold(ctx context.Context) bool {
	f, ok := t.c.f.(sleeper)
	if !ok || t.c.m == nil || t.withheld() {
		return false
	}
	m, off := t.c.m, t.c.off
	awake, woken := make(chan struct{}), make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(woken)
		for { // the first call may come just before SleepOn
			f.WakeOn(m, off)
			select {
			case <-awake:
				return
			case <-time.After(pollMost):
			}
		}
	})
	f.SleepOn(m, off, coldLook)
	close(awake)
	if !stop() {
		<-woken // the mapping must stay until then
	}
	return true
}

// announce wakes the tailers of other processes that sleep at the end of the
// queue. They do so only after a second without an entry, so announce watches
// for appends only after they have paused for idleBefore, and does not slow down
// frequent ones.
func (q *Queue) announce() {
	wake := make(chan struct{}, 1)
	timer := time.NewTimer(idleBefore)
	defer timer.Stop()
	seen := q.last.Load()
	for {
		select {
		case <-q.quit:
			return
		case <-timer.C:
		}
		if last := q.last.Load(); last != seen {
			seen = last
		} else if !q.announceNext(wake) {
			return
		}
		timer.Reset(idleBefore)
	}
}

// announceNext waits for the next entry and wakes the processes that sleep on
// its place; it returns false when the queue closes.
func (q *Queue) announceNext(wake chan struct{}) bool {
	q.waiting.add(wake)
	defer q.waiting.remove(wake)
	q.w.Lock()
	s, off := q.w.pseg, q.w.poff
	f, m, err := s.acquire(func() (File, []byte, error) { return q.openSegment(s) })
	q.w.Unlock()
	if err != nil {
		q.warn("watch cycle", s.name, err)
		return false
	}
	defer q.release(s)
	if uint32(loadWord(m, off)) == 0 {
		select {
		case <-wake:
		case <-q.quit:
			return false
		}
	}
	f.(sleeper).WakeOn(m, off) // Open starts announce only if the file is a sleeper
	return true
}
