package program

import (
	"cmp"
	"context"
	"errors"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// bank is the world outside of Pawl. It honours idempotency keys, and knows which charges stand for each debt.
// The seed decides how it treats each request. world.mu guards it.
type bank struct {
	// mayHang is true in a quarter of the programs, so that the others stay within seconds, where most of their troubles are. The events of
	// a calm program come while all work waits, which an attempt that hangs does not.
	mayHang bool

	seed      uint64
	charges   map[string]*charge // by key
	requests  map[string]int     // counts the requests for each name
	firstKeys map[string]string  // see noteFirstKey
	busy      int                // counts the requests that have no answer yet
}

// charge is what the bank knows of one key.
type charge struct {
	key        string
	name       string        // of the action; empty if the bank has seen only a refund
	debt       string        // the debt that the program means to pay with it
	by         []*invocation // have sent the key
	undo       bool          // the action has an undo
	undoDue    bool          // an error without doubt relies on that undo
	step       uint32        // of the invocation that has sent it last
	final      bool          // a committed DropUndos has followed it
	undoSent   bool          // the bank has received its own undo
	refused    bool          // the bank has refused its last request
	atMostOnce bool          // a release has declared that
	paid       bool
	refunded   bool // the key is cancelled, also for later requests
}

func (c *charge) stands() bool { return c.paid && !c.refunded }

// treatment is how the bank treats one request.
type treatment int

const (
	pays        treatment = iota
	refuses               // this request has no effect; the bank does not remember that
	losesAnswer           // it pays, and the answer is lost
	isDown                // it does nothing, and there is no answer
	answersLate           // it pays, and answers after lateBy
	hangs                 // it pays, and never answers
)

const (
	refusalCode = "bank" // of the errors of actions
	lateBy      = 5 * time.Second
	// mostRequests is the number of requests for one name after which the bank always answers.
	mostRequests = 5
)

var (
	errRefused  = errors.New("the bank refuses")
	errNoAnswer = errors.New("the bank does not answer")
)

func (b *bank) of(key string) *charge {
	if b.charges[key] == nil {
		b.charges[key] = &charge{key: key}
	}
	return b.charges[key]
}

// paidByAnother reports whether another key has paid the debt of c.
func (b *bank) paidByAnother(c *charge) bool {
	for _, x := range b.charges {
		if x != c && x.paid && x.debt == c.debt {
			return true
		}
	}
	return false
}

// treat draws the treatment of the next request for a name. It depends on nothing but the name and
// the number of its earlier requests, so that twins meet the same bank.
func (b *bank) treat(name string) treatment {
	b.requests[name]++
	if b.requests[name] > mostRequests {
		return pays
	}
	h := fnv.New64a()
	h.Write([]byte(name))
	choices := []treatment{pays, pays, pays, refuses, refuses, refuses, losesAnswer, losesAnswer, isDown, answersLate}
	if b.mayHang {
		choices[slices.Index(choices, losesAnswer)] = hangs
	}
	return choices[rand.New(rand.NewPCG(b.seed+uint64(b.requests[name]), h.Sum64())).IntN(len(choices))]
}

// endingOf describes an attempt without an answer. Half of them get a plain error in place of an error of the network: a 503, or
// in a run also the error of a statement behind the charge.
func (b *bank) endingOf(debt string, attempt int, inRun bool) fate.Ending {
	h := fnv.New64a()
	h.Write([]byte(debt))
	switch dice := rand.New(rand.NewPCG(b.seed+uint64(attempt), ^h.Sum64())); {
	case dice.IntN(2) != 0:
		return fate.Ending{Kind: fate.Network}
	case inRun && dice.IntN(4) == 0:
		return fate.Ending{Kind: fate.Unknown, SQLState: "42P01"}
	}
	return fate.Ending{Kind: fate.Unknown}
}

// charge sends one request to the bank. It returns nil, errRefused or errNoAnswer.
func (w *world) charge(ctx context.Context, by *invocation, debt, name, key string, undo bool) error {
	w.mu.Lock()
	c, t := w.bank.of(key), w.bank.treat(name)
	if c.name != "" && c.name != name {
		w.failLocked("the key %s is sent for %s and for %s", key, c.name, name)
	}
	if c.paid && c.debt != debt {
		w.failLocked("rule 1: the key %s has paid the debt %s, and is sent for %s", key, c.debt, debt)
	}
	c.name, c.debt, c.undo, c.step = name, debt, undo, by.step
	if !slices.Contains(c.by, by) {
		c.by = append(c.by, by)
	}
	w.noteFirstKey(by, name, key)
	if c.refunded {
		t = refuses
	}
	c.paid, c.refused = c.paid || t != refuses && t != isDown, t == refuses
	w.note("the bank gets %s with the key %s: %s", name, key, [...]string{"pays", "refuses", "loses its answer", "is down", "answers late", "hangs"}[t])
	w.mu.Unlock()
	switch t {
	case refuses:
		return errRefused
	case losesAnswer, isDown:
		return errNoAnswer
	case answersLate:
		return w.linger(ctx, lateBy)
	case hangs:
		return w.hang(ctx, key)
	}
	return nil
}

// hang waits until Pawl ends the attempt. At most mostRequests attempts hang, which bounds the doubling of their timeout.
func (w *world) hang(ctx context.Context, key string) error {
	const longestTimeout = fate.DefaultTimeout << mostRequests
	if w.linger(ctx, longestTimeout) == nil {
		w.fail("the attempt with the key %s has not ended after %v", key, longestTimeout)
	}
	return errNoAnswer
}

// linger waits as a slow request does. It returns errNoAnswer if ctx ends first.
func (w *world) linger(ctx context.Context, d time.Duration) error {
	w.mu.Lock()
	x := cmp.Or(w.present[dispatch.From(ctx)], &presence{})
	w.bank.busy++
	x.lingers++
	w.mu.Unlock()
	defer func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.bank.busy--
		x.lingers--
	}()
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return errNoAnswer
	}
}

// stoodInFor returns the resumed call whose result a repetition has taken without running any code, or nil. mu is held.
func (w *world) stoodInFor(repetition string) *invocation {
	id, err := engine.ParseID(repetition)
	if v := w.invocations[repetition]; err != nil || v != nil && v.began {
		return nil
	}
	for _, v := range w.resumedCalls {
		if v.once == id.Hi && !v.undone && !v.returnedAt.IsZero() {
			return v
		}
	}
	return nil
}

// refund cancels the key of an action, or all keys that a call or a delegate with that id has sent.
func (w *world) refund(of string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.note("the bank cancels %s", of)
	whole := cmp.Or(w.stoodInFor(of), w.invocations[of])
	if whole == nil {
		w.bank.of(of).refunded, w.bank.of(of).undoSent = true, true
		return
	}
	whole.undone = true
	for _, c := range w.bank.charges {
		if slices.ContainsFunc(c.by, func(v *invocation) bool { return v.calledBy(whole) }) {
			c.refunded = true
		}
	}
}
