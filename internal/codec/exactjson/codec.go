package exactjson

// Codec is the default codec. It produces the same bytes as encoding/json, with a faster
// path for plain values, and returns an error where encoding/json changes a value silently.
type Codec struct{}

// ContentType names the format.
func (Codec) ContentType() string { return "application/json" }

// Marshal encodes a value that is decoded into its own type later.
func (Codec) Marshal(v any) ([]byte, error) {
	if b := MarshalPlain(v); b != nil {
		return b, nil
	}
	return Marshal(v, SameType)
}

// Unmarshal decodes b into the value to which v points.
func (Codec) Unmarshal(b []byte, v any) error {
	if UnmarshalPlain(b, v) || unmarshalFlat(b, v) {
		return nil
	}
	return Unmarshal(b, v)
}
