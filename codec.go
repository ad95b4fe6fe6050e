package pawl

import "github.com/pawl-go/pawl/internal/codec/valuecodec"

// None is the argument or result type of a method or workflow that needs no argument or returns no result. Pass
// pawl.None{} as its value. Its encoding is empty.
type None struct{}

func init() { valuecodec.SetNone[None]() }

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
