// Package large keeps large values apart from the records (decision 257). A value is cut into chunks, which an engine stores under
// the hashes of their contents. A record has a short reference in place of the value, and the engine keeps each chunk for as long as any
// of its data has a reference to that chunk. So the engine passes a value on by copying the reference, and equal chunks are stored once.
//
// A reference is text that needs no escape in a JSON string, so it can be found inside other values. It is not JSON itself, so code
// that mistakes it for the value fails. User code never sees one.
package large

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"iter"
	"slices"
	"strconv"
)

// Sizes in bytes.
const (
	// From is the size from which a value is stored apart.
	From = 64 << 10
	// Inspected is the size up to which an engine looks into a value: for the view of the state, indexes, the checks of events
	// and the comparisons of inputs.
	Inspected = 4 << 20
	// Limit is the size of the largest value.
	Limit = 256 << 20
	// ChunkBytes is the size of each chunk of a value but the last.
	ChunkBytes = 512 << 10
	// HeadBytes is the size up to which a reference has the beginning of its value.
	HeadBytes = 120
)

// ID names a chunk. It is the beginning of the SHA-256 of the chunk's content.
type ID [24]byte

// IDOf returns the id of a chunk.
func IDOf(chunk []byte) ID {
	sum := sha256.Sum256(chunk)
	return ID(sum[:len(ID{})])
}

func (id ID) String() string { return encoding.EncodeToString(id[:]) }

// Reference describes a value that is stored apart. Its form is stored:
//
//	mark size . digest . chunks . head ~
type Reference struct {
	Size int
	// Digest is the part of a fingerprint that depends on the value, if that is an input of up to Inspected bytes; otherwise 0.
	Digest uint64
	Chunks []ID
	Head   []byte // the beginning of the value
}

// No value begins with the mark by chance.
const mark, separator, end = "~pawl-large-8c1f5e27:", ".", "~"

var encoding = base64.RawURLEncoding

// Describe returns the reference of a value, and stores nothing.
func Describe(value []byte) Reference {
	r := Reference{Size: len(value), Head: value[:min(len(value), HeadBytes)]}
	for chunk := range slices.Chunk(value, ChunkBytes) {
		r.Chunks = append(r.Chunks, IDOf(chunk))
	}
	return r
}

// Encode returns the bytes that stand for the value in a record.
func (r Reference) Encode() []byte {
	b := make([]byte, 0, encodedSize(r.Size))
	b = fmt.Appendf(b, "%s%d%s%x%s", mark, r.Size, separator, r.Digest, separator)
	for _, id := range r.Chunks {
		b = encoding.AppendEncode(b, id[:])
	}
	return append(encoding.AppendEncode(append(b, separator...), r.Head), end...)
}

// encodedSize bounds the size of the reference of a value with some bytes.
func encodedSize(size int) int {
	const numbers = 9 + 16 + 3*len(separator) + len(end)
	return len(mark) + numbers + encoding.EncodedLen(chunksIn(size)*len(ID{})+min(size, HeadBytes))
}

func chunksIn(size int) int { return (size + ChunkBytes - 1) / ChunkBytes }

// Is reports whether a value of a record is a reference. It reads only the mark.
func Is(value []byte) bool { return len(value) > len(mark) && string(value[:len(mark)]) == mark }

// Parse reads a reference. It reports false for any other value.
func Parse(value []byte) (Reference, bool) {
	if !Is(value) {
		return Reference{}, false
	}
	r, rest, ok := cut(value[len(mark):])
	return r, ok && len(rest) == 0
}

// cut reads the part of a reference behind the mark.
func cut(b []byte) (r Reference, rest []byte, ok bool) {
	text, _, hasEnd := bytes.Cut(b[:min(len(b), encodedSize(Limit))], []byte(end))
	parts := bytes.SplitN(text, []byte(separator), 4)
	if !hasEnd || len(parts) != 4 {
		return Reference{}, b, false
	}
	size, badSize := strconv.ParseUint(string(parts[0]), 10, 31)
	digest, badDigest := strconv.ParseUint(string(parts[1]), 16, 64)
	ids, badIDs := encoding.AppendDecode(nil, parts[2])
	head, badHead := encoding.AppendDecode(nil, parts[3])
	if badSize != nil || badDigest != nil || badIDs != nil || badHead != nil || size == 0 || size > Limit || len(ids) != chunksIn(int(size))*len(ID{}) {
		return Reference{}, b, false
	}
	r = Reference{Size: int(size), Digest: digest, Head: head}
	r.Chunks, _ = Unpack(ids) // their length is checked
	return r, b[len(text)+len(end):], true
}

// In yields the references anywhere in some data, such as a record or a row of the store.
func In(data []byte) iter.Seq[Reference] {
	return func(yield func(Reference) bool) {
		for _, rest, found := bytes.Cut(data, []byte(mark)); found; _, rest, found = bytes.Cut(rest, []byte(mark)) {
			r, behind, ok := cut(rest)
			if rest = behind; ok && !yield(r) {
				return
			}
		}
	}
}

// ChunksIn returns the chunks of those references, with repetitions.
func ChunksIn(data []byte) (ids []ID) {
	if !MayBeIn(data) {
		return nil
	}
	for r := range In(data) {
		ids = append(ids, r.Chunks...)
	}
	return ids
}

// MayBeIn is false if data has no reference. It is fast enough for each record.
func MayBeIn(data []byte) bool { return bytes.Contains(data, []byte(mark)) }

// Size returns the size of a value, or of the value for which a reference stands.
func Size(value []byte) int {
	if r, ok := Parse(value); ok {
		return r.Size
	}
	return len(value)
}

// Weight returns the bytes that a value takes in a record at most, if values are stored apart from a size on.
func Weight(value []byte, from int) int {
	if len(value) >= from && !Is(value) {
		return encodedSize(len(value))
	}
	return len(value)
}

// Equal reports whether two values have the same content. Each may be a reference.
func Equal(x, y []byte) bool {
	if !Is(x) && !Is(y) {
		return bytes.Equal(x, y)
	}
	return Size(x) == Size(y) && slices.Equal(referenceOf(x).Chunks, referenceOf(y).Chunks)
}

// Identity returns bytes that depend only on the content of a value, and are the same for its reference. It hashes a value that is
// no reference.
func Identity(value []byte) []byte { return Pack(referenceOf(value).Chunks) }

func referenceOf(value []byte) Reference {
	if r, ok := Parse(value); ok {
		return r
	}
	return Describe(value)
}

// Pack returns some ids one after the other.
func Pack(ids []ID) []byte {
	b := make([]byte, 0, len(ids)*len(ID{}))
	for _, id := range ids {
		b = append(b, id[:]...)
	}
	return b
}

// Unpack undoes Pack, and reports whether b has whole ids.
func Unpack(b []byte) (ids []ID, ok bool) {
	for ; len(b) >= len(ID{}); b = b[len(ID{}):] {
		ids = append(ids, ID(b))
	}
	return ids, len(b) == 0
}
