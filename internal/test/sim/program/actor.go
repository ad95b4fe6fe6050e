package program

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// The state of an actor:
//
//	log     a line for each step that counts: a stamp, as JSON
//	count   how many lines the log has
//	early   a line for each early write: key and attempt
//	marks   a map: the key of each step that counts
//	journal a map: the key of each step that has appended
const (
	fieldJournal = "journal"
	fieldLog     = "log"
	fieldCount   = "count"
	fieldEarly   = "early"
	fieldMarks   = "marks"
)

// stamp is the description that a completed step has written of itself.
type stamp struct {
	Key     string   `json:"key"` // of the step: id/step
	Script  int      `json:"script"`
	Attempt int      `json:"attempt"`
	Cause   string   `json:"cause,omitempty"` // of a firing: the key of the step that set the reminder; of a run's request: see run.request
	Early   int      `json:"early,omitempty"` // early writes of this attempt
	Told    []told   `json:"told,omitempty"`
	Calls   []called `json:"calls,omitempty"`
	Set     []int    `json:"set,omitempty"` // scripts that reminders are to run

	Paid      []string `json:"paid,omitempty"`      // the keys of the charges that it has used
	Unpaid    string   `json:"unpaid,omitempty"`    // a debt for which it has received the receipt of another one: see isBorrowed
	Delegates []told   `json:"delegates,omitempty"` // that it has sent
	Won       []string `json:"won,omitempty"`       // the values of the delegates with which it has begun
	Heard     []string `json:"heard,omitempty"`     // describes the answers that it has received
	Events    []event  `json:"events,omitempty"`    // that a run has received
}

type told struct {
	ID     string `json:"id"`
	Script int    `json:"script"`
}

// called is a nested call and how it ended. Value is the key of the step that
// answered.
type called struct {
	Script  int    `json:"script"`
	Value   string `json:"value,omitempty"`
	Failed  string `json:"failed,omitempty"`
	InDoubt bool   `json:"in_doubt,omitempty"`
}

func stepKey(id engine.ID, step uint32) string { return fmt.Sprintf("%v/%d", id, step) }

// payload returns the argument for a method of a program.
func payload(script int, cause string) []byte { return fmt.Appendf(nil, "%d %s", script, cause) }

func parsePayload(b []byte) (script int, cause string, err error) {
	number, cause, _ := strings.Cut(string(b), " ")
	script, err = strconv.Atoi(number)
	return script, cause, err
}

// scriptOf returns the script of a request; -1 for one that cleans up.
func scriptOf(r *engine.Request) int {
	if r.Method != "run" && r.Method != engine.WorkflowMethod {
		return -1
	}
	n, _, err := parsePayload(r.Payload)
	if err != nil || reportsEvent(r) {
		return -1
	}
	return n
}

// instance is an actor in memory: flat durable fields of text, and marks. Its type declares no fields, and it does not track its writes, so the
// scripts may fail after any effect without being held. Package wallets checks the rule for such failures.
type instance struct {
	c        *worker
	id       engine.Actor
	recorded map[string]string
	dirty    map[string]string
	marks    []string // new ones
	entries  []string // the new entries of its journal
}

func newInstance(c *worker, id engine.Actor) *instance {
	return &instance{c: c, id: id, recorded: map[string]string{}, dirty: map[string]string{}}
}

// Load implements dispatch.Instance, as the methods that follow.
func (i *instance) Load(fields []engine.Field) error {
	for _, c := range fields {
		i.recorded[c.Field] = string(c.Value)
	}
	return nil
}

func (i *instance) Activate(*dispatch.Attempt) error { return nil }
func (i *instance) Settle()                          {}
func (i *instance) Deactivate()                      {}

func (i *instance) Writes(dst []engine.Write) ([]engine.Write, error) {
	for _, k := range slices.Sorted(maps.Keys(i.dirty)) {
		dst = append(dst, engine.Write{Key: engine.Key{Field: k}, Value: []byte(i.dirty[k])})
	}
	for _, m := range i.marks {
		dst = append(dst, engine.Write{Key: engine.Key{Field: fieldMarks, Entry: m, InMap: true}, Value: []byte("1")})
	}
	for _, entry := range i.entries {
		dst = append(dst, engine.Write{Key: engine.Key{Field: fieldJournal, Entry: entry, InMap: true}, Value: []byte("1")})
	}
	return dst, nil
}

func (i *instance) Recorded() {
	maps.Copy(i.recorded, i.dirty)
	i.Discard()
}

func (i *instance) Discard() {
	clear(i.dirty)
	i.marks, i.entries = nil, nil
}

func (i *instance) get(field string) string {
	if v, ok := i.dirty[field]; ok {
		return v
	}
	return i.recorded[field]
}

func (i *instance) add(field, line string) { i.dirty[field] = i.get(field) + line + "\n" }

// Invoke implements dispatch.Instance: it runs the script that the payload names.
func (i *instance) Invoke(attempt *dispatch.Attempt, m *dispatch.Method, arg []byte) dispatch.Result {
	defer i.c.life.w.attend(attempt, i.c)()
	if isOfOrders(i.id.Type) {
		return i.c.life.w.runOfOrders(attempt)
	}
	if attempt.Rehearsed() {
		return rehearsed{newInstance(nil, i.id), i.c.life.w, i.c.build}.Invoke(attempt, m, arg)
	}
	if isOfClaims(i.id.Type) {
		return i.c.life.w.runClaim(attempt, i.c, i.c.build)
	}
	if i.id.Type == inboxType {
		return i.runInbox(attempt, string(arg))
	}
	if i.id.Type == lotType {
		return i.runLot(string(arg))
	}
	if i.id.Type == meterType {
		return i.runMeter(attempt, string(arg))
	}
	if i.id.Type == basketDeskType {
		return i.runBasketDesk(arg)
	}
	if isOfBaskets(i.id.Type) {
		return i.c.life.w.runBasket(attempt)
	}
	if isOfFees(i.id.Type) {
		return i.c.life.w.runFee(attempt, i.c.build)
	}
	if isOfDesks(i.id.Type) {
		return i.c.life.w.runDesk(attempt, i.c.build)
	}
	if isOfDigests(i.id.Type) {
		return i.c.life.w.runDigest(attempt, func() bool { return !i.c.gone.Load() })
	}
	if attempt.Method() == methodRead {
		return dispatch.Result{Value: i.c.life.w.nextReading()}
	}
	if attempt.ReadOnly() {
		return dispatch.Result{Value: []byte(i.get(string(arg)))}
	}
	if cleansUp(attempt.Method()) {
		return i.cleanUp(attempt, arg)
	}
	if attempt.Method() != "run" && attempt.Run() == nil {
		arg = []byte(attempt.Method())
	}
	n, cause, err := parsePayload(arg)
	if err != nil {
		return failed(fmt.Sprintf("read payload %q: %v", arg, err))
	}
	w := i.c.life.w
	r := &run{attempt: attempt, inst: i, w: w, script: &w.p.Scripts[n], stamp: stamp{
		Key: stepKey(attempt.ID(), attempt.Step()), Script: n, Attempt: attempt.Number(), Cause: cause,
	}}
	w.begins(r)
	defer w.over(r)
	defer r.reportPanic()
	attempt.StartTimeout()
	hasSucceeded := false
	defer func() { w.attemptEnds(r, hasSucceeded) }()
	res := r.do()
	hasSucceeded = res.Retry == nil && res.Failure == nil
	if res.Retry == nil {
		w.returns(r)
	}
	return res
}
