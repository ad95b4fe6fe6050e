package careless

import (
	"context"
	"fmt"
	"hash/crc32"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/devtools/sim"
	"github.com/pawl-go/pawl/pawltest"
)

// rollout says how a team releases its code.
type rollout struct {
	edit     func(*author, step) block
	keepsOld bool // the old releases stay up
	mayStop  bool
	repairs  bool // an operator cancels and redoes some runs
}

// life is one workflow with its releases and its runs.
type life struct {
	*pawltest.World
	rollout
	author
	witness
	codec    pawl.Codec // of the workers; nil for the default
	hosts    []*pawltest.Component
	runs     []*pawl.Future[string]
	repaired map[int]string // by the number of the run
	stopped  map[int]bool
}

const releases = 4

// mostHours bounds the time that the runs need after the last release.
const mostHours = 200

func live(w *pawltest.World, seed uint64, r rollout) *life {
	l := &life{World: w, rollout: r, author: author{Rand: rand.New(rand.NewPCG(seed, 3))}, repaired: map[int]string{}, stopped: map[int]bool{}}
	if seed%5 == 2 {
		l.codec = new(sim.Nonces)
	}
	code := l.program()
	for i := range releases {
		for n := l.IntN(3); n >= 0 && i > 0; n-- {
			code = l.edited(code, func(s step) block { return r.edit(&l.author, s) })
		}
		l.deploy(release{code, &l.witness})
		for range 2 {
			id := fmt.Sprint(len(l.runs))
			l.runs = append(l.runs, order.Start(l.Context(), id, id))
			l.passHour()
			l.meddle()
		}
	}
	if l.mayStop {
		for _, host := range l.hosts[:len(l.hosts)-1] {
			host.Restart()
		}
		l.mayStop = false
	}
	for hours := 0; l.passHour() > 0; hours++ {
		if hours == mostHours {
			l.Fatalf("runs have not ended: %+v", l.Pending())
		}
	}
	return l
}

func (l *life) deploy(r release) {
	if len(l.hosts) > 0 && !l.keepsOld {
		l.hosts[len(l.hosts)-1].Kill()
	}
	config := pawl.Config{App: "pawltest", Version: fmt.Sprint("v", len(l.hosts)+1), Codec: l.codec, Logger: slog.New(slog.DiscardHandler)}
	l.Logf("%s: %v", config.Version, r.code)
	l.hosts = append(l.hosts, l.Component(func(ctx context.Context, url string) (*pawl.App, error) {
		app, err := pawl.Open(ctx, url, config)
		if err != nil {
			return nil, err
		}
		r.register(app)
		return app, app.Start(ctx)
	}))
	if l.keepsOld { // so that each run meets the new code
		l.must(l.Admin().UseRelease(l.Context(), config.Version))
	}
}

// passHour answers half of the open questions, and returns the number of runs that are open an hour later. A question has the same
// answer after a redo, and a race the same winner.
func (l *life) passHour() (open int) {
	for q, err := range l.Admin().Questions(l.Context(), pawl.QuestionQuery{}) {
		l.must(err)
		mood, answers := crc32.ChecksumIEEE([]byte(q.Actor+q.Name)), l.IntN(2) == 0
		if strings.HasSuffix(q.Name, inRace) {
			answers = mood%2 == 0
		}
		if answers {
			_ = pawl.Offer(l.Context(), order.Ref(q.Actor), q.Name, mood%3 > 0) // an earlier answer may have ended the run
		}
	}
	l.Advance(time.Hour + time.Minute)
	for i, run := range l.runs {
		in, err := run.Status(l.Context())
		switch l.must(err); {
		case in.Status == pawl.StatusDone, in.Status == pawl.StatusCanceled && l.repaired[i] == "canceled":
			continue
		case in.Status == pawl.StatusParked && l.mayStop:
			l.stopped[i] = true
		case in.Status == pawl.StatusParked && strings.Contains(in.Why, "a trial replay does not reach the kept step"): // see the package comment
			l.repaired[i] = "asked after a redo"
			l.must(l.Admin().ResumeAccepting(l.Context(), run.ID(), pawl.AcceptNew))
		case in.Status == pawl.StatusParked, in.Status == pawl.StatusFailed:
			l.Fatalf("the run %d (%s) is %s after %q: %s", i, l.repaired[i], in.Status, l.fileOf(fmt.Sprint(i)).begun, in.Why)
		}
		open++
	}
	return open
}

// meddle may crash the engine, and cancel or redo a run. Pawl refuses some of these repairs.
func (l *life) meddle() {
	i := l.IntN(len(l.runs))
	id, begun := l.runs[i].ID(), slices.Clone(l.fileOf(fmt.Sprint(i)).begun)
	switch n := l.IntN(6); {
	case n == 0:
		l.Crash()
	case !l.repairs || l.repaired[i] != "" || begun == nil:
	case n == 1:
		if l.Admin().Cancel(l.Context(), id, "") == nil {
			l.repaired[i] = "canceled"
		}
	case n < 4:
		from := begun[l.IntN(len(begun))]
		plan, err := l.Admin().PlanRedo(l.Context(), id, from)
		if err == nil && l.Admin().Redo(l.Context(), id, from, plan) == nil {
			l.repaired[i] = "redone"
			l.Logf("the run %d is redone from %s", i, from)
		}
	}
}

func (l *life) must(err error) {
	if err != nil {
		l.Fatal(err)
	}
}
