package replay

import (
	"math"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Run is the replay of one attempt, and the trail that the attempt adds.
type Run struct {
	// Mutant is a deliberate fault, for package internal/spec/workflow.
	Mutant Mutant
	// Hurries is true in a dry pass that parks no run, and so does not wait long for threads.
	Hurries bool
	// Version is that of the code; empty if it states none.
	Version string
	// NewerReleases has the versions that are known to be newer.
	NewerReleases []string

	trail   []*event // of the earlier attempts, in order
	cursor  int      // the place of the first event that the replay has not passed
	lastDue int      // the place behind the last event that counts for catchingUp
	clock   int64    // in Unix milliseconds
	flags   runFlags
	patches map[string]*patch

	refusals []*event // of added steps; they must not become final under code that lacks those steps

	undos    []engine.ID        // that must end before the code runs, since they take back what it will repeat
	allUndos map[engine.ID]bool // that are or were among undos

	page          []byte // the entries that are on no page yet
	pages         int
	decisive      bool // another attempt might decide an entry of the page otherwise, so no action may begin before it is recorded
	insertsBefore int  // the number of the last entry inserts

	acceptance
	readings
	rewinds
	annotations
	proof
	owners
	exactness
	rounds
	agentRuns
	receipts
	records
	ends
}

// runFlags are recorded facts about a whole run.
type runFlags uint8

const (
	unordered        runFlags = 1 << iota // the code has used threads that do not take turns, so its steps come in any order
	reported                              // operators know of a borrowed record
	cleansUpBranches                      // canceled branches run their clean-ups, which a trail of release 0.7 lacks
	_                                     // reserved: stored trails have this bit
)

// Mutant is a rule that is left out on purpose.
type Mutant uint8

// The mutants.
const (
	EndsInAnyOrder Mutant = iota + 1
	AddedStepsEndLate
	InputsIgnored
	LoansUnsettled
	OpenStepsRunAtOnce
	PatchTurnsAnywhere
)

// Load reads the trail of a run. Page returns the note with an id, or nil. After an error the run has an empty trail.
func Load(page func(engine.ID) *engine.Outcome) (*Run, error) {
	l := loader{Run: &Run{exactness: exactness{withdrawnFrom: nowhere}}}
	for ; ; l.pages++ {
		o := page(PageID(l.pages))
		if o == nil {
			break
		}
		if l.readPage(o.Value); l.bad {
			return &Run{}, ErrTrail
		}
	}
	l.trail = make([]*event, 0, len(l.events))
	l.arrange(l.appended)
	l.findRounds()
	for _, s := range l.steps[l.settledSteps:] {
		s.isAdded = true
	}
	l.atFrontier = l.Fresh()
	return l.Run, nil
}

type loader struct {
	*Run
	reader
	events   []*event // by their numbers
	appended []*event // that were not inserted
	redoneAt int64    // the time of the latest redo so far, or 0
	// settledSteps counts the steps up to the last appended event. A replay has added the others, and has not come to its frontier.
	settledSteps int

	passableCleanUps map[*Step]bool // that are waived or have yet to run again, so the code may come to a later step first

	entries    int // counts them
	doubtfulTo int // the last entry that has withdrawn one of the events arranged so far
}

func (l *loader) readPage(page []byte) {
	for l.rest = page; len(l.rest) > 0; {
		l.entries++
		l.readEntry()
	}
}

func (l *loader) readEntry() {
	switch l.number() {
	case tagBegins:
		s := l.newRecord(Kind(l.below(len(kinds))), l.text(), l.input())
		s.begin, s.release = &event{step: s, time: l.redoneAt}, l.writer
		l.add(s.begin)
	case tagAwaitsUndo:
		l.readAwaitedUndo()
	case tagStartsRun:
		l.step().run = l.id()
	case tagRedoneAt:
		l.redoneAt = int64(l.number())
	case tagRedoes:
		l.readRedo()
	case tagBeginsAgain:
		l.readBeginAgain()
	case tagEnds:
		l.readEnd()
	case tagInserts:
		l.insertsBefore = l.below(len(l.events) + 1)
	case tagRenews:
		s, wait := l.step(), l.below(math.MaxInt32)
		l.withdraw(withdrawnWith(s.recordedEnd(wait)))
		s.forgetEnd(wait)
	case tagMarks:
		l.readMarks()
	case tagRepeats:
		l.readRepeat()
	case tagRebinds:
		l.readRebind()
	case tagPatches:
		l.readPatch(l.text(), l.below(math.MaxInt32))
	case tagStarts:
		l.clock = int64(l.number())
	case tagFlags:
		l.flags |= runFlags(l.number())
	case tagReceives:
		l.noteReceipt(l.id(), l.number() != 0)
	case tagAccepts:
		l.accepts, l.covers = Acceptance(l.number()), nil
	default:
		l.rest, l.bad = nil, true
	}
}

func (l *loader) step() *Step {
	if n := l.below(len(l.steps)); !l.bad {
		return l.steps[n]
	}
	return &Step{}
}

func (l *loader) readRebind() {
	s := l.step()
	if s.marks&spent != 0 {
		s.beganAgainAfter = len(l.events)
		s.hasUnknownRound = s.hasUnknownRound || l.hidesRoundOf(s)
	}
	s.rebind(l.input(), l.writer)
	l.noteIfPassable(s)
}

func (l *loader) readEnd() {
	e := &event{step: l.step(), wait: l.below(math.MaxInt32), time: int64(l.number()), end: &End{How: How(l.below(int(Unrecorded)))}}
	if e.end.isRefusal() {
		e.end.Refusal = l.id()
		for len(l.rest) > 0 && l.rest[0] == tagAlso {
			l.rest = l.rest[1:]
			e.end.Also = append(e.end.Also, l.id())
		}
	} else if e.end.How == Failed {
		e.end.Failure = engine.Fail(engine.Code(l.text()), l.text())
	} else if len(l.rest) > 0 && l.rest[0] == tagTimedOut {
		e.end.TimedOut, l.rest = true, l.rest[1:]
	}
	e.step.forgetEnd(e.wait)
	e.step.refusedInPlace = l.insertsBefore != 0 && e.end.isRefusal()
	e.step.ends = append(e.step.ends, e)
	l.add(e)
}

func (l *loader) add(e *event) {
	if l.events = append(l.events, e); e.end == nil {
		e.step.hasUnknownRound = l.hidesRoundOf(e.step)
		e.step.sightings = sightings{seen: sighting{l.entries, e}}
	}
	if e.number = len(l.events); l.insertsBefore == 0 {
		l.appended, l.settledSteps = append(l.appended, e), len(l.steps)
		return
	}
	next := l.events[l.insertsBefore-1]
	next.before = append(next.before, e)
}

// arrange adds events to the trail, each behind those that were inserted before it.
func (l *loader) arrange(events []*event) {
	for _, e := range events {
		l.arrange(e.before)
		l.doubtfulTo = max(l.doubtfulTo, e.withdrawnAt)
		if e.doubtfulTo, e.keptBefore = l.doubtfulTo, len(l.trail); e.number <= e.step.voidUpTo {
			continue
		}
		e.place, l.trail = len(l.trail), append(l.trail, e)
		if s := e.step; e.end == nil {
			s.name.records = append(s.name.records, s)
		}
	}
	l.lastDue = len(l.trail)
}

// Fresh reports whether no earlier attempt has left a trail. It is called before the replay.
func (r *Run) Fresh() bool { return len(r.steps) == 0 }

// StartAt sets the clock, unless an earlier attempt has recorded its start. The time is recorded if another attempt
// might pass another time.
func (r *Run) StartAt(t time.Time, record bool) {
	if r.clock != 0 {
		return
	}
	if r.clock = t.UnixMilli(); record {
		r.write(tagStarts, uint64(r.clock))
	}
}

// Now returns the recorded clock: the time at which the code got its last end.
func (r *Run) Now() time.Time { return time.UnixMilli(r.clock) }

// CleansUpCanceledBranch reports whether a branch of Go whose group has failed runs its clean-up. A trail of release 0.7 lacks such
// clean-ups, and a replay must not free a lock that the run has taken again since.
func (r *Run) CleansUpCanceledBranch() bool {
	if !r.Replaying() {
		r.setFlag(cleansUpBranches)
	}
	return r.flags&cleansUpBranches != 0
}

func (r *Run) setFlag(f runFlags) (changed bool) {
	if changed = r.flags&f == 0; changed {
		r.flags |= f
		r.write(tagFlags, uint64(f))
	}
	return changed
}
