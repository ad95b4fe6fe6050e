package mesh

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"sync"
	"unicode/utf8"

	"github.com/fxamacker/cbor/v2"
)

// Codec encodes messages and replies of types that are not registered with
// [BinaryMessage], except []byte and string. All nodes of a mesh use the same one.
// It is used concurrently.
type Codec interface {
	// Append appends v to dst and returns the result.
	Append(dst []byte, v any) ([]byte, error)
	// Decode reads data into the value that into points to. It must not keep data.
	Decode(data []byte, into any) error
}

// CBOR is the codec that a node uses if Config.Codec is nil: RFC 8949, with
// Go's field names or `cbor:"..."` tags; times keep their nanoseconds. It does not
// encode a string that is not valid UTF-8, or a value that nests more than 32 levels deep.
func CBOR() Codec { return cborCodec() }

var cborCodec = sync.OnceValue(func() Codec {
	enc, err := cbor.EncOptions{Time: cbor.TimeRFC3339Nano}.UserBufferEncMode()
	if err != nil {
		panic(fmt.Sprintf("options of the encoder: %v", err))
	}
	dec, err := cbor.DecOptions{MaxNestedLevels: 32, MaxArrayElements: 1 << 24, MaxMapPairs: 1 << 24}.DecMode()
	if err != nil {
		panic(fmt.Sprintf("options of the decoder: %v", err))
	}
	return cborMode{enc, dec}
})

type cborMode struct {
	enc cbor.UserBufferEncMode
	dec cbor.DecMode
}

func (c cborMode) Append(dst []byte, v any) ([]byte, error) {
	buf := bytes.NewBuffer(dst)
	if err := c.enc.MarshalToBuffer(v, buf); err != nil {
		return dst, err
	}
	// The encoder has no options to reject what the decoder rejects.
	data := buf.Bytes()[len(dst):]
	if err := c.dec.Wellformed(data); err != nil {
		return dst, err
	}
	if err := checkStrings(data); err != nil {
		return dst, err
	}
	return buf.Bytes(), nil
}

// checkStrings rejects well-formed CBOR with a string that is not UTF-8. The library finds one only while it
// decodes or prints the whole value, which costs many times as much as encoding it.
func checkStrings(data []byte) error {
	const majorBytes, majorText = 2, 3 // see RFC 8949, section 3
	for len(data) > 0 {
		major, length := data[0]>>5, uint64(data[0]&31)
		if data = data[1:]; length == 31 { // indefinite: the parts follow as items
			continue
		}
		if length >= 24 {
			var digits [8]byte
			data = data[copy(digits[8-1<<(length-24):], data):]
			length = binary.BigEndian.Uint64(digits[:])
		}
		if major == majorText && !utf8.Valid(data[:length]) {
			return fmt.Errorf("the string %.40q is not valid UTF-8: use []byte for binary data", data[:length])
		}
		if major == majorText || major == majorBytes {
			data = data[length:]
		}
	}
	return nil
}

func (c cborMode) Decode(data []byte, into any) error { return c.dec.Unmarshal(data, into) }
