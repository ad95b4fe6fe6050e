package unkind

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/pawltest"
)

var (
	programs = flag.Int("programs", 30, "how many programs to run")
	from     = flag.Uint64("from", 1, "the seed of the first of them")
)

// world says what a program declares, and what it meets.
type world struct {
	declarations
	kills, losesReplies bool
}

var (
	slow   = world{declarations: asTaught}
	killed = world{declarations: asTaught, kills: true}
	silent = world{declarations: asTaught, kills: true, losesReplies: true}
)

var (
	errPostedTwice    = errors.New("a post stands twice")
	errUnknown        = errors.New("an effect stands without its run's knowledge or a report")
	errOvertaken      = errors.New("a charge is not refunded")
	errSentTwice      = errors.New("a request that has had its answer is sent again")
	errNeedlessDoubt  = errors.New("an action is in doubt although each request has had its answer")
	errNeedlessEnd    = errors.New("the order has failed with the cancel of a branch, whose cause is repaired")
	errOverlap        = errors.New("a child that has lost a wait for any still works while its parent goes on")
	errNeedlessReport = errors.New("an interrupted RepeatStep is reported, although no cleanup follows it")
	errOpen           = errors.New("an invocation does not end")
)

var interruptedMirror = regexp.MustCompile(`"mirror[^"]*" may have (happened|taken effect)`)

func (l *life) judge(program block) {
	p, reports, isDone := l.partners, "", l.info(l.run.ID()).Status == engine.StatusDone
	for _, x := range l.Pending() {
		if in := l.info(x.ID); in.Request.IsReport() {
			reports += in.Outcome.Failure.Message
			l.did("report", in.Outcome.Failure.Message)
		} else {
			p.wrong(errOpen, x.Actor+": "+x.Why)
		}
	}
	if in := l.info(l.run.ID()); in.Status == engine.StatusFailed && strings.Contains(in.Outcome.Failure.Message, "context canceled") {
		p.wrong(errNeedlessEnd, in.Why)
	}
	cleansUp := false
	if program.all(func(x step) { cleansUp = cleansUp || x.Verb == cleanUp }); !cleansUp && interruptedMirror.MatchString(reports) {
		p.wrong(errNeedlessReport, reports)
	}
	for _, e := range p.effects {
		l.tally["effect"]++
		isLeft := e.OfOrder && !isDone
		switch {
		case p.sent[e.key] > 1 && !p.kills:
			p.wrong(errSentTwice, e.What)
		case e.isUndone:
		case (isLeft || !p.known[e.key] && !p.known[e.What]) && !strings.Contains(reports, e.key):
			p.wrong(errUnknown, e.What+" "+e.key)
		case isLeft && !p.losesReplies:
			p.wrong(errOvertaken, e.What)
		}
	}
}

func (w world) live(t *testing.T, seed uint64, tally map[string]int) error {
	l, program := &life{partners: newPartners(w, seed), random: rand.New(rand.NewPCG(seed, 3)), tally: map[string]int{}}, randomProgram(seed)
	pawltest.Run(t, func(w *pawltest.World) {
		l.World = w
		l.pass(program)
		l.judge(program)
	}, pawltest.Seed(seed))
	for act, n := range l.tally {
		tally[act] += n
	}
	err := errors.Join(l.partners.faults...)
	if text, _ := json.Marshal(program); err != nil && *programs == 1 {
		return fmt.Errorf("%w\n%s\n%s", err, text, strings.Join(l.partners.log, "\n"))
	}
	return err
}

func (w world) test(t *testing.T) {
	t.Parallel()
	tally := map[string]int{}
	for seed := *from; seed < *from+uint64(*programs); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			if err := w.live(t, seed, tally); err != nil {
				t.Errorf("seed %d: %v", seed, err)
			}
		})
	}
	t.Logf("%d programs: %v", *programs, tally)
}

func TestSlow(t *testing.T)   { slow.test(t) }
func TestKilled(t *testing.T) { killed.test(t) }
func TestSilent(t *testing.T) { silent.test(t) }

// shows fails the test unless one of the first programs has a fault.
func (w world) shows(t *testing.T, want error) {
	t.Helper()
	for seed := uint64(1); seed <= 200; seed++ {
		if errors.Is(w.live(t, seed, map[string]int{}), want) {
			return
		}
	}
	t.Errorf("no program shows that %v", want)
}

func TestControls(t *testing.T) {
	oneAttempt, plainErrors := killed, slow
	oneAttempt.atMostOnce = pawl.Backoff{Attempts: 1}
	oneAttempt.shows(t, errPostedTwice)
	plainErrors.notDone = pawl.Retry
	plainErrors.shows(t, errNeedlessDoubt)
}
