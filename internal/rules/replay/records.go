package replay

import (
	"slices"
	"strconv"
)

// records finds the records of steps.
type records struct {
	steps  []*Step // by their numbers
	names  map[nameKey]*name
	begun  int         // counts the steps of the attempt, apart from delegates and joins
	joins  int         // counts the first waits for delegates, so that each of engine.DelegateLimit can have its own
	reads  int         // counts the first reads, so that an SDK can record what it has parsed from the input and from each result
	last   *Step       // to which the code has come last, or nil
	kept   []*Step     // that a redo has left loose, the last first; it may still have steps to which the code has come since
	loans  []*Conflict // for the records that steps have borrowed since the last new step, and whose owners may still come
	report *Conflict   // the first doubt about a namesake that an operator has accepted, or nil

	equalLoans []*Conflict // whose inputs count as equal; they are settled at the frontier

	formerEncodings map[uint64][]byte // by the hashes of the present ones: see Run.NoteFormerEncoding
}

type nameKey struct{ word, name string }

// name has the steps that share a name. Its lists lose their first elements as the replay continues, so that a loop takes linear time.
type name struct {
	count     int                // is the highest number in a unique name
	records   []*Step            // of earlier attempts, in order, from the first that may be borrowed
	byInput   map[uint64][]*Step // nil until an input differs
	byPlain   map[uint64][]*Step // likewise, by the digests of their values without empty fields
	openSteps int                // counts the open steps without an input
	redone    []redone           // that may lack a successor; the first is the last element
	again     map[uint64]bool    // the inputs of the steps so far that were renewed or repeated

	unclaimed []*Step // the records from the first free one; nil if none follows a clean-up
	isEncoded bool    // a record lacks its decoded form, so all steps with the name are compared by their bytes
}

// updateIndexes prepares the name, which may be nil, for the decision on a step with an input. The decision only reads the indexes.
func (n *name) updateIndexes(in *Input) {
	if n == nil {
		return
	}
	n.unclaimed = n.fromFirstUnclaimed()
	if n.byInput == nil && (len(n.records) == 0 || n.records[0].Input.Digest == in.Digest) {
		return
	}
	n.index()
	if skipTaken(n.byInput, in.Digest) || in.own == 0 {
		return
	}
	if n.byPlain == nil {
		n.byPlain = map[uint64][]*Step{}
		for _, s := range n.records {
			if value := s.Input.recordedValue(); value != nil && s.Kind != Action {
				n.byPlain[plainDigest(value)] = append(n.byPlain[plainDigest(value)], s)
			}
		}
	}
	if len(n.byPlain) > 0 {
		skipTaken(n.byPlain, plainDigest(in.value))
	}
}

func (n *name) index() {
	if n.byInput == nil {
		n.byInput = map[uint64][]*Step{}
		for _, s := range n.records {
			n.byInput[s.Input.Digest] = append(n.byInput[s.Input.Digest], s)
		}
	}
}

// skipTaken removes the first records for a digest from an index if their owners have taken them, and reports whether a record is left.
func skipTaken(index map[uint64][]*Step, digest uint64) bool {
	list := index[digest]
	for len(list) > 0 && list[0].begin.done && !list[0].isLent {
		list = list[1:]
		index[digest] = list
	}
	return len(list) > 0
}

// withInput returns the oldest free record with an input. If there is none, it returns such a record that is lent.
func (n *name) withInput(digest uint64) (own, lent *Step) {
	if n.byInput == nil && len(n.records) > 0 && n.records[0].Input.Digest == digest {
		return n.records[0], nil
	}
	return oldestIn(n.byInput, digest)
}

// oldestIn returns the oldest free record that an index has for a digest, or else one that is lent.
func oldestIn(index map[uint64][]*Step, digest uint64) (own, lent *Step) {
	for _, s := range index[digest] {
		if !s.begin.done {
			return s, nil
		}
		if s.isLent && lent == nil {
			lent = s
		}
	}
	return nil, lent
}

func (n *name) fromFirstUnclaimed() []*Step {
	list := n.unclaimed
	for len(list) > 0 && !list[0].isFree() {
		list = list[1:]
	}
	return list
}

// hasRecordFor reports whether the name, which may be nil, has a record that may go to a step with an input.
func (n *name) hasRecordFor(in Input) bool {
	return n != nil && slices.ContainsFunc(n.records, func(s *Step) bool { return s.mayGoTo(in) })
}

// firstFree returns the oldest record of the name, which may be nil, that a step with any input may take, or nil.
func (n *name) firstFree() *Step {
	if n != nil {
		if i := slices.IndexFunc(n.records, (*Step).isFree); i >= 0 {
			return n.records[i]
		}
	}
	return nil
}

func (n *name) noteFurtherAttempt(digest uint64) {
	if n.again == nil {
		n.again = map[uint64]bool{}
	}
	n.again[digest] = true
}

// newRecord gives a step its number and its unique name.
func (r *Run) newRecord(kind Kind, text string, in Input) *Step {
	if r.names == nil {
		r.names = map[nameKey]*name{}
	}
	key := nameKey{kind.String(), text}
	n := r.names[key]
	if n == nil {
		n = &name{}
		r.names[key] = n
	}
	for n.count++; n.count > 1; n.count++ { // the code may have used a name such as "remind#2" itself
		if key.name = text + "#" + strconv.Itoa(n.count); r.names[key] == nil {
			r.names[key] = &name{count: 1}
			break
		}
	}
	s := &Step{Kind: kind, Name: text, Unique: key.name, Input: in, name: n, number: len(r.steps), release: r.Version}
	r.steps = append(r.steps, s)
	return s
}

// Last returns the step to which the code has come last, or nil.
func (r *Run) Last() *Step { return r.last }
