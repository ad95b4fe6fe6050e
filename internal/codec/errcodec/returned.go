package errcodec

import (
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The error of a workflow's action is recorded with the types and fields of all errors in its tree, registered or not. So errors.Is
// and errors.As find the errors of other libraries, and find the same the first time and in a replay.

// mostErrorBytes bounds the recorded fields of one error.
const mostErrorBytes = 16 << 10

type returnedError struct {
	Type    string          `json:"type"`
	Message string          `json:"message"`
	Fields  json.RawMessage `json:"fields,omitempty"`
}

// ListReturned returns the cause that lists the errors in the tree of err.
func ListReturned(err error) *engine.Failure {
	var list []returnedError
	for open := []error{err}; len(open) > 0 && len(list) < MaxCauses; open = slices.Concat(Unwrap(open[0]), open[1:]) {
		if e := open[0]; e != nil {
			fields, _ := json.Marshal(e) // without fields it is still found by errors.Is
			if len(fields) > mostErrorBytes {
				fields = nil
			}
			list = append(list, returnedError{errorTypeName(reflect.TypeOf(e)), e.Error(), fields})
		}
	}
	detail, _ := json.Marshal(list) // its parts are JSON
	return &engine.Failure{Message: "the errors as they were returned", Reason: engine.ReasonReturnedErrors, Detail: detail}
}

// Returned is the list in a cause that [ListReturned] has made.
type Returned []returnedError

// ReturnedIn returns the list in the parts of a failure, or nil if that is another failure.
func ReturnedIn(reason engine.Reason, detail []byte) (list Returned) {
	if reason == engine.ReasonReturnedErrors {
		_ = json.Unmarshal(detail, &list) // a shortened failure has lost the list
	}
	return list
}

// Has reports whether the list has an error with the type and the message of target, which is not registered.
func (list Returned) Has(target error) bool {
	return slices.ContainsFunc(list, func(x returnedError) bool {
		return x.Type == errorTypeName(reflect.TypeOf(target)) && hasMessage(target, x.Message) && RegisteredAs(target) == nil
	})
}

// Restore rebuilds the first error of the type to which target points, and reports whether that was possible.
func (list Returned) Restore(target any) bool {
	to := reflect.ValueOf(target).Elem()
	for i, x := range list {
		if x.Type != errorTypeName(to.Type()) {
			continue
		}
		v := reflect.New(to.Type())
		_ = json.Unmarshal(exactjson.FromGo126(x.Fields, to.Type()), v.Interface()) // it skips a field of the type error
		if i+1 < len(list) {
			setCause(reflect.Indirect(v.Elem()), errors.New(list[i+1].Message))
		}
		if restored, ok := reflect.TypeAssert[error](v.Elem()); ok && hasMessage(restored, x.Message) {
			to.Set(v.Elem())
			return true
		}
	}
	return false
}

// errorTypeName leaves the path of the package out, which changes with the major version of a library. Records name Pawl's
// own types engine.Error and engine.Code.
func errorTypeName(t reflect.Type) string {
	return strings.Replace(t.String(), "pawltype.", "engine.", 1)
}

// setCause fills the exported fields of the type error, if v is a struct.
func setCause(v reflect.Value, cause error) {
	for i := 0; v.Kind() == reflect.Struct && i < v.NumField(); i++ {
		if f := v.Field(i); f.CanSet() && f.Type() == reflect.TypeFor[error]() {
			f.Set(reflect.ValueOf(cause))
		}
	}
}

// hasMessage is false if the method Error panics, as it may for an error that lacks its unexported fields.
func hasMessage(err error, message string) bool {
	defer func() { _ = recover() }()
	return err.Error() == message
}
