package unattended

import (
	"errors"
	"flag"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

var (
	programs = flag.Int("programs", 12, "how many programs to run")
	from     = flag.Uint64("from", 1, "the seed of the first of them")
)

// withFewAttempts makes days of virtual time cheap.
var withFewAttempts = declarations{pawl.Backoff{Timeout: asTaught.policy.Timeout, First: time.Second, Max: 5 * time.Hour}, true}

var (
	unattended = days{declarations: asTaught, trouble: 20 * time.Hour}
	settled    = days{declarations: withFewAttempts, trouble: 5 * 24 * time.Hour, hasOperator: true}
)

var errPaidTwice, errStopped, errOtherEnd = errors.New("something is paid twice"), errors.New("something is left open"), errors.New("the twins differ")

// judge compares the life of a program with that of its calm twin.
func (d days) judge(t *testing.T, seed uint64) (*life, error) {
	calm, l := days{declarations: d.declarations}.live(t, seed), d.live(t, seed)
	var fault error
	if len(slices.Compact(slices.Clone(l.end.Ledger))) < len(l.end.Ledger) {
		fault = errPaidTwice
	} else if !reflect.DeepEqual(calm.end, l.end) {
		fault = errOtherEnd
	}
	if calm.open != nil || l.open != nil {
		fault = errors.Join(fault, errStopped)
	}
	if fault == nil {
		return l, nil
	}
	return l, fmt.Errorf("seed %d: %w\n calm: %+v\n twin: %+v\n open: %q\n%s", seed, fault, calm.end, l.end, slices.Concat(calm.open, l.open), l.timeline)
}

func (d days) test(t *testing.T) {
	t.Parallel()
	var effects, settlements int
	for i := range uint64(*programs) {
		t.Run(fmt.Sprint(*from+i), func(t *testing.T) {
			l, err := d.judge(t, *from+i)
			if err != nil {
				t.Error(err)
			}
			effects, settlements = effects+len(l.end.Ledger), settlements+l.settlements
		})
	}
	t.Logf("%d programs: %d effects, %d settlements", *programs, effects, settlements)
}

func TestUnattended(t *testing.T) { unattended.test(t) }
func TestSettled(t *testing.T)    { settled.test(t) }

func TestRareSeeds(t *testing.T) {
	for seed, fault := range map[uint64]string{
		125: "a restart loses the error of a resumed call",
		274: "a restart loses the value of a resumed call",
		155: "a resume renews the refused call of another branch",
		250: "a call gets no_host while no worker is up",
		499: "a resume after a bug renews a refused call",
	} {
		if _, err := settled.judge(t, seed); err != nil {
			t.Errorf("%s: %v", fault, err)
		}
	}
}

// shows fails the test unless one of the first programs has a fault.
func (d days) shows(t *testing.T, want error) {
	t.Helper()
	for seed := uint64(1); seed <= 200; seed++ {
		if _, err := d.judge(t, seed); errors.Is(err, want) {
			return
		}
	}
	t.Errorf("with %+v no program shows that %v", d, want)
}

func TestControls(t *testing.T) {
	fewAttempts, plainRefusals, eternalKeys := unattended, unattended, settled
	fewAttempts.policy.Attempts = 10
	fewAttempts.shows(t, errStopped)
	plainRefusals.holdsForKey = false
	plainRefusals.shows(t, errOtherEnd)
	eternalKeys.policy.KeyLife = 1000 * keyMemory
	eternalKeys.shows(t, errPaidTwice)
}
