package v1

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/pawltype"
)

// describeAct adds the objects and the details of a request to its act, and reports whether the request may change something.
// Shape is the zero value of the route's body.
func (h *Handler) describeAct(act *audit.Act, r *http.Request, shape any) (changes bool, _ error) {
	for _, name := range keptOfPath {
		setDetail(act, name, r.PathValue(name))
	}
	query := r.URL.Query()
	for _, name := range keptOfQuery {
		setDetail(act, name, query.Get(name))
	}
	if o := h.objectOfPath(r); o != (audit.Object{}) {
		act.Objects = []audit.Object{o}
	}
	in, err := peekBody(r, shape)
	if err != nil {
		return false, err
	}
	if describeBody(act, in) {
		return false, nil
	}
	if act.Action == "call" && len(act.Objects) > 0 {
		m, _ := h.methodOf(act.Objects[0].Type, act.Details["method"]) // the handler reports the error
		return m == nil || !m.ReadOnly, nil
	}
	return true, nil
}

func setDetail(act *audit.Act, name, value string) {
	if value != "" {
		act.Details[name] = value
	}
}

// lookupPatience bounds the search for the actor of an invocation or a question, whose shard may be away.
const lookupPatience = time.Second

// objectOfPath returns the actor or the invocation that the path names. The id of an invocation says nothing once the history has
// dropped it, so its actor is looked up. The id of a question stays out, since it permits answering.
func (h *Handler) objectOfPath(r *http.Request) audit.Object {
	ctx, cancel := context.WithTimeout(r.Context(), lookupPatience)
	defer cancel()
	op := h.rt.Session().Operator()
	if text := r.PathValue("question"); text != "" {
		if q, err := openQuestion(ctx, op, text); err == nil {
			return audit.Object{Type: q.Actor.Type, ID: q.Actor.ID, Invocation: q.Invocation.String()}
		}
	}
	text := r.PathValue("inv")
	if text == "" {
		return audit.Object{Type: r.PathValue("type"), ID: r.PathValue("id")}
	}
	if id, err := h.parseID(text); err == nil {
		if in, err := op.Invocation(ctx, id); err == nil {
			return audit.Object{Type: in.Request.Actor.Type, ID: in.Request.Actor.ID, Invocation: id.String()}
		}
	}
	return objectOfID(text)
}

// objectOfID returns the object for a text that parseID reads.
func objectOfID(text string) audit.Object {
	if workflow, run, named := strings.Cut(text, "/"); named {
		return audit.Object{Type: workflow, ID: run}
	}
	return audit.Object{Invocation: text}
}

// peekBody returns a pointer to the body of a request, decoded exactly as its handler will decode it. The passage keeps
// the body for that. It returns nil for a payload, and for a body that the handler will reject.
func peekBody(r *http.Request, shape any) (in any, _ error) {
	switch shape.(type) {
	case nil, anyJSON, StartingOffer:
		return nil, nil
	case map[string]anyJSON:
		in = &map[string]json.RawMessage{}
	default:
		in = reflect.New(reflect.TypeOf(shape)).Interface()
	}
	b, err := received(r)
	if err != nil {
		return nil, err
	}
	if decodeBody(b, in) != nil {
		in = nil
	}
	return in, nil
}

// describeBody adds a result of peekBody to an act, and reports whether it asks for a dry run.
func describeBody(act *audit.Act, in any) (dryRun bool) {
	switch in := in.(type) {
	case nil:
		return false
	case *map[string]json.RawMessage: // durable fields, or the entries of a map
		name := "key"
		if act.Details[name] != "" {
			name = "entry"
		}
		setDetail(act, name, strings.Join(slices.Sorted(maps.Keys(*in)), ","))
		return false
	case *Request:
		if act.Objects = []audit.Object{{Type: in.Type, ID: in.ID}}; in.Verb == "tell" {
			act.Action = in.Verb
		}
	case *Many:
		describeSelection(act, in.IDs, in.Filter)
	case *Redo:
		describeSelection(act, in.IDs, in.Filter)
	case *SettleMany:
		describeSelection(act, nil, in.Filter)
	case *pawltype.Erasure:
		describeErasure(act, in)
	case *Convert:
		act.Objects = []audit.Object{{Type: in.Type}}
	case *PurgeMany:
		for _, id := range in.IDs {
			act.Objects = append(act.Objects, audit.Object{Type: in.Type, ID: id})
		}
		if act.Objects == nil {
			act.Objects = []audit.Object{{Type: in.Type}}
		}
	}
	var fields map[string]json.RawMessage
	b, _ := json.Marshal(in) // it was decoded, and is a struct
	_ = json.Unmarshal(b, &fields)
	for _, name := range keptOfBody {
		setDetail(act, name, detailOf(fields[name]))
	}
	for _, name := range []string{"value", "error", "csv"} { // the form of an answer or a finding
		if fields[name] != nil {
			act.Details["with"] = name
		}
	}
	return string(fields["dry_run"]) == "true"
}

// detailOf returns a JSON string without its quotes, a list of them with commas between, and any other value as it is.
func detailOf(value json.RawMessage) string {
	var text string
	var list []string
	if json.Unmarshal(value, &text) != nil && json.Unmarshal(value, &list) != nil {
		return string(value)
	}
	return cmp.Or(text, strings.Join(list, ","))
}

// describeSelection adds the invocations that a bulk command asks for.
func describeSelection(act *audit.Act, ids []string, filter map[string]string) {
	for _, id := range ids {
		act.Objects = append(act.Objects, objectOfID(id))
	}
	if a := (engine.Actor{Type: filter["type"], ID: filter["id"]}); a.Type != "" {
		act.Objects = append(act.Objects, audit.Object{Type: a.Type, ID: a.ID})
	}
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(filter)) {
		if slices.Contains(keptOfFilter, name) {
			name = fmt.Sprint(name, ":", filter[name])
		}
		parts = append(parts, name)
	}
	setDetail(act, "filter", strings.Join(parts, " "))
}
