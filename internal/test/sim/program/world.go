package program

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/devtools/sim"
	"github.com/pawl-go/pawl/internal/spec/check"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Result is the result of a run.
type Result struct {
	Relocks     int // counts the locks that runs have taken again
	Resumptions int // counts the attempts that have begun with saved progress
	Redos       int // counts the runs that an operator has redone
	Choices     int // counts the questions about undeclared steps that an operator has answered
	Holds       int // counts the locks that were taken with a Finally
	Renewals    int // counts the delegates that have run again after their error

	Relayed int // counts the messages on the bus

	Err      error // the first violation, or nil
	Steps    int   // of the schedule
	Failures int   // that happened
	Lives    int   // of the process
	// Points are the points in the order in which they were passed, with their
	// steps, and the failures between them, if they were asked for (Record).
	Points []string
	Trace  []trace.Event // of all lives
	// Log has the log of the processes of a program with Leaders that has failed. Go's scheduler orders the events of one instant there,
	// so another run of the seed may not fail.
	Log string

	Replies  int // counts the requests that have received a reply of their run
	Batched  int // counts the events that desks have received together with others
	NextRuns int // counts the runs of desks that have followed another run

	RepeatedStarts int // counts the redos that start a parcel again
	HeldResults    int // counts the results that desks have received from runs which the engine has forgotten otherwise

	RequestEnds map[string]bool // has "reply" and the code of each error with which a request of an order has ended
	DigestCounts
	LotCounts

	TurnCases  []string // names the cases that runs which take turns have met
	MeterCases []string // names the cases that chains of reminders have met

	ErasureCases []string // names the cases that the erasure of a customer has met

	LocalReads int // counts the reads of new keys that have taken no time

	FailedQueries int // counts the panics that were planted in queries
	Rehearsed     int // counts the replays of rehearsals

	Met           map[Change]int // counts the runs that have come to a build with each edit from another build
	Stops         int            // counts the runs that a deployment has found parked for a difference
	Returns       int            // counts the runs that have gone to the older of two releases
	FeeCases      []string       // has the StartKind of each fee that has met a build without its field, and the ends of dropped starts
	Moves         int            // counts the runs that a roll-back has found in memory
	AfterRollBack int            // counts the runs that were started after a roll-back

	EarlyMoves       int // counts the attempts that have begun elsewhere while their last worker still drained
	RepeatedByDrains int // counts the actions that a drain has repeated

	Restores int // counts the backups that were restored into new servers, or after a loss
	NewKeys  int // counts the actions that have run again after the end of Keep
	SameKeys int // counts the actions that have run again after a loss

	Exempted map[Exemption]int // counts the invocations that have needed each

	seen []string // see checker.visible
}

// world is a program being run.
type world struct {
	resends int // counts the requests of runs that the plans of redos have shown as repeated

	parcels   parcels
	deskRedos int // counts the redos of desks that an operator has begun

	warehouse warehouse
	turns     turnWorld

	journals journals
	events   events
	digests  *digestWorld
	fees     feeWorld
	meters   meterWorld
	baskets  basketWorld
	lots     lotWorld
	progress map[string]*progress // by the invocation and the key of an action

	p        *Program
	disk     *sim.Disk
	servers  []*servers // with Leaders, in place of the disk: those of each shard
	since    time.Time  // older invocations are those of an earlier time of the program
	life     *life
	pick     *rand.Rand // draws the schedule
	choose   *rand.Rand // draws the targets of troubles
	began    time.Time
	record   bool
	noting   sync.Mutex // guards res.Points, res.Exempted and exempted
	exempted map[exemptedSubject]bool
	trace    *trace.Memory
	traced   *trace.Life
	res      *Result

	failures []Failure          // still to come
	due      []due              // the pending consequences of failures
	moments  []Moment           // still to come, the next one first
	resumed  map[engine.ID]bool // by an operator
	names    int
	paused   []engine.Actor // by an operator

	nextRehearsal int // the step of the schedule
	rollout       int // the index of the present one
	rollBack      rollBack
	viewedAt      int // the step of the schedule at the last look at the views
	views         int // counts the looks at that step

	mu        sync.Mutex
	wrong     error
	busy      map[engine.Actor]*run     // whose code runs there
	running   map[*run]struct{}         // attempts that have begun, and not ended
	begun     []*run                    // all attempts
	edited    map[engine.Actor]bool     // an operator has written their state
	clients   int                       // still at it
	changed   chan struct{}             // closed when a worker has joined, or a life has ended
	answers   map[string]answer         // by client and number of its request
	dropped   map[engine.ID]engine.Info // see everListed
	told      []told                    // by clients, acknowledged
	full      bool                      // the disk
	filled    bool                      // it was, at any time
	overruled map[int]bool              // see isOverruled
	purged    map[engine.Actor][]string // by an operator: the steps and firings that were not to come any more

	present       map[*dispatch.Attempt]*presence // the attempts whose code has not returned
	endedAttempts map[string]endedAttempt         // by key

	// The rest is for programs with a bank.
	bank           bank
	holds          map[string]*hold              // by key
	recoversAt     time.Time                     // see cutOffInCluster
	hostsChangedAt time.Time                     // when a worker has last joined or ended
	invocations    map[string]*invocation        // by id
	runs           map[int]int                   // counts the invocations of each script that have names of their own
	happened       map[string]int                // see run.happens
	lastAttempt    map[string]time.Time          // of each key
	tokens         map[engine.Actor]string       // the greatest token of an attempt
	offered        map[string]bool               // by invocation and question: its offer is committed
	reported       map[string]bool               // the keys and delegates that Pawl has reported to operators
	deferring      map[engine.Actor]*invocation  // the invocation whose deferred method is next on the actor
	cleaning       map[*dispatch.Attempt]*worker // the running attempts that clean up
	locks          map[string]bool               // whether a step holds its lock, once it has taken it
	lockKeys       map[string]bool
	sleeps         map[string]time.Time // the earliest end of each sleep, by place
	readings       int                  // counts the calls of methodRead
	resumedCalls   []*invocation        // made once, in the order of their resumes
	webhooks       int                  // counts the troubles Webhook, and the replies
}

// answer is how a request of a client ended.
type answer struct {
	script int
	value  string // the key of the step that answered
	failed string
}

// Run runs a program in a bubble of its own. t only fails if the bubble does
// not end, which no program makes it do.
func Run(t *testing.T, p *Program) *Result { return runProgram(t, p, false) }

// Record is Run, with the points in the result.
func Record(t *testing.T, p *Program) *Result { return runProgram(t, p, true) }

func runProgram(t *testing.T, p *Program, record bool) *Result {
	res := &Result{Exempted: map[Exemption]int{}, Met: map[Change]int{}}
	inBubble(t, p, record, res)
	if _, err := check.Events(asInAFile(res.Trace), check.Options{Settled: res.Err == nil && res.Exempted[untracedRestore] == 0}); err != nil {
		res.Err = errors.Join(res.Err, err)
	}
	return res
}

// asInAFile yields events as the reader of a trace file gets them, so that an event which that reader refuses fails the run.
func asInAFile(events []trace.Event) iter.Seq2[trace.Event, error] {
	return func(yield func(trace.Event, error) bool) {
		var line []byte
		for i := range events {
			line = events[i].Append(line[:0])
			if !yield(trace.Parse(line)) {
				return
			}
		}
	}
}

func inBubble(t *testing.T, p *Program, record bool, res *Result) {
	defer func() {
		if v := recover(); v != nil {
			res.Err = errors.Join(res.Err, fmt.Errorf("the bubble does not end: %v", v))
		}
	}()
	synctest.Test(t, func(*testing.T) {
		w := newWorld(p, res)
		w.record = record
		w.traced = w.trace.Life()
		res.Err = w.runToEnd()
		if res.Trace = w.trace.Events(); res.Err == nil && p.Lapses {
			res.Err = w.runAfterKeep()
		}
		if res.Err == nil {
			res.Err = w.checkChunks()
		}
	})
}

// runToEnd runs the program, checks it, and ends its processes.
func (w *world) runToEnd() error {
	if w.p.Leaders {
		return w.runCluster()
	}
	err := w.run()
	if w.life != nil {
		err = errors.Join(err, w.life.end())
	}
	return err
}

func newWorld(p *Program, res *Result) *world {
	w := &world{
		p: p, disk: sim.NewDisk(p.Seed), pick: rand.New(rand.NewPCG(p.Seed, 1)), res: res,
		failures: p.Failures, changed: make(chan struct{}),
		answers: map[string]answer{}, purged: map[engine.Actor][]string{}, trace: &trace.Memory{},
		choose: rand.New(rand.NewPCG(p.Seed, 2)), began: time.Now(), resumed: map[engine.ID]bool{},
		exempted: map[exemptedSubject]bool{}, overruled: map[int]bool{}, edited: map[engine.Actor]bool{},
		holds:       map[string]*hold{},
		digests:     newDigestWorld(),
		bank:        bank{seed: p.Seed, mayHang: p.Seed%4 == 3 && !p.Calm, charges: map[string]*charge{}, requests: map[string]int{}},
		invocations: map[string]*invocation{}, runs: map[int]int{}, happened: map[string]int{}, lastAttempt: map[string]time.Time{},
		locks: map[string]bool{}, lockKeys: map[string]bool{},
		sleeps:  map[string]time.Time{},
		offered: map[string]bool{}, reported: map[string]bool{}, deferring: map[engine.Actor]*invocation{}, cleaning: map[*dispatch.Attempt]*worker{},
	}
	w.busy, w.running = map[engine.Actor]*run{}, map[*run]struct{}{}
	w.present, w.endedAttempts = map[*dispatch.Attempt]*presence{}, map[string]endedAttempt{}
	if w.bank.firstKeys = map[string]string{}; p.Leaders {
		w.servers = newShards(p.Seed, p.Shards)
	}
	return w
}

var quiet = slog.New(slog.DiscardHandler)

// run is the life of the world, on the goroutine that schedules.
func (w *world) run() error {
	if err := w.begin(); err != nil {
		return err
	}
	if w.schedules(w.p.Moments...); w.p.DeskOperator {
		w.schedules(Moment{At: attendEvery, do: w.attendDesks})
	}
	w.clients = len(w.p.Clients)
	for i := range w.p.Clients {
		go w.client(i)
	}
	err := w.schedule()
	if err == nil {
		err = w.deployRest()
	}
	if err == nil {
		err = w.redoAtEnd()
	}
	if err == nil {
		err = w.resumeAll(w.schedule)
	}
	if err == nil {
		err = w.fetchReplies(w.schedule)
	}
	if err == nil && w.p.LastCrash {
		if err = w.reopen("all has drained", 0, w.disk.Crash); err == nil {
			err = w.schedule()
		}
	}
	if err == nil {
		err = w.probePlaces(w.schedule)
	}
	if err == nil {
		err = w.check()
	}
	if err != nil {
		w.giveUp(err)
	}
	return err
}

// resumeAll has an operator resume each parked invocation once and then skip it, until only reports are parked.
func (w *world) resumeAll(drain func() error) (err error) {
	for acted := w.p.Bank; acted && err == nil; {
		resumed := len(w.resumed)
		err = w.resume(-1)
		if acted = resumed < len(w.resumed); !acted && err == nil {
			acted, err = w.skipAll()
		}
		if redos := w.res.Redos; err == nil {
			err = drain()
			acted = acted || redos < w.res.Redos // a late redo may park a run again
		}
	}
	return err
}

// fail notes a violation. Only the first is kept.
func (w *world) fail(format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.failLocked(format, args...)
}

func (w *world) failLocked(format string, args ...any) {
	if w.wrong == nil {
		w.wrong = fmt.Errorf(format, args...)
		w.change()
	}
}

func (w *world) giveUp(err error) { w.fail("given up: %w", err) }

// change wakes the clients that wait for a worker. mu is held.
func (w *world) change() {
	close(w.changed)
	w.changed = make(chan struct{})
}

// state returns the first violation so far.
func (w *world) state() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.wrong
}

// reopen lets the process die, and begins the next life after some time. Die ends the disk, and returns the next one.
func (w *world) reopen(where string, down time.Duration, die func() *sim.Disk) error {
	w.note("the process dies: %s", where)
	w.due = nil
	old := w.life
	next := die()
	w.mu.Lock()
	w.disk, w.full = next, false
	w.mu.Unlock()
	for _, c := range old.comps {
		w.isGone(c)
	}
	if err := old.end(); err != nil {
		return err
	}
	for _, a := range w.paused {
		w.later(0, fmt.Sprintf("%v goes on", a), w.unpause)
	}
	if down > 0 {
		time.Sleep(down)
	}
	return w.begin()
}

// begin begins a life: it opens the engine, and every worker joins.
func (w *world) begin() error {
	w.mu.Lock()
	w.busy, w.running = map[engine.Actor]*run{}, map[*run]struct{}{}
	w.mu.Unlock()
	l := &life{w: w, gates: &sim.Gates{}, checker: whole{w: w}}
	l.at = l.gates.At
	w.res.Lives++
	o := sim.Options{Options: programOptions, Durability: w.p.Durability}
	if w.traced != nil {
		o.Trace = w.traced
	}
	if w.p.Bank {
		o.Settings = []string{"retain=" + mostTime.String()}
	}
	if w.p.Forgets {
		o.Settings = []string{"retain=0s", "keys=0s", "history=0s"}
	}
	if w.p.Declares { // a run that takes its lock again and again outgrows the usual file of 32 KiB
		o.Settings = append(o.Settings, "cycle=64KiB")
	}
	if w.p.Ahead {
		w.disk.ReadAhead()
	}
	if w.p.Cramped {
		w.disk.BoundRuns(1)
	}
	if w.p.Pages {
		o.Settings = append(o.Settings, "in_memory=1")
	}
	if w.p.Bank && !w.p.Calm || w.p.LateSweeps {
		w.disk.DelaySweeps(sweepDelay)
	}
	if w.p.LateSweeps {
		w.disk.DamageSweeps(7)
	}
	eng, err := sim.Open(w.disk, o)
	if err != nil {
		return fmt.Errorf("open in life %d: %w", w.res.Lives, err)
	}
	l.inner, l.eng = eng, sim.Watch(eng, l.gates.At)
	w.mu.Lock()
	w.life = l
	w.mu.Unlock()
	if err := w.ageJournal(eng); err != nil {
		return fmt.Errorf("age the journal in life %d: %w", w.res.Lives, err)
	}
	if err := w.ageWorkflows(eng); err != nil {
		return fmt.Errorf("age the workflows in life %d: %w", w.res.Lives, err)
	}
	if l.checker.Session, err = eng.Join(context.Background(), engine.Worker{Name: "checker"}, nil); err != nil {
		return fmt.Errorf("join in life %d: %w", w.res.Lives, err)
	}
	for slot := range len(w.p.Workers) + len(w.p.Clients) {
		if err := l.join(slot); err != nil {
			return err
		}
		synctest.Wait() // the sweep may resume a firing for the new worker, and must not race with the next join
	}
	return nil
}

func (w *world) actorOf(script int) engine.Actor { return w.p.Actors[w.p.Scripts[script].Actor] }

// sweepDelay is the time by which the engine's work in the background lags behind, as on a busy machine.
const sweepDelay = 3100 * time.Millisecond
