package program

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/live"
)

// The runs of subscriptions write to their logs, and clients follow them. Each violation begins with "streams:".
//
//   - A reader gets the entries of one run, in order and without a hole. Two readers never get different entries at one position.
//   - No entry comes twice unless an operator has redone the run, and none comes from a failed attempt of an action.
//   - A reader that reaches the end has all that the run has appended, and shows no preview.
//   - A preview is the beginning of the text of one attempt.
//   - A run that has lost its id has left no log.

// Follow is the verb of a client that follows the runs of subscriptions.
const Follow Verb = "follow"

const (
	stepSpeak = "speak"
	spoken    = "one two three "
	entryOpen = "open"
	entrySaid = "said"
	entryDone = "done"
)

// StreamCounts says what the readers of a program have met.
type StreamCounts struct{ WholeLogs, Previews, Resets, ReplacedLogs int }

// streamWorld is guarded by the digestWorld.
type streamWorld struct {
	tries   int
	failed  map[string]bool   // the entries of failed attempts
	entries map[string]string // that readers have got, by the run's seed and the position
	done    map[uint64]bool   // the runs, by seed, that have made a step behind their last entry
}

// WithStreams lets the subscriptions of a program write to their logs, and adds two readers. It returns the program.
func WithStreams(p *Program) *Program {
	p.Streams, p.Clients = true, append(p.Clients, []Request{{Verb: Follow}}, []Request{{Verb: Follow}})
	return p
}

// stream appends from the code and from an action. The action fails at first in some runs, and a sleep leads to a replay.
func (d *digest) stream() error {
	err := d.attempt.AppendToLog(d.attempt, fmt.Append(nil, d.seed, " ", entryOpen))
	if err == nil {
		err = d.speak()
	}
	if err == nil && d.seed%3 == 0 {
		err = d.sleep("pause", 2*time.Second)
	}
	if err == nil {
		err = d.attempt.AppendToLog(d.attempt, fmt.Append(nil, d.seed, " ", entryDone))
	}
	return err
}

func (d *digest) speak() error {
	action, err := d.attempt.NewAction(stepSpeak, nil, nil)
	if err == nil {
		action.Declared = dispatch.ReadStep
		err = action.Begin(d.attempt)
	}
	if err != nil || action.Kept != nil {
		return err
	}
	defer action.Close()
	for {
		entry, fails := d.w.beginsToSpeak(d.seed)
		if err := action.AppendToLog(action.Turn(), []byte(entry)); err != nil {
			return err
		}
		for word := range strings.SplitAfterSeq(spoken, " ") {
			if err := errors.Join(action.PreviewInRun(action.Turn(), word), d.w.linger(d.attempt, 200*time.Millisecond)); err != nil {
				return err
			}
		}
		if !fails {
			return action.End(&engine.Outcome{})
		}
		if o, err := action.Failed(d.attempt, fate.Ending{Kind: fate.Unknown}, &engine.Failure{Message: "broken off"}); o != nil || err != nil {
			return err
		}
	}
}

func (w *world) beginsToSpeak(seed uint64) (entry string, fails bool) {
	w.digests.Lock()
	defer w.digests.Unlock()
	x := &w.digests.streams
	x.tries++
	entry = fmt.Sprint(seed, " ", entrySaid, " ", x.tries)
	x.failed[entry] = x.tries%3 == 0
	return entry, x.failed[entry]
}

// reading is what a reader shows of one run.
type reading struct {
	run       engine.Actor
	cursor    string
	seed      uint64
	entries   []string // the kinds
	preview   string
	hasMissed bool
	hasEnded  bool
}

// follow reads one run after the other, with a new connection every few seconds, until the other clients have ended.
func (a *asking) follow() bool {
	r := rand.New(rand.NewPCG(a.w.p.Seed, uint64(a.slot)))
	for a.w.delay(someSeconds(r, 1)) {
		id, goesOn := a.w.someSubscription(r)
		if !goesOn {
			return true
		}
		x := &reading{run: engine.Actor{Type: digestType, ID: id}, hasEnded: id == ""}
		for n := 0; n < 20 && !x.hasEnded; n++ {
			if !a.insist(func(ctx context.Context, c *dispatch.Worker) error {
				return a.w.read(ctx, c, x, time.Second+someSeconds(r, 3))
			}) {
				return false
			}
		}
	}
	return false
}

func (w *world) someSubscription(r *rand.Rand) (id string, goesOn bool) {
	x := w.digests
	x.Lock()
	defer x.Unlock()
	ids := []string{""}
	for _, s := range x.signups {
		ids = append(ids, s.id)
	}
	slices.Sort(ids)
	return ids[r.IntN(len(ids))], x.writers < w.p.noteSenders()
}

// read is one connection of a reader.
func (w *world) read(ctx context.Context, c *dispatch.Worker, x *reading, lasts time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, lasts)
	defer cancel()
	f, err := new(live.Hub).Follow(c, x.run, engine.RunLog, x.cursor)
	if err != nil {
		return err
	}
	defer f.Close()
	for !x.hasEnded {
		updates, err := f.Next(ctx)
		switch {
		case errors.Is(err, engine.ErrNotFound) && x.cursor == "":
			x.hasEnded = true
		case errors.Is(err, context.DeadlineExceeded):
			return nil
		case err != nil:
			return err
		}
		for i := range updates {
			w.shows(x, &updates[i])
		}
	}
	return nil
}

func (w *world) shows(x *reading, u *live.Update) {
	w.digests.Lock()
	defer w.digests.Unlock()
	w.note("a reader of %v gets %s at %s: %s%s", x.run, u.Kind, u.Cursor, u.Value, u.Text)
	switch x.cursor = u.Cursor; u.Kind {
	case live.Entry:
		w.showsEntry(x, u)
	case live.Preview:
		if x.preview += u.Text; !strings.HasPrefix(spoken, x.preview) {
			w.fail("streams: a reader of %v shows the preview %q", x.run, x.preview)
		}
		w.res.Previews++
	case live.Reset:
		x.preview = ""
		w.res.Resets++
	case live.Gap:
		x.hasMissed = true
		w.res.ReplacedLogs++
	case live.End:
		w.showsEnd(x)
	}
}

func (w *world) showsEntry(x *reading, u *live.Update) {
	s, entry := &w.digests.streams, string(u.Value)
	words := strings.Fields(entry)
	seed, _ := strconv.ParseUint(words[0], 10, 64)
	place := fmt.Sprint(seed, " ", u.Position)
	switch known, isKnown := s.entries[place]; {
	case x.entries != nil && seed != x.seed:
		w.fail("streams: a reader of the run %d of %v gets the entry %q of another run", x.seed, x.run, entry)
	case int(u.Position) != len(x.entries)+1:
		w.fail("streams: a reader of %v gets the position %d behind %q", x.run, u.Position, x.entries)
	case isKnown && known != entry:
		w.fail("streams: the position %d of %v has had the entry %q, and now has %q", u.Position, x.run, known, entry)
	case s.failed[entry]:
		w.fail("streams: %v has the entry %q of a failed attempt", x.run, entry)
	case slices.Contains(x.entries, words[1]) && !w.digests.meddled[x.run.ID]:
		w.fail("streams: %v has the entry %q behind %q", x.run, entry, x.entries)
	}
	x.seed, x.entries, s.entries[place] = seed, append(x.entries, words[1]), entry
}

func (w *world) showsEnd(x *reading) {
	isWhole := slices.Contains(x.entries, entryOpen) && slices.Contains(x.entries, entrySaid) && slices.Contains(x.entries, entryDone)
	switch x.hasEnded = true; {
	case x.preview != "":
		w.fail("streams: a reader of %v shows the preview %q at the end", x.run, x.preview)
	case isWhole:
		w.res.WholeLogs++
	case !x.hasMissed && w.digests.streams.done[x.seed] && !w.digests.meddled[x.run.ID]:
		w.fail("streams: the log of the run %d of %v ends behind %q", x.seed, x.run, x.entries)
	}
}

// checkStreams looks for logs without a run.
func (c *checker) checkStreams() error {
	s, ctx := c.life.checker, context.Background()
	if c.p.BriefKeep {
		c.delay(10 * briefKeep) // the last run may have ended just now
	}
	for _, signup := range c.digests.signups {
		run := engine.Actor{Type: digestType, ID: signup.id}
		if _, err := s.Operator().Invocation(ctx, s.Origin().RunID(run)); !c.p.BriefKeep && !errors.Is(err, engine.ErrNotFound) {
			continue
		}
		entries, err := s.Scan(ctx, run, engine.RunLog, "", 1)
		if err != nil {
			return err
		}
		if len(entries) > 0 {
			c.wrong("streams: %v has no run, and still has a log", run)
		}
	}
	return nil
}
