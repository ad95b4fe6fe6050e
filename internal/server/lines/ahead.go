package lines

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"reflect"
	"strings"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// An idle may have the list ahead, with the next recorded answers.
//
// The application answers its own requests from that list, and still sends each request. The run handles these lines as always,
// with a took in the place of an idle, and compares each answer with the list instead of sending it. At a difference the attempt
// ends before any later line counts. So the list only saves round trips, and decides nothing.

// The lengths of lists. Each list may be aheadGrowth times as long as the used part of the one before.
const (
	firstAhead  = 64
	mostAhead   = 1024
	aheadGrowth = 4
)

// ahead is the part of a workflowRun for answers that are sent ahead.
type ahead struct {
	mu struct {
		sync.Mutex
		list     []expected // that the application may still take; nil from its answer to idle on
		unsent   []json.RawMessage
		most     int                // bounds the next list
		checking *dispatch.Handover // whose answer goes to checked
	}
	checked chan *Message

	// Only functions of inOrder use these.
	deferred map[int64]deferred // by request
	wrong    bool               // the application has taken a wrong answer
}

// expected is an entry of a list.
type expected struct {
	dispatch.Upcoming
	answer *Message
}

// deferred is the rest of a request that would only wait for its turn. It runs in that turn, and so needs no goroutine.
type deferred struct {
	*dispatch.Handover
	rest later
}

// lookAhead prepares the list for the idle that follows the next answer.
func (w *workflowRun) lookAhead() {
	a := &w.ahead
	a.mu.Lock()
	most := cmp.Or(a.mu.most, firstAhead)
	a.mu.Unlock()
	var list []expected
	var encoded []json.RawMessage
	names := map[engine.ID]string{}
	for _, u := range w.steps.Upcoming(most) {
		m := w.describeUpcoming(u, names)
		if m == nil {
			break
		}
		m.Now, m.Replays, m.Of = u.Now, true, int64(u.Older)
		list, encoded = append(list, expected{u, m}), append(encoded, m.Append(nil))
	}
	if list != nil {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.mu.list, a.mu.unsent, a.mu.most = list, encoded, aheadGrowth
	}
}

// describeUpcoming returns an answer with the op and the name of its request, or nil. Names has the sleeps and questions
// that begin in the same list.
func (w *workflowRun) describeUpcoming(u dispatch.Upcoming, names map[engine.ID]string) (m *Message) {
	switch kind := u.Step.Kind.String(); {
	case u.Begins && strings.HasSuffix(u.Step.Name, dispatch.BatchSuffix): // a batch is rare and large, so its round trip does not matter
	case u.Begins:
		m, names[u.ID] = &Message{Op: "sleep", Value: appendString(nil, u.ID.String())}, u.Step.Name
		if m.Name = u.Step.Name; kind == "question" {
			m.Op = "ask"
		}
	case kind == "action":
		m = done(0, u.Result, nil)
		m.Op, m.Name = "act", u.Step.Name
	case kind == "call":
		m = done(0, u.Result, nil)
		m.Op, m.Name = "call", u.Step.Name
	case kind == "sleep", kind == "question", kind == "any":
		id, name := u.ID.String(), names[u.ID]
		w.mu.Lock()
		defer w.mu.Unlock()
		if q := w.mu.questions[id]; q != nil && !q.TakesBatch() {
			name = q.Name()
		}
		if f := u.Result.Failure; name != "" && (f == nil || !f.Is(engine.ErrCanceled)) { // a cancel is an error of the wait
			m = &Message{Op: "wait", Body: Body{Name: id, Answers: describeAnswers([]engine.Answered{{Name: name, Outcome: *u.Result}})}}
		}
	}
	return m
}

// askIdle is dispatch.Host.AskIdle. The question that comes with a list stays open while the application takes from that list.
func (w *workflowRun) askIdle() {
	a := &w.ahead
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.mu.list == nil || a.mu.unsent != nil {
		w.l.send(&Message{Op: "idle", Run: w.number, Body: Body{IdleOp: IdleOp{Ahead: a.mu.unsent}}})
		a.mu.unsent = nil
	}
}

func (a *ahead) isOpen() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.mu.list != nil
}

// postpone keeps the rest of a request for its took, and returns nil. Without a list it returns that rest.
func (a *ahead) postpone(n int64, h *dispatch.Handover, rest later) later {
	if !a.isOpen() {
		return rest
	}
	if a.deferred == nil {
		a.deferred = map[int64]deferred{}
	}
	a.deferred[n] = deferred{h, rest}
	return nil
}

// closeAhead drops the list, from which the application takes no more.
func (w *workflowRun) closeAhead() {
	a := &w.ahead
	a.mu.Lock()
	a.mu.list, a.mu.unsent = nil, nil
	a.mu.Unlock()
	for _, d := range a.deferred {
		w.beside(func(context.Context) { d.rest() })
	}
	clear(a.deferred)
}

// tookRightly reports whether the next entry of the list is the answer that the run gives next, and to the request n.
func (w *workflowRun) tookRightly(n int64) bool {
	a := &w.ahead
	d, postponed := a.deferred[n]
	if !postponed {
		d.Handover = w.waits[n].Handover
	}
	want := a.next(d.Handover)
	if want == nil || !w.steps.TookAhead(d.Handover, want.Upcoming) {
		return false
	}
	if delete(a.deferred, n); postponed {
		d.rest()
	}
	select {
	case got := <-a.checked:
		m := want.answer
		return got.Now == m.Now && got.Replays && bytes.Equal(got.Value, m.Value) && reflect.DeepEqual(got.Error, m.Error) && reflect.DeepEqual(got.Answers, m.Answers)
	case <-w.attempt.Done():
		return false
	}
}

// next removes the first entry from the list, for the wait h. It returns nil if either is missing.
func (a *ahead) next(h *dispatch.Handover) *expected {
	a.mu.Lock()
	defer a.mu.Unlock()
	if h == nil || len(a.mu.list) == 0 {
		return nil
	}
	if a.checked == nil {
		a.checked = make(chan *Message, 1)
	}
	first := &a.mu.list[0]
	a.mu.list, a.mu.checking, a.mu.most = a.mu.list[1:], h, min(a.mu.most+aheadGrowth, mostAhead)
	return first
}

// checks reports, once, whether the application has taken the answer to a wait from the list.
func (a *ahead) checks(h *dispatch.Handover) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.mu.checking != h {
		return false
	}
	a.mu.checking = nil
	return true
}
