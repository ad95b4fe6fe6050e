package wallets

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// outside is the world around Pawl. It outlives each process.
type outside struct {
	tick time.Duration

	mu       sync.Mutex
	wires    map[string]string // the payment of each key that stands
	ids      map[string]string // the payment of each key and of each invocation, by which an operator reads a report
	cutOff   map[string]bool   // the payments with a wire whose answer was not awaited
	happened map[string]bool   // the failures that do not come again
	stalls   map[string]chan struct{}
	downTill time.Time // of the service that each Activate needs
	faults   []error
	log      []string
}

func newOutside(tick time.Duration) *outside {
	return &outside{
		tick: tick, wires: map[string]string{}, ids: map[string]string{}, cutOff: map[string]bool{}, happened: map[string]bool{}, stalls: map[string]chan struct{}{},
	}
}

func (o *outside) with(f func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	f()
}

func (o *outside) note(format string, args ...any) {
	o.with(func() { o.log = append(o.log, time.Now().Format("15:04:05.000 ")+fmt.Sprintf(format, args...)) })
}

func (o *outside) wrong(kind error, what any) {
	o.with(func() { o.faults = append(o.faults, fmt.Errorf("%w: %v", kind, what)) })
}

// pass lets some ticks pass, unless ctx ends first.
func (o *outside) pass(ctx context.Context, ticks int) error {
	select {
	case <-time.After(time.Duration(ticks) * o.tick):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// wire lands at once, and answers later.
func (o *outside) wire(ctx context.Context, key, payment string) error {
	o.with(func() { o.wires[key], o.ids[key] = payment, payment })
	o.note("%s is wired with %s", payment, key)
	err := o.pass(ctx, 2)
	o.with(func() { o.cutOff[payment] = o.cutOff[payment] || err != nil })
	return err
}

func (o *outside) refund(key string) {
	o.with(func() { delete(o.wires, key) })
	o.note("%s is refunded", key)
}

func (o *outside) wired(payment string) (n int) {
	o.with(func() {
		for _, p := range o.wires {
			if p == payment {
				n++
			}
		}
	})
	return n
}

// isFirst reports whether a statement comes for the first time.
func (o *outside) isFirst(statement string) (first bool) {
	o.with(func() { first, o.happened[statement] = !o.happened[statement], true })
	return first
}

// stalled has a value when a payment stalls.
func (o *outside) stalled(payment string) (signal chan struct{}) {
	o.with(func() {
		if o.stalls[payment] == nil {
			o.stalls[payment] = make(chan struct{}, 1)
		}
		signal = o.stalls[payment]
	})
	return signal
}

const stallTicks = 20

func (o *outside) stall(ctx context.Context, payment string) error {
	select {
	case o.stalled(payment) <- struct{}{}:
	default:
	}
	return o.pass(ctx, stallTicks)
}

var errDown = errors.New("the service for the rates is down")

func (o *outside) rates() (err error) {
	o.with(func() {
		if time.Now().Before(o.downTill) {
			err = errDown
		}
	})
	return err
}
