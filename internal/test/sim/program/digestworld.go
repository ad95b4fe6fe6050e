package program

import (
	"context"
	"errors"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file has what the digests act on, and their checks. Each violation begins with "digests:".
//
//   - A lock has one holder, and is free at the end. Only its holder works.
//   - No job runs at the end whose id was committed, and an attempt finds that id unless an operator has cleared it.
//   - Each acknowledged note is mailed once, is in a report, or was received by a run that is canceled or can still be redone.
//   - No run that starts after a cancel receives a note from before that cancel.

// DigestCounts says what the digests of a program have met.
type DigestCounts struct {
	DigestLocks    int // that were taken
	StoppedJobs    int // by undos
	Clears         int // counts the jobs that were submitted in place of a lost one
	WithdrawnNotes int // that are reported as not received
	ReplacedNotes  int // that are in the report of a failed run
	StartCounts
	StreamCounts
}

// digestWorld is the outside of the digests.
type digestWorld struct {
	sync.Mutex
	holders map[string]string // the key that holds each lock
	closed  map[string]bool   // the keys whose undos have run
	jobs    map[string]*job   // by id
	notes   map[string]*note  // by value
	runs    []*digestRun      // in the order of their first notes
	cancels []withdrawal
	acked   int // counts the acknowledged notes
	writers int // counts the clients that have sent all their notes

	signups map[uint64]*signup // by the seed in their input
	meddled map[string]bool    // the ids on whose runs the operator has acted
	streams streamWorld
}

// job is work at a provider, which finds a running job by its idempotency key, but stops it only by its id.
type job struct {
	key       string
	polls     int // until it is done
	lost      bool
	stopped   bool
	committed bool // its id is the committed progress of its action
}

func (j *job) runs() bool { return j.polls > 0 && !j.lost && !j.stopped }

type note struct {
	digest     string
	acked      int // its number among the acknowledged notes, from 1
	mailKey    string
	receivedBy *digestRun // the last one
}

type digestRun struct {
	digest     string
	generation uint64
	created    time.Time
}

// withdrawal is the cancel of a digest.
type withdrawal struct {
	digest          string
	notesBefore     int
	began, returned time.Time
	counts          bool // it has succeeded
}

var (
	errJobRuns   = errors.New("the job is still running")
	errJobIsLost = errors.New("the provider has lost the job")
)

func newDigestWorld() *digestWorld {
	return &digestWorld{
		streams: streamWorld{failed: map[string]bool{}, entries: map[string]string{}, done: map[uint64]bool{}},
		holders: map[string]string{}, closed: map[string]bool{}, jobs: map[string]*job{}, notes: map[string]*note{},
		signups: map[uint64]*signup{}, meddled: map[string]bool{},
	}
}

func (w *world) takesLock(d *digest, key string) {
	x := w.digests
	x.Lock()
	defer x.Unlock()
	switch holder := x.holders[d.name]; {
	case x.closed[key], holder == key:
	case holder != "":
		w.fail("digests: %v takes the lock %s, which the key %s still holds", d.attempt.Self(), d.name, holder)
	default:
		w.note("%v takes the lock %s with the key %s", d.attempt.Self(), d.name, key)
		x.holders[d.name] = key
		w.res.DigestLocks++
	}
}

// freesLock closes a key, so that a late attempt takes no lock.
func (w *world) freesLock(name, key string) {
	x := w.digests
	x.Lock()
	defer x.Unlock()
	if x.closed[key] = true; x.holders[name] == key {
		w.note("the lock %s is freed", name)
		delete(x.holders, name)
	}
}

func (w *world) mails(d *digest, key string, notes []string) {
	x := w.digests
	x.Lock()
	defer x.Unlock()
	w.note("%v mails %v with the key %s", d.attempt.Self(), notes, key)
	if x.holders[d.name] == "" && d.counts() {
		w.fail("digests: %v mails without its lock", d.attempt.Self())
	}
	for _, value := range notes {
		if n := x.notes[value]; n.mailKey == "" {
			n.mailKey = key
		} else if n.mailKey != key {
			w.fail("digests: the note %s is mailed twice", value)
		}
	}
}

// submitsJob returns the id of the job of a key. The provider loses a third of the first jobs.
func (w *world) submitsJob(d *digest, key string) string {
	x := w.digests
	x.Lock()
	defer x.Unlock()
	id := key
	for x.jobs[id] != nil && x.jobs[id].lost {
		id += "+"
	}
	if luck := crc32.ChecksumIEEE([]byte(id)); x.jobs[id] == nil {
		x.jobs[id] = &job{key: key, polls: 2 + int(luck%4), lost: id == key && luck%3 == 0}
		w.note("%v submits the job %s: %+v", d.attempt.Self(), id, *x.jobs[id])
	} else if x.jobs[id].committed && d.counts() {
		w.fail("digests: %v does not find the job %s, which it has committed", d.attempt.Self(), id)
	}
	if id != key {
		w.res.Clears++
	}
	return id
}

func (w *world) commitsJob(id string) {
	w.digests.Lock()
	defer w.digests.Unlock()
	w.digests.jobs[id].committed = true
}

func (w *world) pollsJob(id string) error {
	w.digests.Lock()
	defer w.digests.Unlock()
	j := w.digests.jobs[id]
	if j.lost {
		return errJobIsLost
	}
	if j.polls--; j.polls > 0 {
		return errJobRuns
	}
	return nil
}

func (w *world) stopsJob(id string) {
	w.digests.Lock()
	defer w.digests.Unlock()
	if j := w.digests.jobs[id]; j != nil && j.runs() {
		j.stopped = true
		w.res.StoppedJobs++
	}
}

func (w *world) hasLostJob(id string) bool {
	w.digests.Lock()
	defer w.digests.Unlock()
	j := w.digests.jobs[id]
	return j != nil && j.lost
}

func (w *world) receivesNotes(r *engine.Request, notes []string) {
	x := w.digests
	x.Lock()
	defer x.Unlock()
	i := slices.IndexFunc(x.runs, func(run *digestRun) bool { return run.digest == r.Actor.ID && run.generation == r.Generation })
	if i < 0 {
		i, x.runs = len(x.runs), append(x.runs, &digestRun{r.Actor.ID, r.Generation, r.Created})
		w.note("the run %d of %v receives %v", r.Generation, r.Actor, notes)
	}
	run := x.runs[i]
	for _, value := range notes {
		n := x.notes[value]
		n.receivedBy = run
		for _, c := range x.cancels {
			if c.counts && c.digest == n.digest && n.acked != 0 && n.acked <= c.notesBefore && run.created.After(c.returned) {
				w.fail("digests: the note %s from before a cancel reaches a run that has started after that cancel", value)
			}
		}
	}
}

// checkDigests is called when all digests have ended.
func (c *checker) checkDigests() error {
	x := c.digests
	if len(x.notes)+len(x.signups) == 0 {
		return nil
	}
	unused, replaced, err := c.reportsOfDigests()
	if err == nil && c.p.Streams {
		err = c.checkStreams()
	}
	x.Lock()
	defer x.Unlock()
	for _, name := range slices.Sorted(maps.Keys(x.holders)) {
		c.wrong("digests: the lock %s is held at the end", name)
	}
	c.checkSignups(unused)
	for id, j := range x.jobs {
		if j.committed && j.runs() {
			c.wrong("digests: the job %s is still running at the end", id)
		}
	}
	for value, n := range x.notes {
		switch {
		case unused[value] && n.mailKey != "":
			c.wrong("digests: the note %s is mailed, and is reported as not received", value)
		case unused[value] && !c.p.BriefKeep && !slices.ContainsFunc(x.cancels, func(w withdrawal) bool { return w.digest == n.digest }):
			c.wrong("digests: the note %s is reported, and nobody has canceled its digest", value)
		case unused[value]:
			c.res.WithdrawnNotes++
		case n.mailKey != "", n.acked == 0:
		case strings.Contains(replaced, value):
			c.res.ReplacedNotes++
		case n.receivedBy == nil:
			c.wrong("digests: the note %s is acknowledged, and is neither received nor reported", value)
		case !c.needsNoReport(n.receivedBy):
			c.wrong("digests: the note %s is not mailed, and the next run has replaced its run without a report", value)
		}
	}
	return err
}

// needsNoReport reports whether a run that has not mailed its notes may have been canceled, has lapsed, or is the last one.
func (c *checker) needsNoReport(run *digestRun) bool {
	x := c.digests
	next := slices.IndexFunc(x.runs, func(r *digestRun) bool { return r.digest == run.digest && r.generation > run.generation })
	return next < 0 || c.p.BriefKeep || slices.ContainsFunc(x.cancels, func(w withdrawal) bool {
		return w.digest == run.digest && !w.returned.Before(run.created) && !w.began.After(x.runs[next].created)
	})
}

// reportsOfDigests returns the notes that no run has received, and the inputs of the other reports.
func (c *checker) reportsOfDigests() (unused map[string]bool, others string, _ error) {
	unused = map[string]bool{}
	for in, err := range c.life.checker.Operator().Invocations(context.Background(), engine.Query{Type: digestType}) {
		switch {
		case err != nil:
			return nil, "", err
		case reportsEvent(in.Request):
			unused[string(in.Request.Payload)] = true
		case in.Request.IsReport():
			text, err := c.life.checker.valuesIn(in.Request.Payload)
			if others += text; err != nil {
				return nil, "", err
			}
		}
	}
	return unused, others, nil
}
