// Package valuecodec encodes and decodes the arguments, results and state of Go code with the codec of its application.
// With the default codec, plain values such as numbers stay off the heap.
package valuecodec

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/pawltype"
)

// Codec is pawl.Codec, which has the rules for its methods.
type Codec interface {
	ContentType() string
	Marshal(v any) ([]byte, error)
	Unmarshal(b []byte, v any) error
}

var none, nonePointer reflect.Type

// SetNone names the type whose encoding is empty. Package pawl, which declares that type, calls it when it is initialized.
func SetNone[T any]() { none, nonePointer = reflect.TypeFor[T](), reflect.TypeFor[*T]() }

// IsNone reports whether t is pawl.None.
func IsNone(t reflect.Type) bool { return t == none }

// Encode encodes a value that is decoded into its own type later. A None has an empty encoding.
func Encode[T any](c Codec, v T) ([]byte, error) { return EncodeFor(exactjson.SameType, c, v) }

// EncodeFor is Encode for any reader.
func EncodeFor[T any](r exactjson.Reader, c Codec, v T) ([]byte, error) {
	if IsNone(reflect.TypeOf(v)) {
		return nil, nil
	}
	if _, standard := c.(exactjson.Codec); !standard {
		return c.Marshal(v)
	}
	if b := exactjson.MarshalPlain(v); b != nil { // a call through the interface moves v to the heap
		return b, nil
	}
	return exactjson.Marshal(v, r)
}

// DecodeAs is Decode into a new value, which stays off the heap if it is plain.
func DecodeAs[T any](c Codec, b []byte) (plain T, err error) {
	if _, standard := c.(exactjson.Codec); standard && exactjson.UnmarshalPlain(b, &plain) {
		return plain, nil
	}
	var v T
	err = Decode(c, b, &v)
	return v, err
}

// Decode decodes b into v. Empty bytes leave the zero value. So a method that had no argument
// when a request was sent, and has one now, still runs.
func Decode(c Codec, b []byte, v any) error {
	if len(b) == 0 || reflect.TypeOf(v) == nonePointer {
		return nil
	}
	return c.Unmarshal(b, v)
}

// DecodeStrictly returns an error unless a value of type t can hold all of b.
func DecodeStrictly(c Codec, b []byte, t reflect.Type) error {
	v := reflect.New(t).Interface()
	if _, isJSON := c.(exactjson.Codec); !isJSON || len(b) == 0 || IsNone(t) {
		return Decode(c, b, v)
	}
	d := json.NewDecoder(bytes.NewReader(exactjson.FromGo126(b, t)))
	d.DisallowUnknownFields()
	return d.Decode(v)
}

// PresentNames applies the former names of the fields in t to a recorded value, if the codec is the default one.
func PresentNames(c Codec, rec []byte, t reflect.Type) []byte {
	if _, isJSON := c.(exactjson.Codec); !isJSON {
		return rec
	}
	return exactjson.WithPresentNames(rec, t)
}

// BadPayload returns the error for an argument or a result that cannot be encoded or decoded.
func BadPayload(doing, what string, v any, err error) *pawltype.Error {
	if doing == "decode" {
		err = refusedValue{err}
	}
	return &pawltype.Error{Code: pawltype.ErrBadPayload, Err: fmt.Errorf("%s %s %T: %w", doing, what, v, err)}
}
