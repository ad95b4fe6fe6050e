package lines

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/rules/stateversion"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/erasure"
	"github.com/pawl-go/pawl/internal/worker/topics"
)

// Type describes an actor type in a hello.
type Type struct {
	Methods  []string `json:"methods"`
	ReadOnly []string `json:"readonly,omitempty"` // some of Methods
	Fields   []string `json:"fields,omitzero"`    // maps included; nil if the SDK cannot know that there are none
	Logs     []string `json:"logs,omitempty"`     // further fields; typeOf adds them to Fields
	Maps     []string `json:"maps,omitzero"`      // some of Fields; nil if the SDK does not know all fields
	// Forms holds the first values of the fields, in a language without types. Their members stand for those of a type.
	Forms map[string]json.RawMessage `json:"forms,omitempty"`
	// Removed is that of dispatch.Type.
	Removed []string           `json:"removed,omitempty"`
	Indexes []Index            `json:"indexes,omitempty"`
	Limits  map[string]Limit   `json:"limits,omitempty"`  // by method
	Backoff map[string]Backoff `json:"backoff,omitempty"` // by method
	// Threads lists the methods that keep a thread while they wait, so that fewer of them may.
	Threads []string `json:"threads,omitempty"`
	// Inputs holds the JSON Schemas of the inputs, by method. The console makes its forms from them.
	Inputs map[string]json.RawMessage `json:"inputs,omitempty"`
	// Was holds the former names of methods and fields, by their present ones.
	Was  map[string]string `json:"was,omitempty"`
	Idle Seconds           `json:"idle,omitempty"`
	Keep Seconds           `json:"keep,omitempty"` // of a workflow

	LimitRuns *Limit `json:"limit_runs,omitempty"` // of a workflow

	// FormerSteps is that of dispatch.Type.
	FormerSteps map[string]string `json:"former_steps,omitempty"`

	SuspendAfter *Within `json:"suspend_after,omitempty"`

	ActionsOnly bool `json:"actions_only,omitempty"`

	StateVersion int   `json:"state_version,omitempty"` // 0: that of the last conversion
	Conversions  []int `json:"conversions,omitempty"`   // the versions to which they lead

	versions *stateversion.Versions // see setVersions

	conflicts sync.Map // the fields whose conflict of Was has been logged
}

// Field returns the name under which a field is recorded. A renamed field keeps its durable field, so
// that two versions of an application can run side by side.
func (t *Type) Field(field string) string { return cmp.Or(t.Was[field], field) }

// mayHaveFields reports whether the type has durable fields, or its objects may create some.
func (t *Type) mayHaveFields() bool {
	isFunction := slices.Contains(t.Methods, engine.WorkflowMethod) || slices.Contains(t.Methods, engine.UndoMethod)
	return len(t.Fields) > 0 || t.Fields == nil && !isFunction
}

// field is the reverse of Field. It returns false for a durable field that a renamed field hides.
func (t *Type) field(field string) (string, bool) {
	for name, former := range t.Was {
		if former == field && !slices.Contains(t.Methods, name) {
			return name, true
		}
	}
	return field, t.Was[field] == ""
}

// defaultRuns is the number of methods that run at once unless the hello names another.
const defaultRuns = 1000

// maxWaitingThreads is the dispatch.Method.MaxWaiting of a method in Type.Threads.
const maxWaitingThreads = 2000

// hello joins the engine. A later hello joins it as a further worker, with the new types.
func (l *link) hello(m *Message) error {
	if err := checkVersion(m.V); err != nil {
		return err
	}
	if l.client == nil {
		l.isFull, l.hasDefaults, l.language = m.Full, m.hasDefaults(), fate.Language(m.SDK)
		l.log = l.relayLog()
	}
	h := Hosting{SDK: m.SDK, Version: m.Build, Logger: l.log, EndsProcess: l.cfg.Parent, Schema: inputSchemas(m.Types), Drain: func(grace time.Duration) {
		drain := &Message{Op: "drain"}
		if grace != 0 {
			drain.Within = new(Within(grace.Seconds()))
		}
		l.send(drain)
	}}
	h.Answers = map[string]dispatch.Answer{engine.InquiryAnswer: l.tryAnswer}
	if m.Erases {
		h.Answers[erasure.Question] = erasure.Answer(l.runInDatabases)
	}
	for _, name := range slices.Sorted(maps.Keys(m.Types)) {
		t, err := l.typeOf(name, m.Types[name], 0) // Config.Hosted gets the versions of all types
		if err != nil {
			return err
		}
		if l.hosted[name] {
			continue
		}
		h.Types, l.hosted[name] = append(h.Types, t), true
	}
	if l.client == nil || len(h.Types) > 0 {
		if err := l.join(h, m); err != nil {
			return err
		}
	}
	l.send(&Message{Op: "hello", Body: Body{HelloOp: HelloOp{V: Version}}})
	return nil
}

// checkVersion rejects an SDK that speaks a version of the protocol which this engine does not.
func checkVersion(v int) error {
	switch {
	case v < OldestVersion:
		return errorf(engine.ErrBadPayload, "the SDK is too old: it speaks version %d of the protocol, and this engine version %d. "+
			"Upgrade the SDK to the release of the engine, as the changelog describes", v, Version)
	case v > Version:
		return errorf(engine.ErrBadPayload, "the engine is too old: it speaks version %d of the protocol, and the SDK version %d. "+
			"Upgrade the engine to the release of the SDK", Version, v)
	}
	return nil
}

// hasDefaults reports whether a hello has "defaults":true. A step has the member of that name too, with another type.
func (m *Message) hasDefaults() bool { return string(m.Defaults) == "true" }

func (l *link) join(h Hosting, m *Message) error {
	c, err := l.cfg.New(h)
	if err != nil {
		return err
	}
	if l.client == nil {
		l.client = c
		l.owner = sync.OnceValue(func() string { return dispatch.KeyOwner(c.Session()) })
	}
	if l.slots == nil && len(h.Types) > 0 {
		l.slots = newSlots(cmp.Or(max(m.Runs, 0), defaultRuns))
	}
	l.joined = append(l.joined, c)
	if err := c.Join(l.ctx, l.cfg.Engine); err != nil {
		if errors.Is(err, engine.ErrUnavailable) && l.ctx.Err() == nil { // the application gets no bye, and so no reason
			l.cfg.Logger.Warn("an application cannot join the engine, and may try again", "error", err)
		}
		return err
	}
	l.wg.Go(func() {
		<-c.Fenced()
		l.end()
	})
	if l.cfg.Hosted != nil && len(h.Types) > 0 {
		l.wg.Go(func() { l.cfg.Hosted(l.ctx, c.Session(), m.Types) })
	}
	return nil
}

// typeOf returns a described type. Rehearsal is the number of a check that has it, or 0.
func (l *link) typeOf(name string, d *Type, rehearsal int64) (*dispatch.Type, error) {
	switch {
	case name == "" || topics.IsReserved(name):
		return nil, errorf(engine.ErrBadMethod, "%q cannot be the name of an actor type", name)
	case d == nil || len(d.Methods) == 0:
		return nil, errorf(engine.ErrBadMethod, "the actor type %s has no methods", name)
	}
	d.Fields = append(d.Fields, d.Logs...)
	indexes, err := d.indexes(name)
	if err != nil {
		return nil, err
	}
	if err := l.setVersions(name, d, rehearsal); err != nil {
		return nil, err
	}
	t := &dispatch.Type{Name: name, Indexes: indexes, Versions: d.versions, Methods: map[string]*dispatch.Method{}, IdleAfter: d.Idle.Duration()}
	t.ActionsOnly, t.Keep, t.Stateless = d.ActionsOnly, d.Keep.Duration(), slices.Contains(d.Methods, engine.WorkflowMethod)
	t.HasFields = d.mayHaveFields()
	t.Linger = d.SuspendAfter.deadline()
	t.FormerSteps, t.Language = d.FormerSteps, l.language
	d.stateFields(t)
	if t.Stateless && len(d.Methods)+len(d.Fields)+len(d.ReadOnly) > 1 {
		return nil, errorf(engine.ErrBadMethod, "the workflow %s has fields or further methods: keep its state in local variables, or in an actor that it calls", name)
	}
	t.New = func(id string) dispatch.Instance {
		return &instance{l: l, typ: d, actor: engine.Actor{Type: name, ID: id}, number: l.numbers.Add(1)}
	}
	for _, method := range d.Methods {
		m := &dispatch.Method{Name: method, ReadOnly: slices.Contains(d.ReadOnly, method)}
		if slices.Contains(d.Threads, method) {
			m.MaxWaiting = maxWaitingThreads
		}
		for _, called := range []string{method, cmp.Or(d.Was[method], method)} {
			if other := t.Method(called); other != nil && other != m {
				return nil, errorf(engine.ErrBadMethod, "%s.%s and %s.%s are one name, since case and underscores do not count: rename one", name, other.Name, name, called)
			}
			if err := engine.CheckNames(engine.Actor{Type: name}, called); err != nil {
				return nil, err
			}
			t.Methods[called] = m
		}
	}
	return t, cmp.Or(d.setLimits(t), d.setBackoffs(t))
}

// setLimits gives a hosted type the limits of its methods and of its open runs.
func (t *Type) setLimits(hosted *dispatch.Type) error {
	for method, limit := range t.Limits {
		if hosted.Methods[method] == nil {
			return errorf(engine.ErrBadMethod, "the limit %q is for %s.%s, which is no method", limit.Name, hosted.Name, method)
		}
		if err := hosted.Methods[method].SetLimit(*limit.limit()); err != nil {
			return err
		}
	}
	switch {
	case t.LimitRuns == nil:
		return nil
	case t.LimitRuns.Cost != 0:
		return errorf(engine.ErrBadMethod, "the limit %q on the open runs of %s has a cost, which only an action can have", t.LimitRuns.Name, hosted.Name)
	}
	return hosted.LimitRuns(*t.LimitRuns.limit())
}
