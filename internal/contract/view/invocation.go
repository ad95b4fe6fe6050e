// Package view shows an invocation to people and programs: one type, made in one place, for
// Go (pawl.Invocation), for /v1 and for the command line. It also cuts their lists into pages.
package view

import (
	"encoding/base64"
	"encoding/json"
	"maps"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// Invocation is one invocation as an operator sees it. pawl.Invocation has the same fields
// and explains them: the compiler checks that, since one is converted into the other.
type Invocation struct {
	ID     string        `json:"id"`
	Type   string        `json:"type"`
	Actor  string        `json:"actor"`
	Method string        `json:"method"`
	Status engine.Status `json:"status"`
	Why    string        `json:"why,omitempty"`

	Attempts    int       `json:"attempts"`
	Lost        int       `json:"lost,omitempty"`
	LastError   string    `json:"last_error,omitempty"`
	NextAttempt time.Time `json:"next_attempt,omitzero"`
	Action      string    `json:"action,omitempty"`
	Tries       int       `json:"tries,omitempty"`

	Created     time.Time     `json:"created,omitzero"`
	Due         time.Time     `json:"due,omitzero"`
	Deadline    time.Time     `json:"deadline,omitzero"`
	SleepsUntil time.Time     `json:"sleeps_until,omitzero"`
	Began       time.Time     `json:"began,omitzero"`
	Ran         time.Duration `json:"ran_ns,omitempty"`
	Ended       time.Time     `json:"ended,omitzero"`

	HeldBy struct {
		ID     string        `json:"id"`
		Type   string        `json:"type"`
		Actor  string        `json:"actor"`
		Method string        `json:"method"`
		Status engine.Status `json:"status"`
	} `json:"held_by,omitzero"`
	Before   int      `json:"before,omitempty"`
	WaitsFor []string `json:"waits_for,omitempty"`
	Callees  []string `json:"callees,omitempty"`
	Paused   bool     `json:"paused,omitempty"`
	Missing  string   `json:"missing,omitempty"`

	Progress struct {
		All      bool   `json:"all"`
		Total    int    `json:"total"`
		Answered int    `json:"answered"`
		Failed   int    `json:"failed"`
		Open     []Part `json:"open,omitempty"`
		Failures []Part `json:"failures,omitempty"`
	} `json:"progress,omitzero"`
	DelegateOf   string `json:"delegate_of,omitempty"`
	DelegateName string `json:"delegate_name,omitempty"`

	Labels  map[string]string `json:"labels,omitempty"`
	Release string            `json:"release,omitempty"`
	At      []string          `json:"at,omitempty"`
	Steps   int               `json:"steps,omitempty"`

	Form      string `json:"form"`
	Step      int    `json:"step"`
	Caller    string `json:"caller,omitempty"`
	Root      string `json:"root,omitempty"`
	Undoes    string `json:"undoes,omitempty"` // of an undo: the key of the action, or the id of the call
	Component string `json:"component,omitempty"`

	// OpenUndos is engine.Info.OpenUndos: it is empty once all undos of an ended run have ended.
	OpenUndos []string `json:"open_undos,omitempty"`

	Input json.RawMessage `json:"input,omitempty"`
	Value json.RawMessage `json:"value,omitempty"`
	Err   error           `json:"-"` // each face has its own form of errors, and sets it
}

// Of describes an invocation, but for its error.
func Of(in *engine.Info) Invocation {
	out := WithoutValues(in)
	if out.Input = JSON(in.Request.Payload); in.Outcome != nil {
		out.Value = JSON(in.Outcome.Value)
	}
	return out
}

// WithoutValues is Of without Input and Value.
func WithoutValues(in *engine.Info) Invocation {
	r := in.Request
	out := Invocation{
		ID: r.ID.String(), Type: r.Actor.Type, Actor: r.Actor.ID, Method: r.Method, Status: in.Status, Why: in.Why,
		Attempts: int(in.Attempts), Lost: int(in.Lost), NextAttempt: in.NextAttempt, Action: in.Action, Tries: int(in.ActionAttempts),
		Created: r.Created, Due: r.NotBefore, Deadline: r.Deadline(), Began: in.Began, Ran: in.Ran, Ended: in.Ended,
		Before: in.Before, WaitsFor: texts(in.WaitsFor), Callees: texts(in.Callees), Paused: in.Paused, Missing: in.Missing,
		Form: FormOf(r.Kind), Step: int(r.Step), Component: in.Worker,
		Release: in.Release, At: in.At, Steps: in.Steps,
	}
	if labels := LabelsOf(in); len(labels) > 0 {
		out.Labels = labels
	}
	out.addProgress(in)
	for _, w := range in.Waits {
		if w.Sleep && (out.SleepsUntil.IsZero() || w.Until.Before(out.SleepsUntil)) {
			out.SleepsUntil = w.Until
		}
	}
	if in.LastError != nil {
		out.LastError = in.LastError.Text()
	}
	if h := in.HeldBy; h != nil {
		by := &out.HeldBy
		by.ID, by.Type, by.Actor, by.Method, by.Status = h.ID.String(), h.Actor.Type, h.Actor.ID, h.Method, h.Status
	}
	if r.Caller != nil {
		out.Caller, out.Root = r.Caller.ID.String(), r.Root().ID.String()
	}
	if r.Undo != nil && r.Undo.When != engine.UndoDeferred {
		out.Undoes = r.Undo.Of.String()
	}
	for _, id := range in.OpenUndos {
		out.OpenUndos = append(out.OpenUndos, id.String())
	}
	return out
}

// LabelsOf returns the labels of a run: those that it has set, and for other keys those of its start. It leaves out the trace
// context, which travels as labels, and is of no use in a list.
func LabelsOf(in *engine.Info) map[string]string {
	labels := map[string]string{}
	if in.Request.IsRun() {
		maps.Insert(labels, in.Request.Labels.All)
		delete(labels, "traceparent")
		delete(labels, "tracestate")
	}
	maps.Insert(labels, in.Labels.All)
	return labels
}

// FormOf names a kind of request: tell, nested or call.
func FormOf(k engine.Kind) string {
	switch k {
	case engine.KindNested:
		return "nested"
	case engine.KindCall:
		return "call"
	}
	return "tell"
}

func texts(ids []engine.ID) []string {
	var out []string
	for _, id := range ids {
		out = append(out, id.String())
	}
	return out
}

// JSON gives a payload as JSON: itself if it is that, else {"base64": "..."}. It gives nil for a reference: see [Show].
func JSON(b []byte) json.RawMessage {
	if len(b) == 0 || large.Is(b) {
		return nil
	}
	if json.Valid(b) && !engine.TooDeep(b) { // else the document around it could not be decoded
		return b
	}
	out, err := json.Marshal(map[string]string{"base64": base64.StdEncoding.EncodeToString(b)})
	if err != nil {
		return nil // a map of strings always encodes
	}
	return out
}
