package ledger

import (
	"context"
	"encoding/json"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Joins owns the delegates and the results of the steps that wait for many answers. The sweep counts the results, so
// that the waiting invocation is not read for each of them.
type Joins struct{ set setter }

// JoinCount is the sweep's count of the delegates of a join. It is stored as JSON.
type JoinCount struct {
	For       engine.ID     `json:"for"`                // is the invocation that waits
	All       bool          `json:"all,omitempty"`      // is false if the step waits for any one answer
	Total     int           `json:"total"`              // counts the delegates and the questions
	Delegates int           `json:"delegates"`          // counts the delegates
	Ended     int           `json:"ended,omitempty"`    // counts the delegates that have ended
	Failed    int           `json:"failed,omitempty"`   // counts the delegates that have ended with an error
	Failures  []engine.Link `json:"failures,omitempty"` // names the first delegates that have failed
	Decision  *Decision     `json:"decision,omitempty"` // is set while the join only waits for the end of its losers
}

// Decision says which delegate has won a wait for any.
type Decision struct {
	Winner int       `json:"winner"` // is the delegate's index, or -1 if something outside the join was first
	When   time.Time `json:"when,omitzero"`
}

// Add counts the delegate of a chore DelegateEnded.
func (t *JoinCount) Add(c *Chore) {
	t.Ended++
	if !c.Failed {
		return
	}
	t.Failed++
	if t.Failed <= engine.TallyLinks {
		t.Failures = append(t.Failures, engine.Link{Name: c.Text, Delegate: c.Delegate})
	}
}

func (t *JoinCount) encode() []byte {
	b, _ := json.Marshal(t) // numbers and texts always encode
	return b
}

// Open stores the count and the delegates of a join for which an invocation begins to wait.
func (s *Joins) Open(join, invocation engine.ID, j *engine.Join) {
	s.set(mapTallies, idKey(join), (&JoinCount{For: invocation, All: j.All, Total: j.Total, Delegates: len(j.Delegates)}).encode())
	s.set(mapDelegates, idKey(join), record.PackIDs(j.Delegates))
}

// AddResult stores the result of the delegate with an index, whether or not its join is still open.
func (s *Joins) AddResult(join engine.ID, index int, result *record.ProgressOp) {
	var w record.Encoder
	w.ProgressBody(result)
	s.set(mapResults, resultKey(join, index), w.Buf)
}

func resultKey(join engine.ID, index int) string { return idKey(join) + numberKey(uint64(index)) }

// JoinCount returns the count of a join, or nil if the sweep has removed the join.
func (r Reader) JoinCount(join engine.ID) (*JoinCount, error) {
	b, err := r.state.Lookup(mapTallies, idKey(join))
	if b == nil {
		return nil, err
	}
	t := &JoinCount{}
	return t, json.Unmarshal(b, t)
}

// Delegates returns the delegates of a join, in the order in which they were sent.
func (r Reader) Delegates(join engine.ID) ([]engine.ID, error) {
	packed, err := r.state.Lookup(mapDelegates, idKey(join))
	return record.UnpackIDs(packed), err
}

// Result is the stored outcome of a delegate.
type Result struct {
	Join    engine.ID
	Index   int    // is the delegate's position among the answers of the join
	Encoded []byte // is the body of a record.ProgressOp
}

// Result returns the result of the delegate with an index. Its field Encoded is nil if there is no such result.
func (r Reader) Result(join engine.ID, index int) (Result, error) {
	b, err := r.state.Lookup(mapResults, resultKey(join, index))
	return Result{join, index, b}, err
}

// fewResults is the number of answers up to which their look-ups cost less than a scan. A look-up mostly ends in memory or at
// a Bloom filter, whereas a scan reads each level of the store.
const fewResults = 16

// ResultsOf is Results for a join with a count, which may be nil.
func (r Reader) ResultsOf(join engine.ID, t *JoinCount) iter.Seq2[Result, error] {
	if t == nil || t.Total > fewResults {
		return r.Results(join)
	}
	var found []Result
	for index := range t.Total {
		if x, err := r.Result(join, index); x.Encoded != nil && err == nil {
			found = append(found, x)
		}
	}
	if len(found) != t.Delegates { // the scan reports an error again
		return r.Results(join)
	}
	return func(yield func(Result, error) bool) {
		for i := 0; i < len(found) && yield(found[i], nil); i++ {
		}
	}
}

// Results yields the results of a join, by index.
func (r Reader) Results(join engine.ID) iter.Seq2[Result, error] {
	return each(context.Background(), r, mapResults, idKey(join), "", smallPage, func(c engine.Field) (Result, error) {
		return Result{join, int(lastNumber(c.Entry)), c.Value}, nil
	})
}

// Used says which results of a join its step has received. The zero value means none.
type Used string

// AllUsed is the Used of a step that has received all results.
const AllUsed Used = "all"

// OnlyUsed returns the Used of a step that has received one result.
func OnlyUsed(x Result) Used { return Used(resultKey(x.Join, x.Index)) }

// Has reports whether the step has received a result.
func (u Used) Has(x Result) bool { return u == AllUsed || u == OnlyUsed(x) }

func usedKey(join engine.ID) string { return idKey(join) + "u" }

// Used returns which results of a join its step has received.
func (r Reader) Used(join engine.ID) (Used, error) {
	b, err := r.state.Lookup(mapTallies, usedKey(join))
	return Used(b), err
}

// SetUsed stores which results of a join its step has received.
func (x *Changes) SetUsed(join engine.ID, u Used) { x.Set(mapTallies, usedKey(join), []byte(u)) }

// SetJoinCount replaces the count of a join.
func (x *Changes) SetJoinCount(join engine.ID, t *JoinCount) {
	x.Set(mapTallies, idKey(join), t.encode())
}

// RemoveResult removes the result of a delegate.
func (x *Changes) RemoveResult(r Result) { x.Set(mapResults, resultKey(r.Join, r.Index), nil) }

// RemoveJoin removes all entries of a join but its results.
func (x *Changes) RemoveJoin(join engine.ID) {
	x.Set(mapTallies, idKey(join), nil)
	x.Set(mapTallies, usedKey(join), nil)
	x.Set(mapDelegates, idKey(join), nil)
}
