package wallets

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"
)

// outside is the world around Pawl. It outlives each process.
type outside struct {
	tick time.Duration

	mu       sync.Mutex
	wires    map[string]string // the entry of each key that stands
	ids      map[string]string // the payment of each key and of each invocation, by which an operator reads a report
	quotes   int
	happened map[string]bool // the failures that do not come again
	stalls   map[string]chan struct{}
	downTill time.Time // of the service that each Activate needs
	faults   []error
	log      []string
}

func newOutside(tick time.Duration) *outside {
	return &outside{
		tick: tick, wires: map[string]string{}, ids: map[string]string{}, happened: map[string]bool{}, stalls: map[string]chan struct{}{},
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
func (o *outside) wire(ctx context.Context, key, entry string) error {
	o.with(func() { o.wires[key], o.ids[key] = cmp.Or(o.wires[key], entry), paymentIn(entry) }) // a repeated key pays its first entry
	o.note("%s is wired with %s", entry, key)
	return o.pass(ctx, 2)
}

// paymentIn returns the name of the payment in an entry, which is followed by its fee.
func paymentIn(entry string) string {
	name, _, _ := strings.Cut(entry, " ")
	return name
}

func (o *outside) refund(key string) {
	o.with(func() { delete(o.wires, key) })
	o.note("%s is refunded", key)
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
