package program

import (
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/sim"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// run is one attempt of one step.
type run struct {
	w       *world
	attempt *dispatch.Attempt
	inst    *instance
	script  *Script
	stamp   stamp
	out     []beside

	invocation *invocation
	sights     []*sight             // all that it has received so far
	endedAt    time.Time            // when its code has ended
	actedLate  bool                 // it has begun an attempt after its cancel
	parts      []*dispatch.Question // the questions and delegates for which the next wait of a run waits

	// hasSuccess is true once an attempt has succeeded. The announcement of the next attempt records that at the latest.
	hasSuccess, hasRecordedSuccess bool

	// The rest is for the runs of workflows.
	retryFor *engine.Failure // the error for which it asks for a retry when its branches have ended
	isBranch bool            // see branch
	round    int             // of its loop, from 0
	final    []string        // the keys of the charges whose undos it has dropped
	cleaning bool            // its present act cleans up
	held     []*hold         // that it has received since its last DropUndos
	released []*hold         // that it had received before
	undoing  bool            // its present act has an undo
	waives   []string        // the fees that it has left out
	offers   []string        // that have answered its questions
}

// typ returns the type of the attempt's actor.
func (r *run) typ() Type {
	types := r.w.p.Types
	return types[slices.IndexFunc(types, func(t Type) bool { return t.Name == r.inst.id.Type })]
}

// beside is a call that runs beside the method.
type beside struct {
	*dispatch.Wait
	script int
}

func failed(message string, steps ...engine.ID) dispatch.Result {
	return dispatch.Result{Failure: (&engine.Failure{Message: message}).From(steps...)}
}

// again is how an attempt ends that cannot continue: its worker has failed, or
// the call did not leave.
func again(after time.Duration) dispatch.Result {
	return dispatch.Result{Retry: &dispatch.Retry{After: after, Cause: fmt.Errorf("asked for")}}
}

// do runs the acts and ends. The stamp is the last thing written, and all of
// it is there or nothing.
func (r *run) do() dispatch.Result {
	if res := r.doActs(); res != nil {
		return *res
	}
	switch {
	case !r.w.p.Bank && r.stamp.Attempt <= r.script.Again:
		return again(r.script.After)
	case r.w.p.Bank && r.happens("again", r.script.Again):
		return r.retry(&engine.Failure{Message: "asked for"}, r.script.After)
	}
	switch r.script.End {
	case Stumble:
		if r.happens("panic", 1) {
			panic(scripted("stumbled " + r.stamp.Key))
		}
	case Fail:
		return failed("failed " + r.stamp.Key)
	case Panic:
		panic(scripted("panicked " + r.stamp.Key))
	}
	if r.w.p.endsBeforeCallBack(r.stamp.Script) {
		if res := r.join(); res != nil {
			return *res
		}
	}
	if r.attempt.Run() != nil { // the dispatcher loads no state for a workflow, and the stamp joins those of earlier steps
		fields, err := r.attempt.Load(r.attempt)
		if err = errors.Join(err, r.inst.Load(fields)); err != nil {
			return *r.broken(err)
		}
	}
	if err := r.sign(); err != nil {
		return failed(err.Error())
	}
	if r.script.tails() {
		return dispatch.Result{Tail: r.tail()}
	}
	return dispatch.Result{Value: []byte(r.stamp.Key)}
}

func (r *run) doActs() (res *dispatch.Result) {
	if r.attempt.Run() != nil {
		r.attempt.Run().Main(func() {
			defer r.reportPanic()
			res = r.loop()
		})
		return res
	}
	for i, a := range r.script.Acts {
		if res := r.act(i, a); res != nil {
			return res
		}
	}
	return nil
}

// scripted returns the panic of a script. It has no real stack, since that is recorded and has addresses and numbers of
// goroutines. Their lengths would shift the later records, and so decide which of them a power cut loses.
func scripted(message string) *dispatch.Panic {
	return &dispatch.Panic{Value: message, Stack: []byte("the stack of a script")}
}

// reportPanic is deferred. The dispatcher would take a fault of its own for a panic of the script.
func (r *run) reportPanic() {
	v := recover()
	if err, ok := v.(runtime.Error); ok {
		r.w.fail("%s: %w\n%s", r.text(), err, debug.Stack())
	}
	if v != nil {
		panic(v)
	}
}

// happens reports whether something happens to the script once more, of so many times in all.
func (r *run) happens(what string, times int) bool {
	w, key := r.w, fmt.Sprint(r.invocation.name, " ", r.stamp.Script, " ", what)
	w.mu.Lock()
	defer w.mu.Unlock()
	if !r.counts() { // fenced code must leave no trace: a forced cancel runs none of an attempt that rests
		return w.happened[key] < times
	}
	w.happened[key]++
	return w.happened[key] <= times
}

// sign writes the stamp.
func (r *run) sign() error {
	b, err := json.Marshal(&r.stamp)
	if err != nil {
		return err
	}
	i := r.inst
	i.add(fieldLog, string(b))
	i.dirty[fieldCount] = strconv.Itoa(strings.Count(i.get(fieldLog), "\n"))
	i.marks = append(i.marks, r.stamp.Key)
	return nil
}

// act does one act; a result ends the method.
func (r *run) act(index int, a Act) *dispatch.Result {
	r.noteAct(index, a)
	r.undoing = a.Undo
	defer func() { r.undoing = false }()
	switch a.Verb {
	case Charge:
		return r.buy(index, a)
	case Hold:
		return r.hold(index, a)
	case Ask, Await:
		return r.ask(index, a)
	case Delegate:
		return r.delegate(a)
	case Defer:
		if err := r.attempt.Defer(r.attempt, methodEnded); err != nil {
			return r.broken(err)
		}
		r.w.deferred(r)
	case Append:
		r.inst.entries = append(r.inst.entries, r.stamp.Key)
	case Write:
		r.stamp.Early++
		r.inst.add(fieldEarly, fmt.Sprintf("%s#%d", r.stamp.Key, r.stamp.Attempt))
	case Call, Once:
		return r.callUntilPaid(a)
	case Go:
		p, err := r.attempt.Go(r.attempt, r.request(a))
		if err != nil {
			return r.broken(err)
		}
		r.out = append(r.out, beside{p, a.Script})
	case Wait:
		return r.join()
	case Tell, TellNow:
		c := r.request(a)
		c.AtOnce = a.Verb == TellNow
		id, err := r.attempt.Tell(r.attempt, c)
		if err != nil {
			return r.broken(err)
		}
		if r.attempt.Run() != nil && !r.w.p.inWorkflow(a.Script) {
			r.w.seals(r)
			r.w.passes(r, "tell "+strconv.Itoa(a.Script), id.String(), false)
		}
		r.stamp.Told = append(r.stamp.Told, told{id.String(), a.Script})
	case Deposit, Retract:
		return r.cross(a)
	case Remind:
		err := r.attempt.Remind(r.attempt, engine.ReminderChange{Reminder: engine.Reminder{
			Actor: r.w.actorOf(a.Script), Name: fmt.Sprintf("%s-%d-%d", r.stamp.Key, a.Script, index), Method: r.w.p.methodOf(a.Script),
			Payload: payload(a.Script, r.stamp.Key), Due: time.Now().Add(a.After),
		}})
		if err != nil {
			return r.broken(err)
		}
		r.stamp.Set = append(r.stamp.Set, a.Script)
	}
	return nil
}

// request returns the request of an act. A run leaves the name to Pawl, and passes its step and round as the cause.
func (r *run) request(a Act) dispatch.Call {
	c := dispatch.Call{To: r.w.actorOf(a.Script), Method: r.w.p.methodOf(a.Script), Payload: payload(a.Script, "")}
	if r.attempt.Run() != nil {
		c.Payload = payload(a.Script, r.counted(r.stamp.Key))
	}
	if a.Verb == Once && (a.Beside || r.attempt.Run() == nil) {
		c.Once = fmt.Sprint(a.Script)
	}
	// A method that fails with an error of its own is parked at an undeclared call when its caller repeats it (docs/guides/going-back.md).
	// An ordered program without a bank must never stop, and has no operator, so it declares such calls. The books judge undeclared calls.
	if p := r.w.p; a.Verb == Once && p.Ordered && !p.Bank && p.stepFails(r.stamp.Script) {
		c.Declared = dispatch.KeepStep
	}
	if a.After > 0 {
		c.NotBefore = time.Now().Add(a.After)
	}
	c.Within, c.Undo = a.Within, r.undo(a)
	return c
}

// call makes a nested call and waits for it.
func (r *run) call(a Act) (o *engine.Outcome, res *dispatch.Result) {
	res = r.wait(func() (err error) {
		if o, err = r.attempt.Call(r.scope(a), r.request(a)); errors.Is(err, engine.ErrParked) { // the earlier call is resumed, and still runs
			o, err = &engine.Outcome{Failure: engine.Fail(engine.ErrParked, err.Error())}, nil
		}
		return err
	})
	return o, res
}

// join waits for the concurrent calls.
func (r *run) join() *dispatch.Result {
	out := r.out
	r.out = nil
	for _, b := range out {
		var o *engine.Outcome
		if res := r.wait(func() (err error) { o, err = b.Outcome(r.attempt); return err }); res != nil {
			return res
		}
		r.noteAnswer(Act{Script: b.script}, o, "")
	}
	return nil
}

// noteAnswer notes how a call has ended. The suffix tells the calls of one act apart.
func (r *run) noteAnswer(a Act, o *engine.Outcome, suffix string) {
	c := called{Script: a.Script, Value: string(o.Value)}
	if r.testForDoubt(o.Failure); o.Failure != nil {
		c.Failed, c.InDoubt = failureText(o.Failure), o.Failure.InDoubt()
		if r.counts() {
			r.w.expectFailure(a.Script, o.Failure, "a nested call")
		}
	}
	r.stamp.Calls = append(r.stamp.Calls, c)
	if a.Verb == Once && r.w.p.Bank {
		if o.Failure == nil {
			r.w.seals(r)
		}
		r.w.passes(r, "call "+strconv.Itoa(a.Script)+suffix, fmt.Sprintf("%+v", c), o.Failure != nil)
	}
}

func failureText(f *engine.Failure) string {
	if f.Code != "" {
		return f.Code
	}
	return f.Message
}

// wait calls a function that may give the turn up, and stops at a gate behind it.
func (r *run) wait(do func() error) *dispatch.Result {
	r.w.leaves(r)
	err := do()
	if stop := r.inst.c.pass(r.attempt); stop != nil {
		err = stop
	}
	r.w.enters(r)
	if err != nil {
		return r.broken(err)
	}
	return nil
}

// broken ends an attempt that an error of the runtime has broken off.
func (r *run) broken(err error) *dispatch.Result {
	r.w.brokenOff(r, err)
	res := again(-1)
	res.Retry.Unasked = true
	return &res
}

// returned is the point at which a method has received the result that it has waited for, and
// the turn.
const returned sim.Kind = "return"

// pass stops at the point returned.
func (c *worker) pass(attempt *dispatch.Attempt) error {
	err := c.life.at(sim.Point{
		Kind: returned, Worker: c.name, Session: c.Session().Number(), Actor: attempt.Self(), Method: attempt.Method(),
		Attempt: engine.Attempt{ID: attempt.ID(), Step: attempt.Step(), N: uint32(attempt.Number())},
	})
	if errors.Is(err, errDied) {
		c.diedInCode.Store(true)
	}
	return err
}
