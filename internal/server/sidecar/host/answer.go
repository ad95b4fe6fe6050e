package host

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// RefusedCode begins the code of a failure that keeps the HTTP status with
// which the application refused: "http.418".
const RefusedCode = "http."

// refusal is the failure of an answer of 400 and above: the caller gets it as
// it is.
func (a *answer) refusal() *engine.Failure {
	return &engine.Failure{Code: RefusedCode + strconv.Itoa(a.status), Message: string(a.body)}
}

// body is the body of an answer to an activation or an invocation.
type body struct {
	Error    bool            `json:"error"`
	Message  string          `json:"message"`
	Stack    string          `json:"stack"`
	Value    json.RawMessage `json:"value"`
	TailCall bool            `json:"tailCall"`
	State    *Changes        `json:"state"`
}

// thrown is the failure of an answer that reports an error.
func (a *answer) thrown() *engine.Failure {
	var b body
	if json.Unmarshal(a.body, &b) != nil || !b.Error {
		return nil
	}
	if b.Message == "" {
		b.Message = messageOf(b.Stack)
	}
	return &engine.Failure{Message: b.Message, Detail: []byte(b.Stack)}
}

// messageOf is the line of a stack trace that names the error: the last one in Python,
// whose client for KAR sends nothing else, and the first one in Java.
func messageOf(stack string) string {
	lines := strings.Split(strings.TrimSpace(stack), "\n")
	if strings.HasPrefix(stack, "Traceback") {
		return lines[len(lines)-1]
	}
	return lines[0]
}

// result decodes the answer to an invocation into its result and the changes of the actor's
// state.
func (a *answer) result(attempt *dispatch.Attempt) (dispatch.Result, *Changes) {
	switch {
	case a.status == http.StatusNoContent:
		return dispatch.Result{}, nil
	case a.status == http.StatusNotFound:
		return dispatch.Result{Failure: engine.Fail(engine.ErrNoMethod, string(a.body))}, nil
	case a.status >= 300:
		return dispatch.Result{Failure: a.refusal()}, nil
	case len(bytes.TrimSpace(a.body)) == 0:
		return dispatch.Result{}, nil
	case !utf8.Valid(a.body):
		return dispatch.Result{Failure: engine.Fail(engine.ErrBadPayload, "the application answered "+attempt.Method()+" with text that is not UTF-8")}, nil
	}
	var b body
	if err := json.Unmarshal(a.body, &b); err != nil {
		return dispatch.Result{Failure: engine.Fail(engine.ErrBadPayload,
			fmt.Sprintf("the application answered %s with a body that is not {value} or {error,message,stack}: %v", attempt.Method(), err))}, nil
	}
	switch {
	case b.Error:
		return dispatch.Result{Failure: a.thrown()}, nil
	case b.TailCall:
		return tailOf(attempt, b.Value), b.State
	}
	return dispatch.Result{Value: b.Value}, b.State
}

// tail is the value of an answer that ends with a tail call.
type tail struct {
	ActorType   string          `json:"actorType"`
	ActorID     string          `json:"actorId"`
	ServiceName string          `json:"serviceName"`
	Path        string          `json:"path"`
	Method      string          `json:"method"`
	Payload     json.RawMessage `json:"payload"` // an array as a string, for an actor
	ReleaseLock string          `json:"releaseLock"`
}

func tailOf(attempt *dispatch.Attempt, value []byte) dispatch.Result {
	bad := func(why string) dispatch.Result {
		return dispatch.Result{Failure: engine.Fail(engine.ErrBadPayload, "the application answered with a tail call "+why)}
	}
	var t tail
	if err := json.Unmarshal(value, &t); err != nil {
		return bad("that does not decode: " + err.Error())
	}
	payload := []byte(t.Payload)
	if text := ""; json.Unmarshal(t.Payload, &text) == nil {
		payload = []byte(text)
	}
	if t.ServiceName != "" {
		r := Request{Verb: t.Method, Path: t.Path, Body: payload, AsValue: true}
		if r.Verb == "" {
			r.Verb = http.MethodPost
		}
		r.Header = http.Header{"Content-Type": {"application/json"}}
		call := r.Call(t.ServiceName, attempt.Worker().Session().NewID().String())
		return dispatch.Result{Tail: &dispatch.Tail{To: call.To, Method: call.Method, Payload: call.Payload}}
	}
	method := strings.TrimPrefix(t.Path, "/")
	if t.ActorType == "" || t.ActorID == "" || method == "" {
		return bad("that names no actor and path, and no service")
	}
	return dispatch.Result{Tail: &dispatch.Tail{
		To: engine.Actor{Type: t.ActorType, ID: t.ActorID}, Method: method,
		Payload: args.Mark(payload), Release: t.ReleaseLock == "true",
	}}
}

// Knows reports whether a living worker hosts the type as one of ours.
func Knows(c *dispatch.Worker, typ string) bool {
	hosts := c.Session().Members().Hosting(typ)
	return slices.ContainsFunc(hosts, func(t *engine.Type) bool { return t.Identity == Identity })
}
