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
	errPaidInSilence  = errors.New("the bank's ledger differs from the cells, and no report says so")
	errLostInSilence  = errors.New("the cells of two wallets differ, and no report says so")
	errWrongOutcome   = errors.New("the books differ from what the client was told, and no report says so")
	errNeedlessReport = errors.New("a payment has a report, although its books are right")
	errParkedByOutage = errors.New("a short outage of Activate has parked a request")
	errTwoInstances   = errors.New("a wallet is activated before its last instance is deactivated")
	errStatement      = errors.New("the log of a wallet differs from its entries")
	errOpen           = errors.New("an invocation does not end")
)

type report struct {
	text              string
	namesLostReminder bool
}

func (l *life) judge(tally map[string]int) error {
	booked, reports := map[string]int{}, map[string][]report{}
	withoutReminder := map[string]bool{} // true until a report says so
	for _, id := range l.Wallets {
		entries := l.entriesOf(id)
		for _, e := range entries {
			booked[e]++
			booked[id+e]++
		}
		if booked[id+opening] != 1 || booked[id+welcome] > 1 {
			l.wrong(errLostState, fmt.Sprint(id, entries))
		} else if booked[id+welcome] == 0 {
			withoutReminder[id] = true
		}
	}
	for _, x := range l.unended() {
		name := l.paymentOf(&x)
		l.note("report of %s: %s", name, x.Why)
		r := report{text: x.Why}
		for id := range withoutReminder {
			if strings.Contains(x.Why, "the writes on wallet/"+id+" (also those of Activate), but not that attempt's reminders") {
				withoutReminder[id], r.namesLostReminder = false, true
			}
		}
		reports[name] = append(reports[name], r)
	}
	for id, isSilent := range withoutReminder {
		if isSilent {
			l.wrong(errLostState, id+" has had no reminder")
		}
	}
	for _, x := range l.Payments {
		verdict := l.judgePayment(x, booked["-"+x.Name], booked["+"+x.Name]+l.wired(x.Name), reports[x.Name])
		l.with(func() { tally[verdict]++ })
	}
	return errors.Join(l.faults...)
}

func (l *life) judgePayment(x payment, debited, paid int, reports []report) (verdict string) {
	outcome, isKnown := l.outcomes.Load(x.Name)
	want := 0
	if outcome == nil && slices.Contains(x.Verbs, debit) {
		want = 1
	}
	var wrong error
	switch {
	case debited != paid && (slices.Contains(x.Verbs, wire) || slices.Contains(x.Verbs, undoableWire)):
		wrong = errPaidInSilence
	case debited != paid:
		wrong = errLostInSilence
	case debited > 1, isKnown && debited != want:
		wrong = errWrongOutcome
	}
	details := fmt.Sprintf("%s %v by %s: debited %d, paid %d, outcome %v", x.Name, x.Verbs, x.Sending, debited, paid, outcome)
	isReportedAsPartial := slices.ContainsFunc(reports, func(r report) bool { return strings.Contains(r.text, "partly_done") && !r.namesLostReminder })
	mayHaveFailed := !isKnown && debited == 1 && slices.Contains(x.Verbs, callBack)
	switch {
	case wrong != nil && reports == nil:
		l.wrong(wrong, details)
	case wrong != nil:
		return "reported"
	case isReportedAsPartial && !mayHaveFailed && !l.kills && !l.cutOff[x.Name]:
		l.wrong(errNeedlessReport, details)
	case isReportedAsPartial:
		return "whole, with a report"
	}
	return "whole"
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
