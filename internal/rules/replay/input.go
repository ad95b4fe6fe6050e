package replay

import (
	"encoding/json"
	"strings"

	"github.com/pawl-go/pawl/internal/codec/args"
)

// Input stands for the input of a step. The zero value is that of a step without an input.
type Input struct {
	Digest  uint64
	Excerpt string // for messages
	// Defaults describes the typed objects in the value, or is nil. A new field with its default is no difference. It is not recorded.
	Defaults []byte

	value  []byte // the step's own value; of a record, nil unless an annotation has it, perhaps as an outline
	target string // the id of the actor that gets the value
	own    uint64 // is Digest without the undo; 0 in a record
	undo   []byte // the argument of the undo; nil without an undo, and in a record

	encoded *Input // the bytes of an application's codec, which the trail keeps; nil unless the fields above are those of the decoded values
	sealed  string // the annotation with the decoded form; empty for none
}

// excerptBytes bounds Input.Excerpt, which is read at each wake.
const excerptBytes = 120

// With returns the input of a step with an encoded value. Equal JSON values give equal digests, whatever the order of their fields.
func (in Input) With(value []byte) Input {
	in.value, _ = args.CutMarks(value)
	in = in.add(in.value)
	in.own = in.Digest
	return in
}

// WithUndo adds the argument of the step's undo, which only chooses among the records with one name.
func (in Input) WithUndo(value []byte) Input {
	if in.undo, _ = args.CutMarks(value); in.undo == nil {
		in.undo = []byte{}
	}
	return in.add(in.undo)
}

func (in Input) add(value []byte) Input {
	digest := hash(value)
	if json.Valid(value) {
		digest, _ = hashJSON(value)
	}
	in.Digest = max(1, mix(in.Digest*prime+digest))
	if in.Excerpt == "" {
		in.Excerpt = excerptOf(value, excerptBytes)
	}
	return in
}

func excerptOf(value []byte, most int) string {
	text := strings.ToValidUTF8(string(value[:min(len(value), most)]), "")
	if len(value) > most {
		text += "..."
	}
	return text
}

// To adds the id of the actor that gets the input.
func (in Input) To(id string) Input {
	in.Digest = max(1, mix(in.Digest*prime+hash(id)))
	in.target, in.own = id, in.Digest
	return in
}

// The digests are stored, so the functions below must not change.

const offset, prime = 14695981039346656037, 1099511628211 // of FNV-1a

func hash[T string | []byte](text T) uint64 {
	h := uint64(offset)
	for i := range len(text) {
		h = (h ^ uint64(text[i])) * prime
	}
	return mix(h)
}

// mix is the finalizer of SplitMix64.
func mix(h uint64) uint64 {
	h = (h ^ h>>30) * 0xbf58476d1ce4e5b9
	h = (h ^ h>>27) * 0x94d049bb133111eb
	return h ^ h>>31
}

// hashJSON returns the digest of the valid JSON value with which b begins, and the bytes behind that value.
func hashJSON(b []byte) (uint64, []byte) {
	b = skipSeparators(b)
	n := 1
	switch first := b[0]; first {
	case '[', '{':
		sum := uint64(first)
		for b = skipSeparators(b[1:]); b[0] != ']' && b[0] != '}'; b = skipSeparators(b) {
			var item, value uint64
			if item, b = hashJSON(b); first == '[' {
				sum = mix(sum*prime + item)
				continue
			}
			value, b = hashJSON(b)
			sum += mix(item*prime + value)
		}
		return mix(sum), b[1:]
	case '"':
		for ; b[n] != '"'; n++ {
			if b[n] == '\\' {
				n++
			}
		}
		n++
	default:
		for n < len(b) && !endsLiteral(b[n]) {
			n++
		}
	}
	return hash(b[:n]), b[n:]
}

func endsLiteral(c byte) bool { return isSeparator(c) || c == ']' || c == '}' }

func isSeparator(c byte) bool { return c <= ' ' || c == ',' || c == ':' }

func skipSeparators(b []byte) []byte {
	for isSeparator(b[0]) {
		b = b[1:]
	}
	return b
}
