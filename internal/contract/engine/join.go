package engine

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/large"
)

// Join is the wait of a run, or of a stored continuation ([After]), for several answers or for a delegate. The engine keeps it as one
// question without a name, which nobody outside can answer.
//
// With All, the payload of the step has all answers ([EncodeAnswers]). Otherwise the first answer is the step's,
// and the engine withdraws the other questions. Whenever the wait ends, the engine cancels the delegates that
// have not ended ([Stop]). A Stop of the invocation cancels its questions and delegates, and the wait continues
// until it has their answers.
type Join struct {
	All       bool
	Total     int    // questions and delegates
	Questions []Part // that the step has asked
	Delegates []ID   // the tells of the same record that have a Delegation; nil once that is recorded
}

// Part is a question of a Join.
type Part struct {
	ID    ID
	Name  string
	Index int // among all questions and delegates
}

// Delegation marks a tell whose outcome is an answer of a Join. An error of it is not parked. If it is parked for
// another reason, the answer is ErrParked, and it continues as a plain tell when it is resumed; but see OfRun.
type Delegation struct {
	For   ID // the invocation that waits
	Join  ID // its After.Question
	Name  string
	Index int // as in Part
	// Any is true if the step waits for the first answer only. A success that comes later is unused, and is reported only with Any.
	Any bool
	// Undo takes a success of the delegate back; nil for none. It is sent if that success is unused,
	// and otherwise becomes an undo of the invocation that waits. An unused success without an
	// undo is reported.
	Undo *Request
	// The engine sets Above and Deadline, by which a cancel reaches the delegate at once. Above holds the
	// joins that the invocation For is itself part of, the nearest first. Deadline is the first one of For and
	// of those above it; zero for none.
	Above    []ID
	Deadline time.Time
	// OfRun is set by the engine if For is the run of a workflow, which continues waiting while the delegate is parked.
	OfRun bool
}

// Limits of a Join.
const (
	DelegateLimit = 10_000  // of a step
	AnswersLimit  = 4 << 20 // bytes of all answers: see FitAnswers
)

// Tally is the progress of a Join.
type Tally struct {
	All      bool
	Total    int
	Answered int // with a value or an error
	Failed   int // those of them with an error
	// Operator.Invocation names some of the parts that have failed, and some that have no answer yet: at most
	// TallyLinks delegates of each kind, and the questions.
	Failures, Open []Link
}

// TallyLinks bounds the delegates that a Tally names.
const TallyLinks = 20

// Link names a question or a delegate.
type Link struct {
	Name     string
	Delegate ID // zero for a question, whose id would permit an answer
}

// String returns "4,120 of 5,000 answered, 3 with an error".
func (t *Tally) String() string {
	if !t.All {
		return fmt.Sprintf("the first of %s answers", thousands(t.Total))
	}
	text := fmt.Sprintf("%s of %s answered", thousands(t.Answered), thousands(t.Total))
	if t.Failed > 0 {
		text += fmt.Sprintf(", %s with an error", thousands(t.Failed))
	}
	return text
}

func thousands(n int) string {
	if n < 1000 {
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("%s,%03d", thousands(n/1000), n%1000)
}

// Answered is a question or a delegate with its outcome.
type Answered struct {
	Name string
	Outcome
}

// leastFailure is the size below which FitAnswers shortens no error.
const leastFailure = 400

// FitAnswers makes answers fit into about AnswersLimit. It shortens the errors first. A value for which there
// is still no room becomes [DroppedValue]. A value that is stored apart needs no room.
func FitAnswers(all []Answered) {
	room, errs := AnswersLimit, 0
	for i := range all {
		switch a := &all[i]; {
		case a.Failure != nil:
			errs++
		case large.Is(a.Value):
		case len(a.Value) > room:
			a.Outcome = Outcome{Failure: DroppedValue}
		default:
			room -= len(a.Value)
		}
	}
	for i := range all {
		if a := &all[i]; a.Failure != nil && a.Failure != DroppedValue {
			a.Failure = a.Failure.Shortened(max(leastFailure, room/errs))
			room, errs = room-a.Failure.Size(), errs-1
		}
	}
}

// DroppedValue takes the place of a value for which the answers of a join have no room. It is in doubt, so that
// nobody takes it for a refusal.
var DroppedValue = &Failure{
	Kind: FailurePawl, Code: string(ErrTooLarge),
	Message: fmt.Sprintf("it has succeeded, but its value is dropped: the answers have more than %d bytes in all", AnswersLimit),
	Causes:  []*Failure{Fail(ErrOutcomeUnknown, "")},
}

// answerJSON is an Answered in a payload. Operators see it, so a value that is JSON stays readable.
type answerJSON struct {
	Name    string          `json:"name"`
	Value   json.RawMessage `json:"value,omitempty"`
	Bytes   []byte          `json:"base64,omitempty"`
	Apart   string          `json:"apart,omitempty"` // a reference, which the engine must be able to find
	Failure *Failure        `json:"error,omitempty"`
}

// EncodeAnswers returns the payload of a step that has waited for all of them.
func EncodeAnswers(all []Answered) []byte {
	b := []byte{'['}
	for i := range all {
		a := &all[i]
		if i > 0 {
			b = append(b, ',')
		}
		x := answerJSON{Name: a.Name, Failure: a.Failure}
		// The brackets are the depth at which the value is read again.
		plain := json.Valid(a.Value) && len(bytes.TrimSpace(a.Value)) == len(a.Value) && json.Valid(slices.Concat([]byte("[["), a.Value, []byte("]]")))
		if large.Is(a.Value) {
			x.Apart = string(a.Value)
		} else if !plain {
			x.Bytes = a.Value
		}
		head, _ := json.Marshal(x) // texts and bytes always encode
		if b = append(b, head...); plain {
			b = append(append(append(b[:len(b)-1], `,"value":`...), a.Value...), '}') // Marshal would rewrite it
		}
	}
	return append(b, ']')
}

// DecodeAnswers is the inverse of EncodeAnswers.
func DecodeAnswers(payload []byte) ([]Answered, error) {
	var list []answerJSON
	if err := json.Unmarshal(payload, &list); err != nil {
		return nil, &Error{Code: ErrBadPayload, Err: fmt.Errorf("read the answers: %w", err)}
	}
	all := make([]Answered, len(list))
	for i, x := range list {
		if x.Apart != "" {
			x.Value = []byte(x.Apart)
		} else if x.Value == nil {
			x.Value = x.Bytes
		}
		all[i] = Answered{x.Name, Outcome{Value: x.Value, Failure: x.Failure}}
	}
	return all, nil
}
