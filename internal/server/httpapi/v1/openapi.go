package v1

import (
	"net/http"
	"reflect"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

type object = map[string]any

// openAPI serves GET /v1/openapi.json: OpenAPI 3.1, made of the table of routes.
func (h *Handler) openAPI(w http.ResponseWriter, _ *http.Request) error {
	return respond(w, http.StatusOK, describe(h.table()))
}

func describe(table []described) object {
	paths := object{}
	for i := range table {
		r := &table[i]
		at, _ := paths[r.path].(object)
		if at == nil {
			at = object{}
			paths[r.path] = at
		}
		at[strings.ToLower(r.method)] = r.describe()
	}
	return object{
		"openapi": "3.1.0",
		"info": object{
			"title": "Pawl", "version": "1",
			"description": "Actors, invocations, state, reminders and topics of one application.",
		},
		"paths": paths,
		"components": object{
			"schemas": object{
				"Problem": schemaOf(reflect.TypeFor[Problem](), 0),
				"Event":   schemaOf(reflect.TypeFor[Event](), 0),
			},
			"securitySchemes": object{
				"token":  object{"type": "http", "scheme": "bearer"},
				"mutual": object{"type": "mutualTLS"},
			},
		},
		// One of them: nothing at a socket or on loopback, else a token or mutual TLS.
		"security": []object{{}, {"token": []string{}}, {"mutual": []string{}}},
	}
}

func (r *described) describe() object {
	params := []object{}
	for segment := range strings.SplitSeq(r.path, "/") {
		if name, ok := strings.CutPrefix(segment, "{"); ok {
			params = append(params, parameter(strings.TrimSuffix(name, "}"), "path"))
		}
	}
	for name := range strings.FieldsSeq(r.query) {
		if name == anyQuery {
			continue
		}
		if header, ok := strings.CutSuffix(name, ":"); ok {
			params = append(params, parameter(header, "header"))
		} else {
			params = append(params, parameter(name, "query"))
		}
		if _, ofActs := r.out.(Page[audit.Act]); ofActs && name == "status" { // not those of invocations
			params[len(params)-1]["schema"] = object{"type": "array", "items": object{"type": "string", "enum": audit.Statuses}}
		}
	}
	op := object{
		"operationId": strings.ToLower(r.method) + strings.NewReplacer("/v1/", "-", "/", "-", "{", "", "}", "", ":", "-", ".", "-").Replace(r.path),
		"summary":     r.summary,
		"parameters":  params,
		"responses":   r.responses(),
	}
	if r.in != nil {
		op["requestBody"] = object{"content": content(r.in)}
	}
	return op
}

// responses describes the answers by their status.
func (r *described) responses() object {
	status, ok := r.status, object{"description": "done"}
	if status == 0 {
		status = http.StatusOK
	}
	if r.out != nil {
		ok["content"] = content(r.out)
	}
	all := object{
		strconv.Itoa(status): ok,
		"default": object{"description": "a problem (RFC 9457)", "content": object{
			"application/problem+json": object{"schema": object{"$ref": "#/components/schemas/Problem"}},
		}},
	}
	switch r.out.(type) {
	case result:
		all["202"] = object{"description": "the invocation continues", "content": content(Accepted{})}
		all["204"] = object{"description": "done, without a value"}
	case acted:
		all["202"] = object{"description": "the invocation continues, or ends once its code has returned", "content": content(r.out)}
		all["204"] = object{"description": "nothing is kept of it"}
	case anyJSON:
		all["204"] = object{"description": "an empty value"}
	}
	return all
}

func parameter(name, in string) object {
	schema := object{"type": "string"}
	if name == "status" {
		return object{"name": name, "in": in, "explode": false, "schema": schemaOf(reflect.TypeFor[[]engine.Status](), 0)}
	}
	if name == "where" { // as an array, it would change the signature in generated clients
		return object{"name": name, "in": in, "required": false, "schema": schema, "description": "Repeat it for each field of an index."}
	}
	return object{"name": name, "in": in, "required": in == "path", "schema": schema}
}

// content describes a body; of a stream, the data of one event.
func content(v any) object {
	switch v.(type) {
	case eventStream:
		return object{"text/event-stream": object{"schema": object{
			"type": "string", "contentMediaType": "application/json",
			"contentSchema": object{"$ref": "#/components/schemas/Event"},
		}}}
	case updateStream:
		return object{"text/event-stream": object{"schema": object{
			"type": "string", "contentMediaType": "application/json", "contentSchema": schemaOf(reflect.TypeFor[Update](), 0),
		}}}
	case resultStream:
		return object{"text/event-stream": object{"schema": object{"type": "string", "contentMediaType": "application/json"}}}
	case anyJSON, result:
		return object{"application/json": object{}, "application/octet-stream": object{}}
	case acted:
		return content(Invocation{})
	case records:
		return object{"application/octet-stream": object{}}
	case report.Waits: // deeper than others, and not recursive
		return object{"application/json": object{"schema": schemaOf(reflect.TypeOf(v), -nesting)}}
	case plainText:
		return object{"text/plain": object{}}
	}
	return object{"application/json": object{"schema": schemaOf(reflect.TypeOf(v), 0)}}
}
