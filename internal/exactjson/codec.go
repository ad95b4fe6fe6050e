package exactjson

// Codec is the default codec. It produces the same bytes as encoding/json, with a faster
// path for plain values, and returns an error where encoding/json changes a value silently.
type Codec struct{}

func (Codec) ContentType() string { return "application/json" }

func (Codec) Marshal(v any) ([]byte, error) {
	if b := MarshalPlain(v); b != nil {
		return b, nil
	}
	return Marshal(v, SameType)
}

func (Codec) Unmarshal(b []byte, v any) error {
	if UnmarshalPlain(b, v) || unmarshalFlat(b, v) {
		return nil
	}
	return Unmarshal(b, v)
}
