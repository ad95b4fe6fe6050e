package pawl

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
)

// None is the argument or result type of a method or workflow that needs no argument or returns no result. Pass
// pawl.None{} as its value. Its encoding is empty.
type None struct{}

// Codec encodes and decodes arguments, results and state. Implement it to replace JSON or to encrypt your data, and set
// it as [Config.Codec]. All processes of an application must use the same codec for arguments and results. The methods
// must be safe for concurrent use, must not keep or modify b, and Marshal must return a new slice.
//
// Marshal may return different bytes for the same value, as encryption does, because a replay compares decoded values.
// For that, Unmarshal must be able to decode any value into a [encoding/json.RawMessage] or an any, with the JSON names
// of its fields. If it cannot, as with gob or protobuf, [App.Start] warns. Inputs must then have the same bytes in each
// replay, and a renamed field reads as zero.
type Codec interface {
	// ContentType returns the name of the format, such as "application/json".
	ContentType() string
	// Marshal encodes v, which is never a None.
	Marshal(v any) ([]byte, error)
	// Unmarshal decodes b, which is never empty, into the value to which v points.
	Unmarshal(b []byte, v any) error
}

// encode encodes a value that is decoded into its own type later. A None has an empty encoding.
func encode[T any](c Codec, v T) ([]byte, error) { return encodeFor(exactjson.SameType, c, v) }

// encodeFor is encode for any reader.
func encodeFor[T any](r exactjson.Reader, c Codec, v T) ([]byte, error) {
	if _, none := any(v).(None); none {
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

// decodeAs is decode into a new value, which stays off the heap if it is plain.
func decodeAs[T any](c Codec, b []byte) (plain T, err error) {
	if _, standard := c.(exactjson.Codec); standard && exactjson.UnmarshalPlain(b, &plain) {
		return plain, nil
	}
	var v T
	err = decode(c, b, &v)
	return v, err
}

// decode decodes b into v. Empty bytes leave the zero value. So a method that had no argument
// when a request was sent, and has one now, still runs.
func decode(c Codec, b []byte, v any) error {
	if _, none := v.(*None); none || len(b) == 0 {
		return nil
	}
	return c.Unmarshal(b, v)
}

// badPayload returns the error for an argument or a result that cannot be encoded or decoded.
func badPayload(doing, what string, v any, err error) *Error {
	if doing == "decode" {
		err = refusedValue{err}
	}
	return &Error{Code: ErrBadPayload, Err: fmt.Errorf("%s %s %T: %w", doing, what, v, err)}
}
