package replay

// Which record does a step get? Run.decide answers that question, and writes nothing. Its rules come in this order, and each rule passes the
// step on to the next unless it decides:
//
//	stage          rule                     asks
//	atCleanUps     goback.go                must the run go back over its clean-ups first? Only GoBack asks this, and the answer ends there
//	atOwnRecord    matcher.ownRecord        is there a record with the step's name and its input?
//	atFreeRecords  matcher.freeRecord       is there a record with its name that it may take or borrow?
//	               matcher.renamedRecord    in one dry pass: which record would it have if it were only renamed?
//	atNewStep      matcher.newStep          the step is new. Does the replay so far fit, and is the step early, late or at the frontier?
//	atProof        matcher.provenStep       does it need a dry pass? Has a redo kept a record for it?
//
// Begin and GoBack apply the decision. A later rule may depend on a change that an earlier rule wants, as when an acceptance sets a record
// aside. The decision is then to make that change, and to ask again from a later stage.

// stage says with which rule a decision begins.
type stage uint8

const (
	atCleanUps stage = iota
	atOwnRecord
	atFreeRecords
	atNewStep
	atProof
)

// arrival is a step to which the code has come.
type arrival struct {
	kind  Kind
	text  string
	in    Input
	name  *name // nil if no step has had the name
	stage stage

	isOfCanceledRun, isDry bool // the arguments of GoBack
}

// verdict is the main part of a decision.
type verdict uint8

const (
	undecided    verdict = iota // a rule has no objection
	takesRecord                 // the step takes or borrows a record of the trail
	isNew                       // it gets a new place in the trail, with a new record or with one that a redo has kept
	goesBack                    // the run repeats its locks, so the replay begins again
	beginsAgain                 // an earlier step has borrowed this step's record, and must not in the next replay
	needsDryPass                // the reason says which pass
	isHeld                      // this dry pass never lets the step continue
	differs                     // the reason is a *Conflict
	asksOperator                // the reason is a *CleanedUp
	isRejected                  // the code uses Pawl wrongly
	decidesAgain                // after the edits, from decision.next on
)

// timing says where a new step stands, relative to the recorded steps.
type timing uint8

const (
	onTime timing = iota // at the frontier
	late                 // before the frontier: it runs at once, and the replay waits for its end
	early                // before a due record of another branch: it waits for the frontier
)

// decision is the result of Run.decide.
type decision struct {
	verdict verdict
	reason  error // is what Begin or GoBack returns
	next    stage // for decidesAgain

	// record is the one that the step takes. A step that is held or needs a dry pass has one too if it must give a renewed record back.
	record    *Step
	isRenamed bool      // only the dry pass for renames lends a record in that way
	loan      *Conflict // nil unless the record has another digest

	timing     timing // for isNew
	before     *event // for isNew: the step stands before this event, or at the end of the trail if that is nil
	keepsInput bool   // for isNew: an operator has let the kept record fit every input, and it stays that way

	passed int    // counts the first records of the name that no later step needs to look at
	edits  []edit // are applied in their order, before the verdict
}

// edit is a change of the run that a decision needs besides its verdict.
type edit struct {
	op     op
	step   *Step
	marks  mark
	traits traits

	conflict            *Conflict  // for reports
	question            *CleanedUp // for postponesQuestion
	isDoubtful, isEarly bool       // for notesClaim
}

// op is the kind of an edit. Run.applyEdit has one line for each.
type op uint8

const (
	addsMarks op = iota
	setsTraits
	rebinds   // the record gets the input of the step
	unbinds   // the record fits every input
	setsAside // an acceptance lets the step run again, so only a step with the old input may take the record
	resends   // the key of an action in doubt gets a second input
	repeats
	drops   // the step leaves the trail with some marks
	reports // the run continues, and operators learn of the conflict

	settlesLoans  // no owner of a borrowed record has come before this new step
	passesRecords // the code has left out the records before the replay's place
	leavesCleanUps
	postponesQuestion // a dry pass continues where a real attempt would ask an operator

	notesClaim    // for the dry pass that searches owners
	notesUnjudged // that pass has to judge the record
	lendsAsRenamed
	endsRenames // no record is left for that
)

// matcher makes one decision. It reads the run and the step, and writes only its own fields.
type matcher struct {
	*Run
	arrival
	passed int
	edits  []edit
}

// decide returns what happens with a step. It changes nothing, though it may call the driver's functions for further facts.
func (r *Run) decide(a *arrival) (d decision) {
	m := matcher{Run: r, arrival: *a}
	switch a.stage {
	case atCleanUps:
		d = m.cleanUpsAhead()
	case atOwnRecord:
		d = m.ownRecord()
	case atFreeRecords:
		d = m.freeRecord()
	case atNewStep:
		d = m.newStep()
	case atProof:
		d = m.provenStep(onTime)
	}
	d.passed, d.edits = m.passed, m.edits
	return d
}

func (m *matcher) want(e edit) { m.edits = append(m.edits, e) }

func (m *matcher) wantMarks(s *Step, marks mark) { m.want(edit{op: addsMarks, step: s, marks: marks}) }

func (m *matcher) wantTraits(s *Step, t traits) { m.want(edit{op: setsTraits, step: s, traits: t}) }

func stop(v verdict, reason error) decision { return decision{verdict: v, reason: reason} }

func againFrom(next stage) decision { return decision{verdict: decidesAgain, next: next} }

// giveBack reserves a borrowed record for its owner, which is the present step.
func (m *matcher) giveBack(s *Step) decision {
	m.wantMarks(s, reserved)
	return stop(beginsAgain, ErrAgain)
}
