package explore

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/internal/server/lines"
)

const (
	maxSteps = 200_000                   // of one run
	horizon  = 10 * 365 * 24 * time.Hour // of virtual time in one run
	// restartTime passes at each death. Without it, a retry would see the clock of its first attempt.
	restartTime = time.Second
)

// world is one run of the scenario.
type world struct {
	app       *application
	schedule  schedule
	start     time.Time
	rests     bool
	outbox    *outbox // or nil
	keyPrefix string  // see dispatch.NewKeyPrefix

	disk           *memdisk.Disk
	life           *life
	hello          *lines.Message // of the application
	story          story
	points, deaths int
	cancelPoints   []int           // the points at which a cancel is possible
	started        map[string]bool // the invocations that the scenario has started, until their cancel
	answers        answers
	mistakes       mistakes

	fromApp, toApp []*lines.Message // not passed on yet
	parties        parties
	alarms         map[int64]time.Time // the ends of requests to advance
	delays         map[int64]int64     // the runs of those requests that actions have sent
	mayHaveRows    bool                // code of the application has run since the last look at the outbox
	passed         bool                // the scenario has ended without an error
}

// run returns the reason for which the run has failed.
func (w *world) run() error {
	time.Sleep(time.Until(w.start))
	w.disk, w.alarms, w.delays = memdisk.NewLarge(1), map[int64]time.Time{}, map[int64]int64{}
	w.story, w.started, w.answers = newStory(), map[string]bool{}, newAnswers()
	defer func() {
		if w.life != nil {
			w.life.close()
		}
		time.Sleep(time.Second) // the time of a bubble stops at its end, and a waiting action has a short timer that nothing interrupts
	}()
	if err := w.outbox.begin(); err != nil {
		return err
	}
	err := w.boot("scenario")
	for steps := 0; err == nil; steps++ {
		for _, m := range w.life.take() {
			w.noteStart(m)
			w.toApp = append(w.toApp, m)
		}
		switch {
		case w.mistakes.first.Load() != nil:
			return errors.New(*w.mistakes.first.Load())
		case w.mistakes.parks.Swap(false):
			err = w.life.held()
		case steps == maxSteps && !w.app.unbounded || time.Since(w.start) >= horizon:
			w.story.waiting(w.parties)
			w.story.doubts = w.life.doubts()
			return errors.New("the scenario does not end: it waits for something that never happens")
		case w.parties.eager():
			err = w.listen()
		case len(w.fromApp) > 0:
			err = w.pass()
		case len(w.toApp) > 0:
			err = w.deliver()
		case w.parties.rest(w.app.awaited, false):
		case w.parties.busy():
			err = w.listen()
		case w.mayHaveRows:
			w.mayHaveRows, err = false, w.relay(false)
		case w.passed:
			losses, _ := w.schedule.tally(loss, refusal)
			return w.parkedAtEnd(losses > 0)
		default:
			w.sleep()
		}
	}
	return err
}

// boot opens the engine, and has the application connect to it.
func (w *world) boot(op string) (err error) {
	if w.life, err = newLife(w.disk, w.rests, w.onReplay(), slog.New(&w.mistakes)); err != nil {
		return err
	}
	// The application repeats its requests, but not its verdict.
	w.fromApp, w.toApp = slices.DeleteFunc(w.fromApp, func(m *lines.Message) bool { return m.Op != "verdict" }), nil
	w.parties = newParties(!w.passed && len(w.fromApp) == 0)
	w.app.Send(&lines.Message{Op: op, Body: lines.Body{At: time.Now()}})
	hello, err := w.app.until("hello", func(m *lines.Message) {
		if m.Op == "verdict" {
			w.heard(m)
		}
	})
	if err != nil {
		return err
	}
	w.hello = hello
	w.life.give(hello)
	return nil
}

func (w *world) heard(m *lines.Message) {
	if _, ofDeadAction := w.delays[m.N]; ofDeadAction { // the application repeats it after a death
		return
	}
	if m.Op == "outbox_row" {
		w.announceRow(m)
		return
	}
	if !w.noteDelay(m) {
		w.parties.sent(m)
	}
	w.fromApp, w.mayHaveRows = append(w.fromApp, m), w.outbox.mayGetRows()
}

// listen waits for code of the application that is running.
func (w *world) listen() error {
	m, err := w.app.next()
	if errors.Is(err, errSilent) {
		for _, run := range w.parties.silent() {
			w.story.add(run, "neither ends nor waits for Pawl", "")
		}
	}
	if m == nil {
		w.parties.rest(w.app.awaited, true)
		w.parties.stall()
		return err
	}
	w.heard(m)
	return w.sync()
}

// sync collects the messages that the application can send without waiting.
func (w *world) sync() error {
	w.app.Send(&lines.Message{Op: "ping"})
	_, err := w.app.until("pong", w.heard)
	return err
}

// pass gives the next message of the application to the engine. The process may die before
// the end of a method or an action is recorded, and after anything has been recorded.
func (w *world) pass() error {
	m := w.fromApp[0]
	w.fromApp = w.fromApp[1:]
	if err := w.relayBefore(m); err != nil {
		return err
	}
	switch m.Op {
	case "verdict":
		if w.passed = m.Error == nil; !w.passed {
			w.story.add(0, "fails", m.Where)
			w.story.doubts, w.story.parked = w.life.doubts(), w.parkedAtEnd(true)
			return errors.New(m.Error.Message)
		}
		return nil
	case "hello": // it has further types
		w.hello = m
		w.life.give(m)
		return nil
	case "advance":
		if _, repeated := w.alarms[m.N]; !repeated {
			w.alarms[m.N] = time.Now().Add(m.Within.Duration())
		}
		return w.pointInDelay(m)
	case "end":
		if w.story.restsForReplay(m.Run) { // that is no point, so the replays add no schedule
			w.life.give(m)
			return nil
		}
		w.dropAfter(m)
	}
	repeated, root := w.story.sent(m), w.cancellable(m.Run)
	if m.Op == "end" || m.Op == "acted" {
		if died, err := w.point(root, "before that is recorded"); died || err != nil {
			return err
		}
	}
	w.life.give(w.loseAtPoint(m))
	if repeated || !slices.Contains(recordedOps, m.Op) && (w.story.attempts[m.Run] == nil || !slices.Contains(recordedInWorkflows, m.Op)) {
		return nil
	}
	_, err := w.point(root, "just after that is recorded")
	return err
}

// recordedOps are the ops of the application after which the process may die.
var recordedOps = []string{"end", "call", "start", "act", "acted", "progress", "ask", "answer", "defer", "stop", "request"}

// recordedInWorkflows are the further ops that the engine records at once for a workflow's run.
var recordedInWorkflows = []string{"sleep", "wait", "began", "close", "reply", "tell", "append", "offer", "publish", "schedule", "unschedule", "subscribe", "unsubscribe"}

// point counts a point of an invocation, and does what the schedule has for it.
func (w *world) point(root engine.ID, when string) (died bool, err error) {
	err = w.cancelAtPoint(root, when)
	if w.points++; err != nil || !w.schedule.has(death, w.points) {
		return false, err
	}
	return true, w.die(when)
}

func (w *world) die(when string) error {
	w.deaths++
	w.story.died(when)
	for n := range w.delays {
		delete(w.alarms, n)
	}
	w.disk = w.disk.Kill()
	w.life.close()
	time.Sleep(restartTime)
	return w.boot("died")
}

// deliver gives the next message of the engine to the application.
func (w *world) deliver() error {
	m := w.toApp[0]
	w.toApp = w.toApp[1:]
	if m.Op == "bye" && m.Error != nil {
		return fmt.Errorf("the engine refuses the application: %s", m.Error.Message)
	}
	if m = w.refuseAttempt(m); m == nil {
		return nil
	}
	delete(w.alarms, m.N)
	if m.At = time.Now(); m.Op == "run" {
		m.Owner, m.Prefix = w.keyPrefix, w.keyPrefix
	}
	w.story.received(m)
	w.parties.received(m)
	w.app.Send(m)
	if w.parties.eager() {
		return nil // listen follows
	}
	return w.sync()
}

// ring answers the requests to advance whose time has come, and reports whether there are any.
func (w *world) ring() bool {
	for _, n := range slices.Sorted(maps.Keys(w.alarms)) {
		if !w.alarms[n].After(time.Now()) {
			w.toApp = append(w.toApp, &lines.Message{Op: "done", N: n})
		}
	}
	return len(w.toApp) > 0
}

// sleep lets virtual time pass until the engine has a message, or an alarm is due.
func (w *world) sleep() {
	if w.ring() {
		return
	}
	d := horizon
	for _, at := range w.alarms {
		d = min(d, time.Until(at))
	}
	select {
	case <-w.life.wake:
	case <-time.After(d):
	}
}
