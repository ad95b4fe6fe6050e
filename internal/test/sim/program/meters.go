package program

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// A meter is a chain of reminders: each tick sets the reminder for the next. One tick of each meter panics on one release.
//
//   - The ticks count in order, and each once.
//   - No tick counts after a method has removed the reminder, also if that tick had panicked before.
//   - A chain that the client has not stopped reaches its end without an operator, unless only the release with the bug is up.

// TendMeters is the verb of the client that starts, reads and stops meters.
const TendMeters Verb = "tend meters"

const (
	meterType       = "meter"
	metersOfProgram = 4
	ticksOfMeter    = 4

	fieldTicks   = "ticks"
	fieldStopped = "stopped"
)

// meterWorld knows which release has the bug of each meter.
type meterWorld struct {
	sync.Mutex
	faulty map[engine.Actor]string // the first release that has received the meter's faulty tick
}

// WithMeters adds meters and their client to a program without a bank, and returns the program.
func WithMeters(p *Program) *Program {
	p.hostEverywhere(Type{Name: meterType})
	p.Clients = append(p.Clients, []Request{{Verb: TendMeters}})
	return p
}

func meterOf(n int) engine.Actor { return engine.Actor{Type: meterType, ID: strconv.Itoa(n)} }

// release names the code of a worker. Without a version each session counts as a release.
func (c *worker) release() string {
	if c.version != "" {
		return c.version
	}
	return fmt.Sprint(c.name, c.Session().Number())
}

// hasBug reports whether a tick panics on a release.
func (m *meterWorld) hasBug(meter engine.Actor, tick int, release string) bool {
	m.Lock()
	defer m.Unlock()
	if meterOf(tick%metersOfProgram) != meter {
		return false
	}
	if m.faulty == nil {
		m.faulty = map[engine.Actor]string{}
	}
	if m.faulty[meter] == "" {
		m.faulty[meter] = release
	}
	return m.faulty[meter] == release
}

// runMeter runs a method of a meter. Its argument is "start", "read", "stop", or the number of a tick.
func (i *instance) runMeter(attempt *dispatch.Attempt, arg string) dispatch.Result {
	w, change := i.c.life.w, engine.ReminderChange{Reminder: engine.Reminder{Actor: i.id, Name: "tick", Method: "run"}}
	tick, _ := strconv.Atoi(arg) // 0 for the start
	switch {
	case arg == "read":
		return dispatch.Result{}
	case arg == "stop":
		i.dirty[fieldStopped], change.Remove = strconv.Itoa(len(i.get(fieldTicks))), true
	case tick > 0 && w.meters.hasBug(i.id, tick, i.c.release()):
		panic(scripted("a typo in tick " + arg))
	case tick > 0:
		i.dirty[fieldTicks] = i.get(fieldTicks) + arg
	}
	if tick == ticksOfMeter {
		return dispatch.Result{}
	}
	change.Payload, change.Due = []byte(strconv.Itoa(tick+1)), time.Now().Add(time.Duration(1+tick)*3*time.Second)
	if err := attempt.Remind(attempt, change); err != nil {
		return again(-1)
	}
	return dispatch.Result{}
}

// tendMeters returns false when the world has ended.
func (a *asking) tendMeters() bool {
	r := rand.New(rand.NewPCG(a.w.p.Seed, 0x3e7e))
	call := func(number, meter int, arg string) bool {
		return a.insist(func(ctx context.Context, c *dispatch.Worker) error {
			_, err := c.Call(ctx, dispatch.Call{To: meterOf(meter), Method: "run", Payload: []byte(arg), Key: fmt.Sprint(arg, number)})
			return err
		})
	}
	for n := range metersOfProgram {
		if !call(n, n, "start") {
			return false
		}
	}
	for n := range 6 {
		if !a.w.delay(someSeconds(r, 12)) || !call(n, r.IntN(metersOfProgram), []string{"read", "read", "stop"}[r.IntN(3)]) {
			return false
		}
	}
	// A firing whose actor was busy with these calls moves a little later. Only a point wakes the schedule.
	return a.w.delay(time.Minute) && a.insist(func(context.Context, *dispatch.Worker) error { return nil })
}

func (c *checker) checkMeters() error {
	if !slices.ContainsFunc(c.p.Types, func(t Type) bool { return t.Name == meterType }) {
		return nil
	}
	var errs []error
	for n := range metersOfProgram {
		errs = append(errs, c.checkMeter(meterOf(n)))
	}
	return errors.Join(errs...)
}

func (c *checker) checkMeter(meter engine.Actor) error {
	fields, err := c.life.checker.Load(context.Background(), meter)
	if err != nil {
		return err
	}
	state := newInstance(nil, meter)
	_ = state.Load(fields) // never fails
	ticks, faulty := state.get(fieldTicks), c.meters.faulty[meter]
	isFixUp := slices.ContainsFunc(c.life.comps, func(host *worker) bool {
		return host.slot < len(c.p.Workers) && !host.gone.Load() && host.release() != faulty
	})
	switch stoppedAt := state.get(fieldStopped); {
	case len(ticks) > ticksOfMeter || ticks != "1234"[:len(ticks)]:
		return fmt.Errorf("meters: %v has the ticks %s", meter, ticks)
	case stoppedAt != "" && stoppedAt != strconv.Itoa(len(ticks)):
		return fmt.Errorf("meters: %v was stopped after %s ticks, and has %d", meter, stoppedAt, len(ticks))
	case stoppedAt != "" && faulty != "":
		c.res.MeterCases = append(c.res.MeterCases, "a chain that is stopped after its bug")
	case stoppedAt != "":
	case len(ticks) == ticksOfMeter:
		c.res.MeterCases = append(c.res.MeterCases, "a chain that another release has resumed")
	case isFixUp:
		return fmt.Errorf("meters: the chain of %v has ended after %d ticks, although another release than %s is up", meter, len(ticks), faulty)
	}
	return nil
}
