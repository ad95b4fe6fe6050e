package lines

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"time"
	"unicode/utf8"
	"unsafe"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Version is the version of the protocol, and OldestVersion the oldest one that an SDK may speak.
const (
	Version       = 2
	OldestVersion = 2
)

// Message is a message of either direction. docs/reference/protocol.md says which fields each op has.
type Message struct {
	Op  string `json:"op"`
	N   int64  `json:"n,omitempty"`   // numbers a request of the application
	Run int64  `json:"run,omitempty"` // numbers an attempt
	Obj int64  `json:"obj,omitempty"` // numbers an instance
	Target
	Key     string          `json:"key,omitempty"`
	Inv     string          `json:"inv,omitempty"`
	Step    int64           `json:"step,omitempty"`
	Attempt int64           `json:"try,omitempty"`
	Value   json.RawMessage `json:"value,omitempty"`
	Turn    int             `json:"turn,omitempty"`  // see dispatch.Action.Turn
	Fence   string          `json:"fence,omitempty"` // of a done that allows an attempt: the text of a dispatch.AttemptToken
	Quiet   bool            `json:"quiet,omitempty"` // the value of this attempt may come in an acted without n

	Now     int64  `json:"now,omitempty"`     // the recorded clock of a workflow's run or a method, in Unix milliseconds
	Replays bool   `json:"replays,omitempty"` // an earlier attempt has run the code that follows
	Seed    string `json:"seed,omitempty"`    // of the run's random values

	MethodSeed string `json:"method_seed,omitempty"` // is Seed for a method
	Arrived    int64  `json:"arrived,omitempty"`     // when the engine accepted the request of a run, in Unix milliseconds, unless that is Now
	Body
}

// Seconds is a duration on the wire.
type Seconds float64

// Duration returns s, within 0 and 200 years.
func (s Seconds) Duration() time.Duration {
	return time.Duration(min(max(s, 0), 200*365*86400) * Seconds(time.Second))
}

// Within is the field within, whose absence differs from 0.
type Within Seconds

// Duration returns w as Seconds.Duration does, and 0 if it is absent.
func (w *Within) Duration() time.Duration {
	if w == nil {
		return 0
	}
	return Seconds(*w).Duration()
}

// deadline returns the time until a question or an invocation expires. It is 0, for never, only if w is absent.
func (w *Within) deadline() time.Duration {
	if w == nil {
		return 0
	}
	return max(w.Duration(), 1)
}

// Limit is an engine.Limit on the wire.
type Limit struct {
	Name     string  `json:"name"`
	AtOnce   int     `json:"at_once,omitempty"`
	Rate     int     `json:"rate,omitempty"`
	Per      Seconds `json:"per,omitempty"`
	Share    string  `json:"share,omitempty"`
	Each     int     `json:"each,omitempty"`
	RateEach int     `json:"rate_each,omitempty"`
	Cost     int     `json:"cost,omitempty"` // of an action
}

func (l *Limit) limit() *engine.Limit {
	return &engine.Limit{Name: l.Name, AtOnce: l.AtOnce, Rate: l.Rate, Per: l.Per.Duration(), Share: l.Share, Each: l.Each, RateEach: l.RateEach}
}

// Target is a method of an actor with its input.
type Target struct {
	To     [2]string       `json:"to,omitzero"`
	Method string          `json:"method,omitempty"`
	Input  json.RawMessage `json:"input,omitempty"`
}

func (t *Target) actor() engine.Actor { return engine.Actor{Type: t.To[0], ID: t.To[1]} }

// call returns the request for t, or an error for names that users cannot call.
func (t *Target) call() (dispatch.Call, error) {
	c := dispatch.Call{To: t.actor(), Method: t.Method, Payload: t.Input}
	if t.Method == "" || (engine.Method{Name: t.Method}).Internal() {
		return c, errorf(engine.ErrBadMethod, "%q is not the name of a method", t.Method)
	}
	return c, engine.CheckNames(c.To, c.Method)
}

// due returns the time that after or at names, or the zero time.
func (m *Message) due() time.Time {
	if m.After != nil {
		return time.Now().Add(m.After.Duration())
	}
	return m.At
}

// Decode parses one line. The message does not refer to the line.
func Decode(line []byte) (*Message, error) {
	if !utf8.Valid(line) {
		return nil, errors.New("a line is not UTF-8")
	}
	m := &Message{}
	if err := json.Unmarshal(line, m); err != nil {
		return nil, fmt.Errorf("the line %.80q is not a message: %w", line, err)
	}
	m.attachMarks()
	return m, nil
}

// Append appends the line of m to b. Its JSON values must be valid, and without line breaks.
// It writes the frequent fields itself, since that shows in the CPU time of a whole order.
func (m *Message) Append(b []byte) []byte {
	m = m.detachMarks()
	b = appendString(append(b, `{"op":`...), m.Op)
	number := func(name string, n int64) {
		if n != 0 {
			b = strconv.AppendInt(append(b, name...), n, 10)
		}
	}
	text := func(name, s string) {
		if s != "" {
			b = appendString(append(b, name...), s)
		}
	}
	value := func(name string, v []byte) {
		if len(v) > 0 {
			b = append(append(b, name...), v...)
		}
	}
	number(`,"n":`, m.N)
	number(`,"run":`, m.Run)
	number(`,"obj":`, m.Obj)
	if m.To != [2]string{} {
		b = appendString(append(b, `,"to":[`...), m.To[0])
		b = append(appendString(append(b, ','), m.To[1]), ']')
	}
	text(`,"method":`, m.Method)
	value(`,"input":`, m.Input)
	text(`,"key":`, m.Key)
	text(`,"inv":`, m.Inv)
	number(`,"step":`, m.Step)
	number(`,"try":`, m.Attempt)
	value(`,"value":`, m.Value)
	number(`,"turn":`, int64(m.Turn))
	text(`,"fence":`, m.Fence)
	if m.Quiet {
		b = append(b, `,"quiet":true`...)
	}
	number(`,"now":`, m.Now)
	if m.Replays {
		b = append(b, `,"replays":true`...)
	}
	text(`,"seed":`, m.Seed)
	text(`,"method_seed":`, m.MethodSeed)
	number(`,"arrived":`, m.Arrived)
	return append(m.Body.append(b), '}', '\n')
}

// append appends the fields of r, each behind a comma.
func (r *Body) append(b []byte) []byte {
	others := *r
	if r.State != nil && len(r.State) == 0 { // that of a new actor
		b, others.State = append(b, `,"state":{}`...), nil
	}
	if others.isBlank() {
		return b
	}
	object := encodeUnescaped(new(others))
	if fields := object[1 : len(object)-1]; len(fields) > 0 {
		b = append(append(b, ','), fields...)
	}
	return b
}

// isBlank reports whether all bytes of r are zero, so that it has no field. Reflection over its
// fields would cost more than the rest of a message.
func (r *Body) isBlank() bool {
	type memory = [unsafe.Sizeof(Body{})]byte
	return *(*memory)(unsafe.Pointer(r)) == memory{}
}

func appendString(b []byte, s string) []byte {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c == '"' || c == '\\' || c >= utf8.RuneSelf {
			return append(b, encode(s)...)
		}
	}
	return append(append(append(b, '"'), s...), '"')
}

// encode returns the JSON of a value of this package.
func encode(v any) json.RawMessage {
	b, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("lines: encode %T: %v", v, err))
	}
	return b
}

// encodeUnescaped is encode without the escapes for HTML, which could make a value of the application six times as long.
func encodeUnescaped(v any) json.RawMessage {
	b, err := exactjson.ShowUnescaped(v)
	if err != nil {
		panic(fmt.Sprintf("lines: encode %T: %v", v, err))
	}
	return b
}

// inline returns a recorded value in a form that can be part of a line. It returns
// ErrBadPayload for the value of another codec.
func inline(what string, value []byte) (json.RawMessage, error) {
	if len(value) > 0 && (!utf8.Valid(value) || !json.Valid(value)) {
		return nil, errorf(engine.ErrBadPayload, "%s is not JSON in UTF-8: all workers must use the JSON codec", what)
	}
	if bytes.IndexByte(value, '\n') < 0 && bytes.IndexByte(value, '\r') < 0 {
		return value, nil
	}
	return encodeUnescaped(json.RawMessage(value)), nil
}

// attachMarks moves the marks of a message of the application behind their values.
func (m *Message) attachMarks() {
	if m.Marks == nil {
		return
	}
	m.Input, m.Value = args.WithMarks(m.Input, m.Marks["input"]), args.WithMarks(m.Value, m.Marks["value"])
	if t := m.Tail; t != nil {
		t.Input = args.WithMarks(t.Input, m.Marks["tail"])
	}
	if u := m.Undo; u != nil {
		u.Input = args.WithMarks(u.Input, m.Marks["undo"])
	}
	for name, value := range m.Set {
		m.Set[name] = args.WithMarks(value, m.Marks["."+name])
	}
	m.Marks = nil
}

// detachMarks returns a message for the application, with the marks in their own field. It
// does not change m.
func (m *Message) detachMarks() *Message {
	out := m
	detach := func(prefix, name string, recorded []byte, keep func(json.RawMessage)) {
		value, marks := args.CutMarks(recorded)
		if marks == "" {
			return
		}
		if out == m {
			out = new(*m)
			out.State, out.Marks = maps.Clone(m.State), map[string]string{}
		}
		out.Marks[prefix+name] = marks
		keep(value)
	}
	detach("", "input", m.Input, func(v json.RawMessage) { out.Input = v })
	detach("", "value", m.Value, func(v json.RawMessage) { out.Value = v })
	detach("", "progress", m.Progress, func(v json.RawMessage) { out.Progress = v })
	for name, recorded := range m.State {
		detach(".", name, recorded, func(v json.RawMessage) { out.State[name] = v })
	}
	return out
}
