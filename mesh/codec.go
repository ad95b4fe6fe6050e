package mesh

import (
	"bytes"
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
	dec, err := cbor.DecOptions{MaxNestedLevels: maxLevels, MaxArrayElements: 1 << 24, MaxMapPairs: 1 << 24}.DecMode()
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
	if err := c.checkDecodable(buf.Bytes()[len(dst):]); err != nil {
		return dst, err
	}
	return buf.Bytes(), nil
}

// maxLevels is how deeply the decoder lets arrays, maps and structs nest.
const maxLevels = 32

// The major types of RFC 8949 that checkDecodable tells apart.
const (
	majorBytes = 2 + iota
	majorText
	majorArray
	majorMap
	majorTag
)

// checkDecodable rejects the output of the encoder that the decoder rejects for any type: a string that is not UTF-8,
// and nesting beyond maxLevels. It walks the heads of the items, and parses their structure only if there are
// enough containers to nest that deeply.
func (c cborMode) checkDecodable(data []byte) error {
	containers := 0
	for rest := data; len(rest) > 0; {
		var major byte
		var argument uint64
		major, argument, rest = cutHead(rest)
		switch major {
		case majorArray, majorMap, majorTag:
			containers++
		case majorBytes, majorText:
			content := rest[:min(argument, uint64(len(rest)))]
			if rest = rest[len(content):]; major == majorText && !utf8.Valid(content) {
				return fmt.Errorf("the string %.40q is not valid UTF-8: use []byte for binary data", content)
			}
		}
	}
	if containers <= maxLevels {
		return nil
	}
	return c.dec.Wellformed(data)
}

// cutHead cuts the head of an item off b, which is not empty. The argument of an indefinite length is 0.
func cutHead(b []byte) (major byte, argument uint64, rest []byte) {
	major, info, rest := b[0]>>5, b[0]&31, b[1:]
	switch {
	case info < 24:
		return major, uint64(info), rest
	case info > 27:
		return major, 0, rest
	}
	size := min(1<<(info-24), len(rest))
	for _, digit := range rest[:size] {
		argument = argument<<8 | uint64(digit)
	}
	return major, argument, rest[size:]
}

func (c cborMode) Decode(data []byte, into any) error { return c.dec.Unmarshal(data, into) }
