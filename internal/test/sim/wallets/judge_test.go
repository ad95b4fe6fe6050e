package wallets

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/pawltest"
)

var (
	programs = flag.Int("programs", 40, "how many programs to run")
	from     = flag.Uint64("from", 1, "the seed of the first of them")
)

// conditions says what a program meets.
type conditions struct {
	kills bool
}

var (
	errLostState      = errors.New("a wallet has not exactly one opening balance and one reminder")
	errUnequalBooks   = errors.New("what a payment has debited differs from what it has paid")
	errWrongOutcome   = errors.New("the books differ from what the client was told")
	errNeedlessStop   = errors.New("a payment that follows the guide has stopped")
	errPartlyDone     = errors.New("a payment is reported as partly done")
	errParkedByOutage = errors.New("a short outage of Activate has parked a request")
	errTwoInstances   = errors.New("a wallet is activated before its last instance is deactivated")
	errStatement      = errors.New("the log of a wallet differs from its entries")
	errOpen           = errors.New("an invocation does not end")
)

func (l *life) judge(tally map[string]int) error {
	debited, paid, booked := map[string][]string{}, map[string][]string{}, map[string]int{}
	for _, id := range l.Wallets {
		entries := l.entriesOf(id)
		for _, e := range entries {
			booked[e]++
			booked[id+e]++
			if side := map[byte]map[string][]string{'-': debited, '+': paid}[e[0]]; side != nil {
				side[paymentIn(e[1:])] = append(side[paymentIn(e[1:])], e[1:])
			}
		}
		if booked[id+opening] != 1 || booked[id+welcome] != 1 {
			l.wrong(errLostState, fmt.Sprint(id, entries))
		}
	}
	l.with(func() {
		for _, entry := range l.wires {
			paid[paymentIn(entry)] = append(paid[paymentIn(entry)], entry)
		}
	})
	for _, x := range l.unended() {
		if strings.Contains(x.Why, "partly_done") {
			l.wrong(errPartlyDone, x.Why)
		}
	}
	for x := range l.all {
		if n := len(debited[x.Name]); slices.Contains(x.Verbs, shares) && (booked[firstShare+x.Name] != n || booked[secondShare+x.Name] != n) {
			l.wrong(errUnequalBooks, "the shares of "+x.Name)
		}
		l.judgePayment(x, debited[x.Name], paid[x.Name])
		tally["payments"]++
		tally["stops"] += l.stops[x.Name]
	}
	return errors.Join(l.faults...)
}

func (l *life) judgePayment(x payment, debited, paid []string) {
	outcome, isKnown := l.outcomes.Load(x.Name)
	if x.Sending == byRun && x.Interruption == operatorCancel { // that cancel replaces the outcome of a run whose call has ended well
		isKnown = false
	}
	want := 0
	if outcome == nil && slices.Contains(x.Verbs, debit) {
		want = 1
	}
	details := fmt.Sprintf("%s %v by %s: debited %q, paid %q, outcome %v", x.Name, x.Verbs, x.Sending, debited, paid, outcome)
	switch {
	case !slices.Equal(debited, paid):
		l.wrong(errUnequalBooks, details)
	case len(debited) > 1, isKnown && len(debited) != want:
		l.wrong(errWrongOutcome, details)
	case l.stops[x.Name] > 0 && !l.mayStop(x):
		l.wrong(errNeedlessStop, details)
	}
}

func (l *life) explain(err error) error {
	if text, _ := json.Marshal(l.program); err != nil && *programs == 1 {
		return fmt.Errorf("%w\n%s\n%s", err, text, strings.Join(l.log, "\n"))
	}
	return err
}

func (c conditions) simulate(t *testing.T, seed uint64, tally map[string]int) (err error) {
	pawltest.Run(t, func(w *pawltest.World) {
		l := &life{
			TB: w, outside: newOutside(100 * time.Millisecond), program: randomProgram(seed), conditions: c, random: rand.New(rand.NewPCG(seed, 2)),
			ctx: w.Context(), admin: w.Admin(), crash: w.Crash, launch: func(open opener) worker { return w.Component(open) },
		}
		l.live()
		err = l.explain(l.judge(tally))
	}, pawltest.Seed(seed), pawltest.KeepInstances())
	return err
}

func (c conditions) test(t *testing.T) {
	t.Parallel()
	tally := map[string]int{}
	for seed := *from; seed < *from+uint64(*programs); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			if err := c.simulate(t, seed, tally); err != nil {
				t.Errorf("seed %d: %v", seed, err)
			}
		})
	}
	t.Logf("the payments of %d programs: %v", *programs, tally)
}

func TestCalm(t *testing.T)   { conditions{}.test(t) }
func TestKilled(t *testing.T) { conditions{kills: true}.test(t) }
