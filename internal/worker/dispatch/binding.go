package dispatch

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/rules/stateversion"
)

// Config describes one worker.
type Config struct {
	Name    string // of the worker; required
	Version string // of its build
	Types   []*Type
	Logger  *slog.Logger // default slog.Default()
	Depth   int          // nested calls, default 1,000
	// PayloadLimit bounds an argument, a result, an event and one state value, in bytes. OutcomeLimit bounds the writes, tells and
	// result of one outcome together, without the large values among them.
	PayloadLimit, OutcomeLimit int // default and at most 256 MiB; default 16 MiB
	// DecodeInput is nil unless the application has its own codec. It returns an input as JSON, or nil if the codec hides the value.
	DecodeInput func([]byte) []byte
	// Answers holds the handlers for questions of other workers (engine.Session.Ask), by
	// name.
	Answers map[string]Answer
	// Owner is the object that created the worker. Worker.Owner returns it.
	Owner any
	// Sleepers is the number of actions that wait in memory before the methods that may rest do so (rest.go);
	// default 1,000. If it is negative, as in tests, every method rests at every wait.
	Sleepers int
	// Linger is the longest wait for which the run of a workflow stays in memory (workflow_suspend.go); default 2 min.
	Linger time.Duration
	// Groups keeps each tree of invocations in its group, also if the engine has no shards.
	Groups bool
	// EndsProcess says that the engine is closed when the worker has drained: see engine.Departing.
	EndsProcess bool
	// LargeValuesFrom is the size in bytes from which each result is compressed for a server. The simulation sets it, since its results are
	// short. With 0, results from 1 KiB on are compressed if that saves space.
	LargeValuesFrom int
	// ApartFrom is the size in bytes from which each value is stored apart, also a durable field. It is for tests too. With 0 the sizes are
	// those of package large.
	ApartFrom int
	// Jitter draws a duration in [0, n) for a backoff; default rand.N.
	Jitter func(n time.Duration) time.Duration
	// OnTestReplay, if set, has runs replayed after each step (workflow_eachstep.go), and is called before each such replay. It must not
	// block, or call the worker.
	OnTestReplay func(run engine.ID)
	// ShowsValues adds the two values of a replay that differs to the message. It is for tests, whose reader cannot open the run's page.
	ShowsValues bool

	callees func(typ string) []*engine.Type // of a Rehearser, which has no members; see otherNames
}

const defaultOutcomeLimit = 16 << 20

// inlineLimit bounds the values that are never stored apart: an error, and the subject of a question.
func (c *Config) inlineLimit() int { return min(c.PayloadLimit, large.Inspected) }

// LingerInTests is the Config.Linger of a test on a virtual clock, in which a run is suspended at every wait.
const LingerInTests = time.Microsecond

// Answer answers a question to a worker. It may be called before Join has returned.
type Answer func(ctx context.Context, c *Worker, body []byte) ([]byte, error)

// Gate is an optional interface of a session. It is called on the goroutine of an attempt
// before the attempt begins and before it waits for a commit, and may block. An error says
// that the worker has failed, and the attempt does not begin. Simulations of failures
// use it; no engine is one.
type Gate interface {
	Starting(by engine.Attempt, r *engine.Request) error
}

func (c *Config) validate() error {
	if c.Name == "" {
		return errors.New("dispatch: a process needs a name")
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	setDefault(&c.Depth, 1000)
	setDefault(&c.Sleepers, 1000)
	setDefault(&c.Linger, 2*time.Minute)
	setDefault(&c.PayloadLimit, large.Limit)
	setDefault(&c.OutcomeLimit, defaultOutcomeLimit)
	if c.PayloadLimit > large.Limit {
		return fmt.Errorf("the limit of payloads is %d bytes, and can be at most %d (256 MiB)", c.PayloadLimit, large.Limit)
	}
	if c.Jitter == nil {
		c.Jitter = rand.N[time.Duration]
	}
	for _, t := range c.Types {
		setDefault(&t.IdleAfter, 5*time.Minute)
		setDefault(&t.MaxAttempts, 16)
		if err := t.checkWaits(); err != nil {
			return err
		}
		if t.Methods[engine.WorkflowMethod] != nil {
			t.ActionsOnly = true
		}
		if t.Methods[engine.WorkflowMethod] != nil || t.Methods[engine.UndoMethod] != nil {
			setDefault(&t.MaxLive, sweptAtOnce) // its instances have no state
		}
	}
	return nil
}

func setDefault[T int | time.Duration](v *T, d T) {
	if *v == 0 {
		*v = d
	}
}

// Type is an actor type that the worker hosts. The dispatcher reads it only.
type Type struct {
	Name     string
	Identity string // of the implementation; see engine.Type
	Indexes  []engine.Index
	Language fate.Language      // of the code, for the advice in messages; "" if it is unknown
	Methods  map[string]*Method // by every name they are called by, former ones included
	// Any runs the methods that are not in Methods, for a binding that learns only from the
	// application which methods there are. Nil: they do not exist.
	Any *Method
	New func(id string) Instance

	IdleAfter         time.Duration // an instance idle for so long is dropped; default 5 min
	BusyTimeout       time.Duration // how long a call waits for its turn on an actor, see busy.go; 0: for ever
	MaxLive           int           // instances kept while idle; 0: as many as fit, see idleroom.go
	MaxAttempts       int           // attempts lost by death before parking; default 16
	Backoff           *Backoff      // of the methods without their own; nil for none
	PassWhileRetrying bool          // a retry goes to the end of the flow
	ActionsOnly       bool          // see engine.Type and early.go
	Opaque            bool          // see engine.Type
	Keep              time.Duration // see engine.Type
	OpenRuns          *engine.Limit // see engine.Type, and LimitRuns
	Linger            time.Duration // of a workflow; 0 for Config.Linger
	Stateless         bool          // it has no durable fields, as a workflow, so a new instance reads none
	HasFields         bool          // it has durable fields, so an effect is the point of no return of its methods: see hold.go
	Deactivates       bool          // its instances have a hook that Deactivate runs: see deactivate.go

	// Versions is nil unless the state has a version above 1: see stateversion.go.
	Versions *stateversion.Versions

	// StatesFields, Fields and OtherNames are those of engine.Type.
	StatesFields bool
	Fields       []engine.FieldName
	OtherNames   map[string][]string
	// Removed has the names (Lost.Name) of the fields that the code lacks on purpose.
	Removed []string
	// IsUntyped is true if the code cannot tell which members of an input it knows.
	IsUntyped bool

	// FormerSteps has the former names of a workflow's steps by their present ones. A name that ends in * stands for all that begin so.
	FormerSteps map[string]string
	// SameValue compares two inputs of an application's own codec, which may write other bytes each time. It is nil without such a codec.
	SameValue func(x, y []byte) bool
	// Codec is nil unless the inputs of steps need decoding before they are compared.
	Codec *Codec
}

// Method finds a method in Methods by the rule of [engine.Type.Method].
func (t *Type) Method(name string) *Method {
	if m := t.Methods[name]; m != nil {
		return m
	}
	first := ""
	for other := range t.Methods {
		if engine.SameName(other, name) && (first == "" || other < first) {
			first = other
		}
	}
	return t.Methods[first]
}

// Method is a callable method. Code is the binding's own.
type Method struct {
	Name     string
	ReadOnly bool
	Limit    *engine.Limit // nil for none; a read-only method has none
	Backoff  *Backoff      // nil for that of the type
	// MaxWaiting bounds the attempts of the method that wait in memory (waiting.go); default 10,000.
	MaxWaiting int
	Code       any
}

// Instance is an actor in memory, as the binding (the Go SDK, or a paired
// process) makes it. The dispatcher never runs two of its methods at once, apart
// from Invoke, which is entered again while an outer Invoke waits for a call.
type Instance interface {
	// Load gives the instance the recorded flat durable fields of the actor, before anything else. An
	// error parks the invocation: state is never overwritten by code that could not read it.
	Load(fields []engine.Field) error
	// Activate runs the application's own hook, as part of the first
	// invocation's attempt: an error is that attempt's outcome.
	Activate(attempt *Attempt) error
	// Invoke runs a method. Panics are the dispatcher's to recover.
	Invoke(attempt *Attempt, m *Method, payload []byte) Result
	// Writes encodes the changes since the last Recorded or Discard and appends them to dst.
	// It is called with the turn held: at the end of a method, at Sync, and before a re-entry.
	// An error (too large, does not encode) fails the method.
	Writes(dst []engine.Write) ([]engine.Write, error)
	// Recorded says that the changes up to the last Writes are recorded.
	Recorded()
	// Discard undoes all changes since the last Recorded or Discard.
	Discard()
	// Settle is called when no method is left on the instance: decoded values
	// that code may still hold must not leak into the next run.
	Settle()
	// Deactivate runs the application's hook. It neither writes nor calls.
	Deactivate()
}

// WriteTracker is an optional interface of an Instance whose application may keep copies of its writes in memory, as in a plain field that
// caches a durable field. Discard cannot undo those copies, so such an instance is dropped when the writes, reminders or tells of an attempt are discarded.
type WriteTracker interface {
	// HasWrites reports whether the code has written since the last Recorded or Discard, also if the application has undone that by itself.
	HasWrites() bool
}

// Leaver is an optional interface of an Instance that represents an object in another
// process, which outlives it. Every instance that is made and not used any more is told,
// whatever the reason, and not only an idle one.
type Leaver interface {
	// Leave says that the instance is out of use. It comes before another
	// instance of the actor is made, and Deactivate follows on another goroutine,
	// perhaps when that one is there. It is called with locks held: it does not
	// block, and calls nothing of the worker.
	Leave()
}

// Result is how a method's code ended, as the binding understood it. At most one
// of Failure, Tail and Retry is set; with none of them it is Value.
type Result struct {
	// IsPlain is true if Go code has returned an error of its own that it has not declared.
	IsPlain bool

	Value   []byte
	Failure *engine.Failure
	Tail    *Tail
	Retry   *Retry
}

// Tail is a tail call.
type Tail struct {
	To      engine.Actor
	Method  string
	Payload []byte
	Release bool // release the lock although the actor is the same
	// After makes the next step a continuation, which needs Release. No SDK sets it: the engine suite does, to store what Pawl 0.10 did.
	After  *engine.After
	Labels *engine.Labels // nil: those of the present step
}

// Retry asks for another attempt: RetryAfter, a temporary error, RetryErrors.
type Retry struct {
	Cause error
	After time.Duration // negative: the dispatcher's own backoff

	// NamedWait is true if the method has chosen After.
	NamedWait bool
	// Unasked is true if the method has not asked for the retry: its attempt has timed out, or Pawl has had a temporary
	// error. The next attempt then finds the refusals of this one.
	Unasked bool

	keepsPlace bool // no request passes, also with Type.PassWhileRetrying
}

// Call is a request to make, from a method or from outside.
type Call struct {
	To      engine.Actor
	Method  string
	Payload []byte

	Key      string // idempotency key
	BriefKey bool   // an SDK has made up the key: see engine.Request

	Once string // the nested call is made once under this name
	Undo *Call  // the tell that takes back a nested call, or a delegate; only To, Method, Payload and Finally count
	// Finally is engine.Undo.Finally, for the call that is an undo. With engine.UndoMethod it needs no id and no payload.
	Finally bool
	// Declared says what going back does with the step.
	Declared Declaration
	// NotBefore delays a tell. With a monotonic reading, as time.Now().Add has, it is a
	// delay that goes back with the clock.
	NotBefore time.Time
	// Within is the time from the request, or the end of its delay, to its deadline; 0 for none.
	Within time.Duration
	// AtOnce sends a tell of a method now, whatever becomes of the attempt: a retry
	// sends it again. Others leave with the outcome.
	AtOnce bool
	// NewRun lets the start of a workflow, which Key names, begin a new run if the last run has ended: see engine.OfferStart.
	NewRun bool
	// Tracked is engine.Request.Tracked.
	Tracked bool
	// Detached: made in a method, but not nested in it.
	Detached bool
	// Awaited is true if the caller of Go waits for the outcome next: engine.Effects.Awaited.
	Awaited bool
	Person  string // see engine.Effects
	// FromOutside is true if no code of this release has written the payload, so the callee may ignore members.
	FromOutside bool

	labels      engine.Labels    // of the context
	shielded    bool             // likewise
	keepsResult bool             // see Wait
	keyID       engine.ID        // of the Key
	startToken  uint64           // see engine.Request
	fires       *engine.Reminder // nil unless the call is a firing by hand
}
