package program

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file checks the recorded state at the end of a run.

// checker has read all logs.
type checker struct {
	*world
	stamps map[string]*stamp // by key
	where  map[string]engine.Actor
	fired  map[string]int // firings, by cause and script
	errs   []error

	failures     map[engine.ID]*engine.Failure // of the invocations that have ended with one
	listed       map[engine.Actor]bool         // the actors of all invocations
	failed, done map[string]bool               // the ids of those, and of the others
}

func (w *world) check() error {
	w.awaitReports()
	if err := w.nothingLeft(); err != nil {
		return err
	}
	c := &checker{world: w, stamps: map[string]*stamp{}, where: map[string]engine.Actor{}, fired: map[string]int{}}
	for _, a := range w.p.Actors {
		if err := c.read(a); err != nil {
			return fmt.Errorf("read %v: %w", a, err)
		}
	}
	if err := c.readOutcomes(); err != nil {
		return err
	}
	for who, a := range w.answers {
		c.answered(who, a.script, a.value, a.failed)
	}
	for _, t := range w.told {
		c.ran("a client", t, 1)
	}
	for key, s := range c.stamps {
		c.step(key, s)
	}
	w.lots.update(func() { c.res.LotCounts = w.lots.counts })
	if err := errors.Join(c.checkDesks(), c.checkDigests(), c.checkFees(), c.checkMeters(), c.checkBaskets(), w.unlessLeaderEnds(w.checkEndedRuns())); err != nil {
		return err
	}
	if err := c.checkOrders(); err != nil {
		return err
	}
	c.checkCauses()
	c.checkTurns()
	if w.p.Bank || w.p.Shards > 0 {
		var err error
		if w.res.seen, err = c.visible(); err != nil {
			return err
		}
	}
	if w.p.Bank {
		c.checkBooks()
		c.checkWrites()
		c.checkReleases()
		c.errs = append(c.errs, c.checkEvents())
		c.errs = append(c.errs, w.state())
		c.errs = slices.DeleteFunc(c.errs, func(err error) bool { return err == nil })
	}
	slices.SortFunc(c.errs, func(x, y error) int { return strings.Compare(x.Error(), y.Error()) })
	return errors.Join(c.errs...)
}

func (c *checker) wrong(format string, args ...any) {
	c.errs = append(c.errs, fmt.Errorf(format, args...))
}

// nothingLeft: the flow has drained, and nothing was given up.
func (w *world) nothingLeft() error {
	st, err := w.life.checker.Operator().Stats(context.Background())
	if err != nil {
		return err
	}
	if left := w.life.pending(); st.InFlow+st.Scheduled+st.Reminders > 0 || left != "" && w.p.Ordered && !w.p.Bank {
		return fmt.Errorf("left: %d pending, %d scheduled, %d reminders: %s", st.InFlow, st.Scheduled, st.Reminders, left)
	}
	return nil
}

// read reads the state of an actor: all that a step has written is there or
// nothing.
func (c *checker) read(a engine.Actor) error {
	ctx := context.Background()
	fields, err := c.life.checker.Load(ctx, a)
	if err != nil {
		return err
	}
	state := map[string]string{}
	for _, x := range fields {
		state[x.Field] = string(x.Value)
	}
	lines := strings.Split(state[fieldLog], "\n")
	lines = lines[:len(lines)-1]
	if n, _ := strconv.Atoi(state[fieldCount]); n != len(lines) {
		c.wrong("%v: the log has %d lines, the count is %d", a, len(lines), n)
	}
	marks, err := c.life.checker.Scan(ctx, a, fieldMarks, "", 1<<20)
	if err != nil {
		return err
	}
	for _, line := range lines {
		s := &stamp{}
		if err := json.Unmarshal([]byte(line), s); err != nil {
			return err
		}
		c.stamp(a, s, state[fieldEarly])
		if !slices.ContainsFunc(marks, func(m engine.Field) bool { return m.Entry == s.Key }) {
			c.wrong("%v: step %s has no mark", a, s.Key)
		}
	}
	if err := c.readJournal(a); err != nil {
		return err
	}
	for _, m := range marks {
		if s := c.stamps[m.Entry]; s == nil || c.where[m.Entry] != a {
			c.wrong("%v: a mark of step %s, which is not in the log", a, m.Entry)
		}
	}
	return nil
}

// readJournal checks that a step which counts has its entry in the journal of its actor, if it appends.
func (c *checker) readJournal(a engine.Actor) error {
	entries, err := c.life.checker.Scan(context.Background(), a, fieldJournal, "", 1<<20)
	for key, s := range c.stamps {
		appends := slices.ContainsFunc(c.p.Scripts[s.Script].Acts, func(a Act) bool { return a.Verb == Append })
		if c.where[key] == a && appends != slices.ContainsFunc(entries, func(x engine.Field) bool { return x.Entry == key }) {
			c.wrong("%v: step %s appends: %v, and its entry says otherwise", a, key, appends)
		}
	}
	return err
}

// stamp takes a line of a log: no step is there twice.
func (c *checker) stamp(a engine.Actor, s *stamp, early string) {
	at, twice := c.where[s.Key]
	if twice {
		c.wrong("step %s (script %d) counts twice: on %v and on %v", s.Key, s.Script, at, a)
	}
	c.stamps[s.Key], c.where[s.Key] = s, a
	if slices.Contains(c.purged[a], s.Key) || slices.Contains(c.purged[a], string(payload(s.Script, s.Cause))) {
		c.wrong("step %s (script %d) was purged with %v, and came back", s.Key, s.Script, a)
	}
	if want := c.actorOf(s.Script); want != a {
		c.wrong("step %s of script %d is on %v, not on %v", s.Key, s.Script, a, want)
	}
	got := 0
	for line := range strings.Lines(early) {
		if line == fmt.Sprintf("%s#%d\n", s.Key, s.Attempt) {
			got++
		}
	}
	if got != s.Early {
		c.wrong("step %s on %v: %d early writes of the attempt that counts, %d are there", s.Key, a, s.Early, got)
	}
	if s.Cause != "" && !twice {
		c.fired[s.Cause+" "+strconv.Itoa(s.Script)]++
	}
}

// answered checks an answer against the recorded state.
func (c *checker) answered(who string, script int, value, failure string) {
	switch s := c.stamps[value]; {
	case failure != "":
		if key, ok := strings.CutPrefix(failure, "failed "); ok && c.stamps[key] != nil {
			c.wrong("%s was answered %q, and that step is recorded", who, failure)
		}
	case c.p.fails(script):
		c.wrong("%s was answered %q, and script %d fails", who, value, script)
	case s == nil && c.wiped(value, c.p.last(script)):
	case s == nil:
		c.wrong("%s was answered by step %q of script %d, of which nothing is recorded", who, value, script)
	case s.Script != c.p.last(script):
		c.wrong("%s asked for script %d and was answered by step %s of script %d, not of %d", who, script, value, s.Script, c.p.last(script))
	}
}

// wiped reports whether an operator has purged the actor of a script: completed steps may
// be missing there.
func (c *checker) wiped(step string, script int) bool {
	_, purged := c.purged[c.actorOf(script)]
	return c.exempt(purgedState, step, purged)
}

// last is the script that answers for one, at the end of its tail calls.
func (p *Program) last(script int) int {
	for p.Scripts[script].tails() {
		script = p.Scripts[script].Next
	}
	return script
}

// ran checks that a tell or a tail call is not lost: its step has completed, or its invocation has failed for a reason.
func (c *checker) ran(who string, t told, step int) {
	key := fmt.Sprintf("%s/%d", t.ID, step)
	v, fails := c.invocations[t.ID], c.p.stepFails(t.Script)
	switch {
	case c.stamps[key] != nil:
		if fails {
			c.wrong("%s has sent %s (script %d), which fails, and it is recorded", who, key, t.Script)
		}
	case v != nil && (c.failed[t.ID] || v.parked) && c.mayFail(v, t.Script):
	case !c.wiped(key, t.Script):
		c.wrong("%s has sent %s (script %d), which is lost: it is not recorded, and listed as failed: %v", who, key, t.Script, c.failed[t.ID])
	}
}

// mayFail reports whether an invocation has a reason to end with an error at a script.
func (c *checker) mayFail(v *invocation, script int) bool {
	if c.p.Bank { // the books check the errors of code that has run
		why, _ := v.stopped()
		return v.began || why != "" || v.overruled || v.origin != nil
	}
	return c.p.stepFails(script) || c.isOverruled(script) || !c.p.Ordered // the last for a deadlock
}

// step checks the stamp of a completed step against its callees, its tells and the next
// step.
func (c *checker) step(key string, s *stamp) {
	who := "step " + key
	for _, x := range s.Calls {
		c.answered(who, x.Script, x.Value, x.Failed)
	}
	for _, t := range s.Told {
		c.ran(who, t, 1)
	}
	for _, script := range s.Set {
		least, most := 1, 1
		if c.p.stepFails(script) {
			least, most = 0, 0
		}
		got := c.fired[key+" "+strconv.Itoa(script)]
		if got == 0 && c.firingHasEnded(key, script) {
			least = 0
		}
		if got > most || got < least && !c.wiped(key, script) {
			c.wrong("%s set a reminder of script %d, which was run %d times, want %d to %d", who, script, got, least, most)
		}
	}
	if sc := &c.p.Scripts[s.Script]; sc.tails() {
		id, step, _ := strings.Cut(key, "/")
		n, _ := strconv.Atoi(step)
		c.ran(who, told{id, sc.Next}, n+1)
	}
}

// firingHasEnded reports whether the reminder that a step has set has a reason to leave no stamp.
func (c *checker) firingHasEnded(cause string, script int) bool {
	if c.p.inWorkflow(script) { // the run may have another cause
		return c.listed[c.actorOf(script)]
	}
	began := slices.ContainsFunc(c.begun, func(r *run) bool { return r.stamp.Cause == cause && r.stamp.Script == script })
	return c.isOverruled(script) || began && !c.p.Ordered
}
