package recorded

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"reflect"
	"sync"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// A replay compares inputs as JSON, and looks for the fields that a type would lose. With a codec of the application, it gets that JSON
// by decoding a value without its type.

// weakCodec begins each warning that this is impossible.
const weakCodec = "the codec weakens the replay of workflows: "

// customCodec shows the values of an application's codec as JSON. It is safe for concurrent use.
type customCodec struct {
	valuecodec.Codec
	warn   func(message string, args ...any)
	warned sync.Map
	// decoder returns the way to decode without a type, or nil if the codec has none.
	decoder func() func([]byte) ([]byte, error)
}

// newCustomCodec returns nil for the default codec.
func newCustomCodec(codec valuecodec.Codec, log *slog.Logger) *customCodec {
	if _, standard := codec.(exactjson.Codec); standard {
		return nil
	}
	c := &customCodec{Codec: codec, warn: log.Warn}
	c.decoder = sync.OnceValue(c.findDecoder)
	return c
}

// findDecoder tries each way on a sample, whose number a float64 would round.
func (c *customCodec) findDecoder() func([]byte) ([]byte, error) {
	sample := struct{ Sample []int64 }{[]int64{1<<53 + 1}}
	want, _ := json.Marshal(sample) // numbers always encode
	encoded := orNil(func() ([]byte, error) { return c.Marshal(sample) })
	for _, decoder := range []func([]byte) ([]byte, error){c.decodeRaw, c.decodeAny} {
		if encoded != nil && bytes.Equal(orNil(func() ([]byte, error) { return decoder(encoded) }), want) {
			return decoder
		}
	}
	return nil
}

// orNil returns nil after an error or a panic, since a codec may expect only the types of its application.
func orNil(f func() ([]byte, error)) (b []byte) {
	defer func() { _ = recover() }()
	if b, err := f(); err == nil {
		return b
	}
	return nil
}

func (c *customCodec) decodeRaw(b []byte) ([]byte, error) {
	var raw json.RawMessage
	if err := c.Unmarshal(b, &raw); err != nil {
		return nil, err
	}
	var compact bytes.Buffer
	err := json.Compact(&compact, raw)
	return compact.Bytes(), err
}

func (c *customCodec) decodeAny(b []byte) ([]byte, error) {
	var v any
	if err := c.Unmarshal(b, &v); err != nil {
		return nil, err
	}
	return json.Marshal(withTextKeys(v))
}

// withTextKeys converts the maps of formats such as CBOR, whose keys have any type.
func withTextKeys(v any) any {
	switch v := v.(type) {
	case map[any]any:
		fields := make(map[string]any, len(v))
		for key, field := range v {
			fields[fmt.Sprint(key)] = withTextKeys(field)
		}
		return fields
	case map[string]any:
		for key, field := range v {
			v[key] = withTextKeys(field)
		}
	case []any:
		for i, item := range v {
			v[i] = withTextKeys(item)
		}
	}
	return v
}

// asJSON returns an encoded value as JSON, or nil.
func (c *customCodec) asJSON(value []byte) []byte {
	if decoder := c.decoder(); decoder != nil && len(value) > 0 {
		return orNil(func() ([]byte, error) { return decoder(value) })
	}
	return nil
}

// fieldsFor returns a recorded value as JSON whose JSON fields can be compared with the fields of a type, or nil.
func (c *customCodec) fieldsFor(value []byte, t reflect.Type) []byte {
	recorded := c.asJSON(value)
	if recorded != nil && exactjson.LostField(recorded, t) == "" || c.decoder() == nil {
		return recorded
	}
	recoded := orNil(func() ([]byte, error) {
		v := reflect.New(t)
		if err := c.Unmarshal(value, v.Interface()); err != nil {
			return nil, err
		}
		return c.Marshal(v.Elem().Interface())
	})
	if kept := c.asJSON(recoded); recoded != nil && (kept == nil || exactjson.LostField(kept, t) != "") {
		c.warnOnce(t, "it does not show the fields of a type under their names in JSON, so a renamed field reads as zero", "type", t.String())
		return nil
	}
	return recorded
}

func (c *customCodec) warnOnce(about any, why string, args ...any) {
	if _, known := c.warned.LoadOrStore(about, true); !known {
		c.warn(weakCodec+why, append(args, "codec", c.ContentType())...)
	}
}

// WarnAtStart warns if the codec cannot decode a value without its type. Call it for an app with workflows.
func (r *Reader) WarnAtStart() {
	if c := r.custom; c != nil && c.decoder() == nil {
		c.warnOnce(nil, "it cannot decode a value into a json.RawMessage or an any without a loss. So a renamed field reads as zero, "+
			"and a run is parked unless each input has the same bytes in each replay")
	}
}

// ForReplay returns the codec for a replay, or nil if it leaves inputs to be compared by their bytes.
func (r *Reader) ForReplay() *dispatch.Codec {
	c := r.custom
	if c == nil || c.decoder() == nil {
		return nil
	}
	return &dispatch.Codec{
		Decode: func(value []byte) []byte {
			decoded := c.asJSON(value)
			if decoded == nil {
				c.warnOnce(nil, "it cannot decode an input without its type, so a run is parked unless that input has the same bytes in each replay")
			}
			return decoded
		},
		Seal: func(b []byte) []byte { return orNil(func() ([]byte, error) { return c.Marshal(b) }) },
		Open: func(sealed []byte) []byte {
			return orNil(func() (b []byte, err error) {
				err = c.Unmarshal(sealed, &b)
				return b, err
			})
		},
	}
}

// InputDecoder returns dispatch.Config.DecodeInput.
func (r *Reader) InputDecoder() func([]byte) []byte {
	if r.custom == nil {
		return nil
	}
	return r.custom.asJSON
}

// SameValue reports whether two encodings have the same value.
func (r *Reader) SameValue(x, y []byte) bool {
	c := r.custom
	if bytes.Equal(x, y) || c == nil {
		return bytes.Equal(x, y)
	}
	x = c.asJSON(x)
	return x != nil && bytes.Equal(x, c.asJSON(y))
}
