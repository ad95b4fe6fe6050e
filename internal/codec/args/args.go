// Package args is how the arguments of a method travel between languages: a method in Go
// takes one value, a method of an application behind pawl run takes a list.
//
// The sender of a request cannot know which language will run it: its type may have no
// worker yet. So the sender marks the form of its arguments, and the receiver converts
// them for its method ([AsList], [AsValue]).
//
//	from Go, or over /v1:    {"n":1}             one value, as the codec wrote it
//	from KAR's clients:      \t \t[1,"two"]      [Mark], then the body as it was sent
//
// The mark is white space, so code that reads payloads as JSON needs to know nothing of it.
// So are the marks of SDKs, which follow any value ([WithMarks]).
package args

import (
	"bytes"
	"encoding/json"
)

// mark begins a payload that KAR's clients have sent. No codec begins a value so.
const mark = "\t \t"

// Overhead is by how many bytes a marked payload is longer than its body.
const Overhead = len(mark)

// Mark makes a payload of the body of a call as KAR's clients send it: a JSON array of
// arguments, or any other body that the application understands. No body stands for no
// arguments.
func Mark(body []byte) []byte {
	if len(body) == 0 {
		body = []byte("[]")
	}
	return append([]byte(mark), body...)
}

// AsList gives a payload to a method that takes a list: a marked one as it was sent. A
// value is the only argument, unless it is an array: that is the list.
func AsList(payload []byte) []byte {
	if body, ok := bytes.CutPrefix(payload, []byte(mark)); ok {
		return body
	}
	switch value := bytes.TrimLeft(payload, " \t\r\n"); {
	case len(value) == 0:
		return []byte("[]")
	case value[0] == '[':
		return payload
	}
	return append(append([]byte{'['}, payload...), ']')
}

// AsValue gives a payload to a method that takes one value: of a marked one the only
// argument. Several arguments are an array, and named ones (of Python) an object.
func AsValue(payload []byte) []byte {
	body, ok := bytes.CutPrefix(payload, []byte(mark))
	if !ok {
		return payload
	}
	var list []json.RawMessage
	if json.Unmarshal(body, &list) != nil {
		return named(body)
	}
	switch len(list) {
	case 0:
		return nil
	case 1:
		return list[0]
	}
	return body
}

// named is the value of a body that is no array. KAR's client for Python sends arguments
// with names as {"args":[...],"kwargs":{...}}.
func named(body []byte) []byte {
	var in map[string]json.RawMessage
	if json.Unmarshal(body, &in) != nil || len(in) != 2 || string(in["args"]) != "[]" || in["kwargs"] == nil {
		return body
	}
	return in["kwargs"]
}
